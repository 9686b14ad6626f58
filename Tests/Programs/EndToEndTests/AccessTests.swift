import Foundation
import JSON
import Testing

/// Authentication and authorization with the real programs.
@Suite(.serialized) struct AccessTests {
  /// `aether` without any context, as on a new machine.
  private func bare(_ aether: Installation, _ arguments: String..., input: String? = nil) throws -> Installation.Result
  {
    try Installation.run(
      Installation.programs + "/aether", arguments, environment: ["AETHER_CONFIG": aether.root + "/none.yaml"],
      input: input)
  }

  private func socket(_ aether: Installation) -> String { "unix://\(aether.root)/run/aetherd.sock" }

  @Test func theSocketNeedsNoLogin() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    let server = socket(aether)
    let applied = try bare(
      aether, "apply", "-f", "-", "--server", server,
      input: """
        kind: Cell
        metadata: {name: own}
        spec: {mounts: [{source: /root, target: /mnt}]}
        ---
        kind: Process
        metadata: {name: own/words}
        spec: {command: [sh, -c, "echo hello; sleep 600"]}
        """)
    #expect(applied.status == 0, "\(applied.errors)")
    #expect(try bare(aether, "wait", "process", "own/words", "--server", server).status == 0)
    // `exec` and its streams use the same socket.
    #expect(try bare(aether, "exec", "own", "--server", server, "--", "echo", "inside").output == "inside\n")
    try await aether.wait("the output is there") {
      try bare(aether, "logs", "own/words", "--server", server).output == "hello\n"
    }
    // The administrator's resources belong to that account, and no other user sees them.
    let account = try bare(aether, "get", "cell", "own", "-o", "json", "--server", server)
    let owner = try JSON.parse(account.output)["metadata"]?["owner"]?.stringValue
    #expect(owner == NSUserName())
    #expect(try aether.run("get", "cell", "own").status == 4)
    // Administrators can access the resources of others, and list all of them.
    try aether.apply("{kind: Cell, metadata: {name: hers}}")
    #expect(try bare(aether, "get", "cell", "hers", "--server", server).status == 4)
    #expect(try bare(aether, "get", "cell", "hers", "--owner", "ada", "--server", server).status == 0)
    let all = try bare(aether, "get", "cells", "-A", "--server", server).output
    #expect(all.contains("OWNER") && all.contains("ada") && all.contains("own"), "\(all)")
    #expect(try aether.run("get", "cells", "-A").status == 6)
    #expect(try aether.run("get", "cells", "--owner", "root").status == 6)
    #expect(try bare(aether, "delete", "cell", "hers", "--owner", "ada", "--server", server).status == 0)
    try await aether.wait("the audit log names the process and the owner") {
      let log = try String(contentsOfFile: aether.root + "/audit/audit.jsonl", encoding: .utf8)
      return log.contains(#""remote":"unix:uid=\#(getuid()),pid="#) && log.contains(#""owner":"ada""#)
    }
    let file = try FileManager.default.attributesOfItem(atPath: aether.root + "/run/aetherd.sock")
    #expect([0o600, 0o660].contains(file[.posixPermissions] as? Int))
  }

  @Test func usersComeWithATokenAndGoAtOnce() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    let server = socket(aether)
    #expect(try bare(aether, "user", "add", "eve", "--server", server).status == 0)
    #expect(try bare(aether, "user", "add", "eve", "--server", server).status == 5)
    #expect(try bare(aether, "user", "add", NSUserName(), "--server", server).status == 3)
    // Users without the role admin cannot create others.
    #expect(try aether.run("user", "add", "mallory").status == 6)
    let token = try bare(aether, "user", "token", "eve", "--for", "1h", "--server", server)
    #expect(token.status == 0 && !token.errors.contains(token.output.prefix(40)), "\(token.errors)")
    // On another machine: the token contains the certificate authority, so nothing else has to be copied.
    func eve(_ arguments: String..., input: String? = nil) throws -> Installation.Result {
      try Installation.run(
        Installation.programs + "/aether", arguments, environment: ["AETHER_CONFIG": aether.root + "/eve.yaml"],
        input: input)
    }
    let login = try eve("login", "--server", aether.server, "--token", "-", input: token.output)
    #expect(login.status == 0 && login.output.contains("as eve"), "\(login.errors)")
    #expect(try eve("apply", "-f", "-", input: "{kind: Cell, metadata: {name: e}}").status == 0)
    // Neither the daemon's log nor its files contain the token.
    #expect(!aether.log.contains("eyJ"))
    // A restart changes nothing; a revoked token is rejected immediately and permanently.
    aether.kill()
    try await aether.start()
    #expect(try eve("get", "cell", "e").status == 0)
    #expect(try bare(aether, "user", "revoke", "eve", "--server", server).output == "1 token revoked\n")
    #expect(try eve("get", "cell", "e").errors.contains("revoked"))
    aether.kill()
    try await aether.start()
    #expect(try eve("get", "cell", "e").status == 6)
    #expect(try bare(aether, "user", "remove", "eve", "--server", server).status == 0)
    #expect(try bare(aether, "get", "cell", "e", "--owner", "eve", "--server", server).status == 0)
  }

  @Test func whatConcernsTheNodeNeedsARight() async throws {
    let aether = try Installation(configuration: "policy: {users: {ada: {namespaces: [ipc]}}}\n")
    defer { aether.remove() }
    try await aether.start()
    func cell(_ spec: String) -> String { "{kind: Cell, metadata: {name: c}, spec: \(spec)}" }
    for (spec, line) in [
      ("{mounts: [{source: /root, target: /mnt}]}", "hostPaths: [/root]"),
      ("{mounts: [{source: /usr, target: /mnt, mode: readWrite}]}", "hostPaths: [/usr]"),
      ("{namespaces: {pid: false}}", "namespaces: [pid]"), ("{ports: [{port: 1, hostPort: 22}]}", "hostPorts: [22]"),
      ("{root: {mode: overlay}}", "root: overlay"),
    ] {
      for arguments in [["apply", "-f", "-"], ["apply", "--dry-run", "-f", "-"]] {
        let refused = try Installation.run(
          Installation.programs + "/aether", arguments, environment: ["AETHER_CONFIG": aether.root + "/client.yaml"],
          input: "{kind: Cell, metadata: {name: first}}\n---\n" + cell(spec))
        #expect(refused.status == 6 && refused.errors.contains(line), "\(spec): \(refused.errors)")
      }
    }
    // None of the resources was applied.
    #expect(try aether.run("get", "cells", "-o", "name").output == "")
    try aether.apply(cell("{namespaces: {ipc: false}, mounts: [{source: /usr/share, target: /mnt}]}"))
    // A resource that an administrator declared for her stays; she can send it again unchanged, but not change it.
    let wide = cell("{namespaces: {pid: false}}")
    #expect(try bare(aether, "apply", "-f", "-", "--owner", "ada", "--server", socket(aether), input: wide).status == 0)
    #expect(try aether.run("apply", "-f", "-", input: wide).status == 0)
    #expect(try aether.run("apply", "-f", "-", input: cell("{namespaces: {pid: false}, hostname: x}")).status == 6)
    #expect(
      try aether.run(
        "apply", "-f", "-",
        input: "{kind: Process, metadata: {name: c/p}, spec: {command: [id], capabilities: [SYS_ADMIN]}}"
      ).status == 6)
  }

  @Test func loginSaysWhatIsMissing() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()
    let untrusted = try bare(aether, "login", "--dev", "--server", aether.server)
    #expect(untrusted.status == 3 && untrusted.errors.contains("--ca FILE"), "\(untrusted.errors)")
    let missing = try bare(aether, "login", "--dev", "--server", aether.server, "--ca", "/none.pem")
    #expect(missing.status == 3 && missing.errors.contains("/none.pem"), "\(missing.errors)")
    let noToken = try bare(aether, "login", "--server", aether.server, "--token", "-", input: "hello\n")
    #expect(noToken.status == 3 && noToken.errors.contains("is not a token"), "\(noToken.errors)")
    #expect(try bare(aether, "login", "--server", aether.server).status == 2)
    for (server, problem) in [
      ("https://ada:s3cret@127.0.0.1:\(aether.port)", "has a user name or password"),
      ("ada:s3cret@127.0.0.1:\(aether.port)", "is not an HTTPS URL"), (aether.server + "?x=1", "has a query"),
      (aether.server + "/#f", "has a fragment"), ("https://127.0.0.1:99999", "has a port that is not"),
    ] {
      let refused = try bare(aether, "login", "--dev", "--server", server)
      #expect(refused.status == 2 && refused.errors.contains("the server " + problem), "\(refused.errors)")
      #expect(!refused.errors.contains("s3cret"))
    }
    let capitals = try bare(aether, "login", "--dev", "--server", aether.server.uppercased(), "--ca", aether.authority)
    #expect(capitals.status == 0 && capitals.output.contains(aether.server), "\(capitals.errors)")
    // A relative path of a file works from every directory later.
    let relative = try Installation.run(
      "/bin/sh",
      [
        "-c", "cd \"$1/pki\" && \"$2\" login --dev --server \"$3\" --ca bundle.pem && cd / && \"$2\" get cells", "sh",
        aether.root, Installation.programs + "/aether", aether.server,
      ], environment: ["AETHER_CONFIG": aether.root + "/relative.yaml"])
    #expect(relative.status == 0, "\(relative.errors)")
    let again = try Installation.run(
      Installation.programs + "/aether", ["login", "--dev", "--context", "other", "--server", aether.server],
      environment: ["AETHER_CONFIG": aether.root + "/relative.yaml"])
    #expect(again.status == 0, "\(again.errors)")
  }
}
