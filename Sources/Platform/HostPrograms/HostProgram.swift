import CLinux
import Glibc
import Linux
import System

/// A program of the host that Aether calls, and the versions of it that work. ``all`` lists them.
public struct HostProgram: Sendable {
  /// The file name of the program.
  public let name: String
  /// The folders in which Aether looks for the program, in this order.
  var folders = Self.systemFolders
  /// The name of its package in Debian, or `nil` if distributions do not have one.
  let package: String?
  /// The features that use it, in the plural.
  public let purpose: String
  var versionArgument = "--version"
  /// Text that identifies the implementation to which ``minimum`` applies, if others number their versions differently.
  var implementation: String?
  let minimum: ProgramVersion
  /// Later versions that do not work either.
  var broken: [ProgramVersion] = []
  /// Why other versions are not accepted.
  public let reason: String

  static let systemFolders = ["/usr/sbin", "/usr/bin", "/sbin", "/bin"]
  static let localFolder = "/usr/local/bin"

  public static func named(_ name: String) -> HostProgram? { all.first { $0.name == name } }

  public var possiblePaths: [String] { folders.map { "\($0)/\(name)" } }

  /// The file that Aether would run, or `nil` if the program is not installed.
  public var path: String? { possiblePaths.first { access($0, X_OK) == 0 } }

  /// Runs the program to ask for its version, and blocks until it has ended.
  ///
  /// - Returns: `nil` if it does not start, fails, or prints no version that can be compared with the minimum.
  public func version(at path: String) -> ProgramVersion? {
    guard let input = try? FileDescriptor.open("/dev/null") else { return nil }
    let arguments = [path, versionArgument].map { (argument: String) in strdup(argument) } + [nil]
    defer { for argument in arguments { free(argument) } }
    var output: Int32 = -1
    let status = clinux_run_in(-1, path, arguments, input.raw, &output)
    guard status >= 0, let bytes = try? FileDescriptor(owning: output).readAll(limit: 1000) else { return nil }
    // An error of the dynamic loader may name the version of a library.
    return status == 0 ? version(inOutput: String(decoding: bytes, as: UTF8.self)) : nil
  }

  /// Parses the program's output. Returns `nil` if it has no version or comes from another implementation.
  func version(inOutput output: String) -> ProgramVersion? {
    if let implementation, !output.contains(implementation) { return nil }
    return ProgramVersion(output: output)
  }

  public func accepts(_ version: ProgramVersion) -> Bool { version >= minimum && !broken.contains(version) }

  /// The accepted versions in words, such as `7.2 or later`.
  public var acceptedVersions: String {
    let exceptions = broken.map(\.description).joined(separator: " and ")
    return "\(minimum) or later" + (broken.isEmpty ? "" : ", except \(exceptions)")
  }

  /// Returns a command for root's shell that installs an accepted version.
  public func upgradeCommand(on distribution: Distribution) -> String {
    guard let package else { return "install NEWER-FILE \(Self.localFolder)/\(name)  # \(acceptedVersions)" }
    let alternative =
      folders.contains(Self.localFolder)
      ? "put a newer \(name) into \(Self.localFolder)" : "move to a newer release of the distribution"
    return "\(distribution.install([package]))  # if that is still too old, \(alternative)"
  }
}
