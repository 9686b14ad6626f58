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
    let folders = UserFolders()
    func resolve(_ name: String) -> String? { try? folders.resolve("\(top)/\(name)", isModest: true, within: limit) }

    #expect(resolve("shop/data") == Files.resolved(top + "/disk/data"))
    for name in ["shop/inner", "open/link", "other", "shop/missing"] { #expect(resolve(name) == nil, "\(name)") }
    limit.exempt = ["other", "shop/inner", "open/link"].map { "\(top)/\($0)" }
    #expect(resolve("other") == Files.resolved(top + "/other"))
    #expect(resolve("shop/inner") == nil && resolve("open/link") == nil)
  }

  /// As on a worker, which has no policy.
  @Test func aNodeRemembersWhereUsersHaveWritten() throws {
    let top = Files.resolved("/tmp") + "/aether-user-folders-\(getpid())"
    defer { try? Files.removeTree(top) }
    for name in ["shop/data", "other"] { try Files.makeDirectories("\(top)/\(name)", mode: 0o700) }
    // The accent joins the slash before it in one character.
    let links = [("shop/in", "data"), ("shop/out", "../other"), ("shop/\u{301}", "../other")]
    for (link, target) in links { #expect(symlink(target, "\(top)/\(link)") == 0) }
    func targets() throws -> [String?] {
      let folders = try UserFolders(policy: NodePolicy(), file: top + "/list")
      return links.map { try? folders.resolve("\(top)/\($0.0)", isModest: false, within: nil) }
    }

    #expect(try targets() == [top + "/shop/data", top + "/other", top + "/other"])
    let limit = try NodePolicy(["hostPaths": [top + "/shop"].json], path: "policy").pathLimit(of: "ada", roles: [])
    try UserFolders(policy: NodePolicy(), file: top + "/list").note(
      top + "/shop/data", writableBy: "ada", within: limit)
    #expect(try targets() == [top + "/shop/data", nil, nil])
  }
}
