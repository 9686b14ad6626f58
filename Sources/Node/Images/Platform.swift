/// What a program of an image needs to run.
package struct Platform: Sendable, Hashable, CustomStringConvertible {
  var os: String
  /// In the words of Go: `amd64`, `arm64`.
  var architecture: String
  /// A level of the architecture, such as `v8`; empty: none.
  var variant: String

  package init(os: String, architecture: String, variant: String = "") {
    self.os = os
    self.architecture = architecture
    self.variant = variant
  }

  static let current: Platform = {
    #if arch(x86_64)
      Platform(os: "linux", architecture: "amd64")
    #elseif arch(arm64)
      Platform(os: "linux", architecture: "arm64")
    #else
      #error("name this architecture as Go does")
    #endif
  }()

  package static var currentArchitecture: String { current.architecture }

  package var description: String { "\(os)/\(architecture)" + (variant.isEmpty ? "" : "/\(variant)") }
}
