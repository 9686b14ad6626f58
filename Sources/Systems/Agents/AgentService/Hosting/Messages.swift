import Control
import Model

extension Error {
  /// The error's message in a form that can be shown to users.
  package var reason: String { (self as? APIError)?.message ?? (self as? NodeFailure)?.message ?? "\(self)" }
}

extension String {
  /// Returns the first `limit` Unicode scalars with spaces for control characters, so that untrusted text is safe to
  /// show.
  package func printable(_ limit: Int) -> String {
    String(UnicodeScalarView(unicodeScalars.prefix(limit).map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}
