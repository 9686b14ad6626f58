import Packages

/// MAJOR.MINOR of the ABI between apps and hosts.
public struct ABIVersion: Codable, Sendable, Equatable, CustomStringConvertible {
  public var major: UInt16
  public var minor: UInt16

  public init(_ major: UInt16, _ minor: UInt16) {
    self.major = major
    self.minor = minor
  }

  /// `nil` unless the text is two numbers separated by a dot.
  public init?(_ text: String) {
    guard let numbers = parseNumbers(text, count: 2) else { return nil }
    self.init(numbers[0], numbers[1])
  }

  public var description: String { "\(major).\(minor)" }

  /// The ABI that hosts of this project offer.
  public static let host = ABIVersion(1, 0)
}

extension AppManifest {
  /// Problems that do not prevent an app from running, but that its author should know.
  public enum ABIWarning: Sendable, Equatable {
    /// The app traps only if it calls a function that this host does not have.
    case newerMinor(wanted: ABIVersion, offered: ABIVersion)
    /// The manifest has no `abi`: treated as 1.x.
    case absent
  }

  /// Whether the app can run on a host. Checked on installation and on loading.
  ///
  /// - Parameter version: of the host's software; major version 0 means unknown and is not compared.
  public func checkABI(
    host: ABIVersion = .host, version: HostVersion
  ) throws(AppFormatError) -> ABIWarning? {
    if let least = hostVersionMin, version.major != 0, version < least {
      throw .incompatible(wanted: "host version \(least)", offered: version.description)
    }
    guard let abi else { return .absent }
    guard abi.major == host.major else { throw .incompatible(wanted: "ABI \(abi)", offered: "ABI \(host)") }
    return abi.minor > host.minor ? .newerMinor(wanted: abi, offered: host) : nil
  }
}
