import System
import Glibc
import Testing

@testable import Node

/// Shared by the escape tests. Each starts a cell, tries an escape that was possible with another runtime, and expects
/// it to fail while ordinary processes keep running. The target is a file, process or server of the test itself.
/// docs/internals/threat-model.md lists them.
extension TestNode {
  static let secret = "only for the node"

  /// A file of the node next to the daemon's directories; its text must never be visible in a cell.
  @discardableResult
  func makeSecret() throws -> String {
    let path = directory + "/secret"
    try Files.replace(path, with: Array(TestNode.secret.utf8))
    return path
  }

  /// A directory for the root of a cell, with the programs of the node mounted at `/usr` by ``imageMounts``.
  func makeImage(_ name: String = "image") throws -> String {
    let image = "\(directory)/\(name)"
    for path in [image, image + "/usr"] { try Files.makeDirectory(path, mode: 0o755) }
    for (link, target) in [("bin", "usr/bin"), ("lib", "usr/lib"), ("lib64", "usr/lib64")] {
      symlink(target, "\(image)/\(link)")
    }
    return image
  }

  static let imageMounts = [Mount.bind(source: "/usr", target: "/usr")]
}

extension NodeRuntime {
  /// Runs Python in a cell and returns its output. Its success shows that ordinary processes run.
  func python(
    _ program: String, cell: String, id: String = "p", _ change: (inout ProcessConfiguration) -> Void = { _ in }
  ) async throws -> String {
    let (text, reason) = try await run("", cell: cell, id: id) {
      $0.arguments = ["/usr/bin/python3", "-c", program]
      change(&$0)
    }
    #expect(reason == .code(0), "\(text)")
    return text
  }
}
