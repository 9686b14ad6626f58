import Glibc
import Linux
import System

/// Copies files between a cell and a tar archive on standard output or input.
///
/// It is a command like any other, of `aether-init` (files.c): so it needs nothing in the cell's root, loads nothing from
/// there (CVE-2019-14271), and no link or race of the cell gets it more than `exec` has (CVE-2018-15664). After a failure
/// its exit code is an `errno`, and its standard error a message.
public enum FileCopy: Sendable {
  case read(String, followsLink: Bool)
  /// `name`: for the one file or directory of the archive, if the path is a directory.
  case write(String, name: String?, keepsOwners: Bool)

  /// Stands for the program until the node that has the cell starts it, which may be that of a guest.
  private static let program = "aether:files"

  /// - Parameter user: `nil`: user 0.
  public func process(user: String?) -> ProcessConfiguration {
    let words =
      switch self {
      case .read(let path, let followsLink): ["get", path, followsLink ? "L" : "-", ""]
      case .write(let path, let name, let keepsOwners): ["put", path, keepsOwners ? "a" : "-", name ?? ""]
      }
    var process = ProcessConfiguration(id: "copy", arguments: [Self.program] + words)
    (process.inherited, process.userName, process.keepsDescendants) = (.capabilities, user, false)
    return process
  }

  /// The program reaches the cell as the standard stream that it does not use, which supervisors of every version pass
  /// on. It is a sealed copy, so that the cell has no path to the node's file (CVE-2019-5736).
  ///
  /// - Returns: `nil` for other commands; the caller closes the descriptor.
  static func program(
    for process: inout ProcessConfiguration, _ executable: Int32
  ) throws(SystemError) -> (stream: Int, descriptor: Int32)? {
    guard process.arguments.count == 5, process.arguments[0] == program else { return nil }
    let stream = process.arguments[1] == "get" ? 0 : 1
    process.arguments[0] = "/proc/self/fd/\(stream)"
    let bytes = try Files.read("/proc/self/fd/\(executable)", limit: 64 << 20)
    return (stream, try FileDescriptor.sealed(bytes, name: "aether-cp").release())
  }
}
