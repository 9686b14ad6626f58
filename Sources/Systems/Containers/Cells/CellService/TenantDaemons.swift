import Control
import Glibc
import Identity
import Logging
import Node
import System

/// What a cell with `spec.daemon` needs to run an `aetherd` of its own: the programs of this one, and an identity.
///
/// That daemon is an unprivileged user of the cell, and makes its cells as daemons without root do.
struct TenantDaemons: Sendable {
  private static let lifetime = Duration.seconds(3600)
  private static let inside = "/run/tenant"
  private static let state = "/run/tenant/state"

  /// Has a directory with the identity of each such cell.
  let directory: String
  let certificates: CertificateIssuer

  var cells: [WorkloadID] { (try? Files.names(in: directory)) ?? [] }

  func supply(_ cell: inout CellConfiguration) throws {
    guard geteuid() == 0 else {
      throw NodeError.unavailable(feature: "spec.daemon", reason: "it needs a daemon that runs as root")
    }
    let (inside, identity) = (Self.inside, "\(directory)/\(cell.id)")
    try Files.makeDirectory(directory, mode: 0o700)
    try Files.makeDirectory(identity)
    chmod(identity, 0o755)
    try renew(cell.id)
    cell.allowsNesting = true
    cell.provided =
      [.bind(source: identity, target: inside + "/identity"), .memory(target: Self.state, bytes: 1 << 30)]
      + (try Self.files()).map { .bind(source: $1, target: "\(inside)/\($0)") }
    cell.defaults.user = "1000:1000"
    cell.defaults.entryPoint = [
      "aetherd", "run", "--root", Self.state, "--identity", inside + "/identity", "--on-exit", "stop",
    ]
    cell.defaults.environment = [
      "PATH": "\(inside)/bin:\(ProcessConfiguration.defaultPath)", "LD_LIBRARY_PATH": inside + "/lib",
      "AETHER_SERVER": "unix://\(Self.state)/run/aetherd.sock",
    ]
  }

  /// The programs, and the libraries that came with them, by their path in the cell.
  private static func files() throws -> [String: String] {
    let daemon = Files.runningExecutable() ?? ""
    var files = ["bin/aetherd": daemon, "bin/aether-init": try InitProgram.path()]
    let client = daemon[..<(daemon.lastIndex(of: "/") ?? daemon.startIndex)] + "/aether"
    if Files.exists(String(client)) { files["bin/aether"] = String(client) }
    for line in String(decoding: try Files.read("/proc/self/maps", limit: 64 << 20), as: UTF8.self).split(
      separator: "\n")
    where line.hasSuffix(".so") {
      files["lib/\(line.split(separator: "/").last ?? "")"] = String(line.drop { $0 != "/" })
    }
    return files
  }

  private func renew(_ cell: WorkloadID) throws(IdentityError) {
    try GivenIdentity(directory: "\(directory)/\(cell)").renew(
      cell: cell, lifetime: Self.lifetime, by: certificates.directory)
  }

  func release(_ cell: WorkloadID) { try? Files.removeTree("\(directory)/\(cell)") }

  /// Renews all identities now and long before they expire, until the task is cancelled.
  func keepValid() async {
    repeat {
      for cell in cells {
        do { try renew(cell) } catch {
          Logger("aetherd").error(
            "cannot renew the identity of a cell", ["cell": .string(cell), "error": .init(error)])
        }
      }
    } while (try? await Task.sleep(for: Self.lifetime / 4)) != nil
  }
}
