import Glibc
import JSON
import System
import Testing

@testable import Model

@Suite struct PathLimitTests {
  /// As on a worker, where an allowed directory is a link that the control plane does not have.
  @Test func anAllowedPathFollowsOnlyLinksThatUsersCannotChange() throws {
    let top = "/tmp/aether-path-limit-\(getpid())"
    defer { try? Files.removeTree(top) }
    for name in ["disk/data", "open", "other"] { try Files.makeDirectories("\(top)/\(name)", mode: 0o700) }
    chmod(top + "/open", 0o777)
    for (link, target) in [("shop", "disk"), ("disk/inner", "../other"), ("open/link", "../other")] {
      #expect(symlink(target, "\(top)/\(link)") == 0)
    }
    let allowed = ["shop", "shop/inner", "open/link"].map { "\(top)/\($0)" }
    var metadata = Metadata(name: "web", owner: "ada")
    metadata.pathLimit = try NodePolicy(["hostPaths": allowed.json], path: "policy").pathLimit(of: "ada", roles: [])
    var limit = try #require(metadata.pathLimit)

    #expect(try limit.resolve(top + "/shop/data", isModest: false) == Files.resolved(top + "/disk/data"))
    for name in ["shop/inner", "open/link", "other", "shop/missing"] {
      #expect((try? limit.resolve("\(top)/\(name)", isModest: true)) == nil, "\(name)")
    }
    limit.exempt = [top + "/open/link"]
    #expect(try limit.resolve(top + "/open/link", isModest: false) == Files.resolved(top + "/other"))
    #expect((try? limit.resolve(top + "/shop/inner", isModest: false)) == nil)
  }
}
