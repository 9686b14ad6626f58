import Foundation
import JSON
import PythonPeer
import Testing

/// Client certificates and access rules with the real programs.
@Suite(.serialized) struct CertificateTests {
  /// `aether` as an administrator, over the daemon's socket.
  private func admin(_ aether: Installation, _ arguments: String...) throws -> Installation.Result {
    try Installation.run(
      Installation.programs + "/aether", arguments + ["--server", "unix://\(aether.root)/run/aetherd.sock"],
      environment: ["AETHER_CONFIG": aether.root + "/none.yaml"])
  }

  /// A request with curl; the status is on the last line.
  private func curl(
    _ aether: Installation, _ path: String, certificate: String, authority: String? = nil, _ arguments: [String] = []
  ) throws -> (status: String, body: String) {
    let result = try Installation.run(
      "/usr/bin/curl",
      [
        "-sS", "-w", "\n%{http_code}", "--cacert", authority ?? certificate + "/authority.pem", "--cert",
        certificate + "/certificate.pem", "--key", certificate + "/key.pem", aether.server + path,
      ] + arguments)
    let lines = (result.output + result.errors).split(separator: "\n", omittingEmptySubsequences: false)
    return (String(lines.last ?? ""), lines.dropLast().joined(separator: "\n"))
  }

  @Test func aProgramWorksWithItsCertificate() async throws {
    let aether = try Installation(
      configuration: """
        policy:
          access:
            - {users: [ci], kinds: [cells], names: [ci], actions: [get, apply, exec]}

        """)
    defer { aether.remove() }
    try await aether.start()
    #expect(try aether.run("pki", "issue", "mallory", "--to", aether.root + "/m").status == 6)
    #expect(!FileManager.default.fileExists(atPath: aether.root + "/m"))
    let folder = aether.root + "/ci"
    let issued = try admin(aether, "pki", "issue", "ci", "--for", "12h", "--to", folder)
    #expect(issued.status == 0 && issued.output.hasPrefix("spiffe://aether.local/client/ci is valid"), "\(issued)")
    let mode = try FileManager.default.attributesOfItem(atPath: folder + "/key.pem")[.posixPermissions] as? Int
    #expect(mode == 0o600)

    func put(_ name: String) throws -> String {
      try curl(
        aether, "/v1/cells/\(name)", certificate: folder,
        [
          "-X", "PUT", "-H", "Content-Type: application/json", "-d", #"{"kind":"Cell","metadata":{"name":"\#(name)"}}"#,
        ]
      ).status
    }
    #expect(try put("ci") == "201")
    #expect(try put("other") == "403")
    try await aether.wait("the cell runs") {
      try curl(aether, "/v1/cells/ci", certificate: folder).body.contains(#""phase":"Running""#)
    }
    // The same for a WebSocket.
    let program = """
      import asyncio, ssl, sys, websockets
      url, folder = sys.argv[1:]
      tls = ssl.create_default_context(cafile=folder + "/authority.pem")
      tls.load_cert_chain(folder + "/certificate.pem", folder + "/key.pem")
      async def main():
        output = b""
        async with websockets.connect(url, ssl=tls, subprotocols=["aether.exec.v1"]) as socket:
          async for message in socket:
            if message[0] == 1: output += message[1:]
        print(output.decode(), end="")
      asyncio.run(main())
      """
    let exec = "wss://127.0.0.1:\(aether.port)/v1/cells/ci/exec?command=echo&command=hello"
    #expect(try PythonPeer.run(program, [exec, folder]) == "hello\n")

    #expect(try admin(aether, "pki", "list").output.contains("ci "))
    let file = try admin(aether, "pki", "inspect", folder + "/certificate.pem").output
    for text in ["spiffe://aether.local/client/ci", "(the daemon's CA)", "Revoked:    no", "h left)"] {
      #expect(file.contains(text), "\(file)")
    }
    for what in [[], ["127.0.0.1:\(aether.port)"]] {
      let server = try Installation.run(
        Installation.programs + "/aether",
        ["pki", "inspect"] + what + ["--server", "unix://\(aether.root)/run/aetherd.sock"],
        environment: ["AETHER_CONFIG": aether.root + "/none.yaml"])
      #expect(server.output.contains("spiffe://aether.local/daemon/local"), "\(server)")
    }

    // Who knows only the old authority still gets on.
    #expect(try admin(aether, "pki", "rotate", "--authority").status == 0)
    #expect(try curl(aether, "/v1/cells/ci", certificate: folder).status == "200")
    #expect(try admin(aether, "pki", "revoke", "ci").output == "1 certificate revoked\n")
    let refused = try curl(aether, "/v1/cells/ci", certificate: folder)
    #expect(refused.status == "401" && refused.body.contains("revoked"), "\(refused)")
    #expect(try admin(aether, "pki", "inspect", folder + "/certificate.pem").output.contains("Revoked:    20"))
    #expect(try admin(aether, "pki", "revoke", "ci").status == 4)

    try await aether.wait("the audit log names the identity and the rule") {
      let log = try String(contentsOfFile: aether.root + "/audit/audit.jsonl", encoding: .utf8)
      return log.contains(#""user":"spiffe://aether.local/client/ci""#) && log.contains("policy.access[0]")
    }
    #expect(!aether.log.contains("PRIVATE KEY"))
  }

  @Test func auraesClientsFindTheirFiles() async throws {
    let aether = try Installation(configuration: "trustDomain: example.org\n")
    defer { aether.remove() }
    // An authority that exists before the first daemon.
    let made = try Installation.run(
      Installation.programs + "/aether", ["pki", "init", aether.root + "/pki", "--trust-domain", "example.org"])
    #expect(made.status == 0, "\(made.errors)")
    let authority = try String(contentsOfFile: aether.root + "/pki/ca.pem", encoding: .utf8)
    try await aether.start()
    #expect(try String(contentsOfFile: aether.authority, encoding: .utf8) == authority)

    let folder = aether.root + "/.aurae"
    let issued = try admin(aether, "pki", "issue", "nova", "--aurae", "--to", folder, "--socket", "127.0.0.1:8080")
    #expect(issued.status == 0, "\(issued.errors)")
    let program = """
      import subprocess, sys, tomllib
      folder = sys.argv[1]
      config = tomllib.load(open(folder + "/config", "rb"))
      assert config["system"] == {"socket": "127.0.0.1:8080"}, config
      auth = config["auth"]
      assert auth == {"ca_crt": folder + "/ca.crt", "client_crt": folder + "/_signed.client.nova.crt",
        "client_key": folder + "/client.nova.key"}, auth
      r = subprocess.run(["openssl", "verify", "-purpose", "sslclient", "-CAfile", auth["ca_crt"], auth["client_crt"]],
        capture_output=True, text=True)
      assert r.returncode == 0, r
      r = subprocess.run(["openssl", "x509", "-noout", "-subject", "-ext", "subjectAltName", "-in", auth["client_crt"]],
        capture_output=True, text=True)
      assert "CN = nova.unsafe.aurae.io" in r.stdout and "spiffe://example.org/client/nova" in r.stdout, r
      print("ok")
      """
    #expect(try PythonPeer.run(program, [folder]) == "ok\n")
  }
}
