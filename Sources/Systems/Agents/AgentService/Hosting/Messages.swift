import Control
import Model

extension Error {
  /// For users.
  package var reason: String { (self as? APIError)?.message ?? (self as? NodeFailure)?.message ?? "\(self)" }
}

extension String {
  /// The start of a runtime's text, without control characters.
  package func printable(_ limit: Int) -> String {
    String(UnicodeScalarView(unicodeScalars.prefix(limit).map { $0.properties.generalCategory == .control ? " " : $0 }))
  }
}
