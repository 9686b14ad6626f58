import Crypto
import Foundation
import Identity
import JSON
import Net
import PythonPeer
import Testing

@testable import Gateway

/// Client certificates over real connections, with curl and Python as clients.
@Suite(.serialized) struct ClientCertificateTests {
  private static let prelude = """
    import http.client, json, ssl, subprocess, sys
    port, root, authority = int(sys.argv[1]), sys.argv[2], sys.argv[3]
    def connect(name=None):
      tls = ssl.create_default_context(cafile=authority)
      if name: tls.load_cert_chain(f"{root}/{name}.pem", f"{root}/{name}.key")
      return http.client.HTTPSConnection("127.0.0.1", port, context=tls, timeout=30)
    def ask(connection, path, method="GET", headers={}, body=None):
      connection.request(method, path, headers=headers, body=body)
      response = connection.getresponse()
      content = response.read()
      return response.status, json.loads(content) if content[:1] == b"{" else content.decode()

    """

  private func python(_ test: TestGateway, _ program: String, _ arguments: String...) throws -> String {
    try PythonPeer.run(Self.prelude + program, ["\(test.port)", test.root, test.authority] + arguments)
  }

  @Test func theCertificateSaysWhoAsks() async throws {
    let test = try await TestGateway()
    try await test.issue("ada")
    try await test.issue("root")
    try await test.declare("mine", owner: "ada")
    try await test.access.users.change { (list) throws(IdentityError) in try list.add("ada", roles: [], now: .now()) }
    let token = try test.development.issue(user: "eve")
    let program = """
      ada = connect("ada")
      assert ask(ada, "/v1/quota")[1]["owner"] == "ada"
      assert [n["metadata"]["name"] for n in ask(ada, "/v1/notes")[1]["items"]] == ["mine"]
      # A token on the same connection wins, also one that is wrong.
      assert ask(ada, "/v1/quota", headers={"Authorization": "Bearer " + sys.argv[4]})[1]["owner"] == "eve"
      assert ask(ada, "/v1/quota", headers={"Authorization": "Bearer x"})[0] == 401
      # Roles are read anew for each request.
      assert ask(ada, "/v1/users")[0] == 403
      print("role", flush=True); sys.stdin.readline()
      assert ask(ada, "/v1/users")[0] == 200
      status, answer = ask(connect(), "/v1/quota")
      assert status == 401 and "client certificate" in answer["error"]["message"], answer
      # A browser would send the certificate for any page.
      for origin, expected in {"https://evil.example": 403, "null": 403, f"https://127.0.0.1:{port}": 200}.items():
        assert ask(ada, "/v1/quota", headers={"Origin": origin})[0] == expected, origin
      # Nobody becomes an administrator of the machine by name.
      status, answer = ask(connect("root"), "/v1/quota")
      assert status == 403 and "role admin" in answer["error"]["message"], answer
      r = subprocess.run(["curl", "-sS", "--cacert", authority, "--cert", f"{root}/ada.pem", "--key", f"{root}/ada.key",
        f"https://127.0.0.1:{port}/v1/notes/mine"], capture_output=True, text=True)
      assert json.loads(r.stdout)["metadata"]["owner"] == "ada", r
      print("ok")
      """
    let peer = try PythonPeer(
      Self.prelude + program, ["\(test.port)", test.root, test.authority, token])
    #expect(try peer.readLine() == "role")
    try await test.access.users.change { (list) throws(IdentityError) in try list.setRoles(["admin"], of: "ada") }
    try peer.write("\n")
    #expect(try peer.readLine() == "ok")
    let users = try test.audit().compactMap { $0["user"]?.stringValue }
    #expect(Set(users) == ["spiffe://aether.local/client/ada", "eve"])
    await test.stop()
  }

  @Test func anOpenConnectionEndsWithItsCertificate() async throws {
    let test = try await TestGateway()
    try await test.issue("ada")
    let program = """
      ada = connect("ada")
      assert ask(ada, "/v1/quota")[0] == 200
      socket = ada.sock
      print("revoke", flush=True); sys.stdin.readline()
      status, answer = ask(ada, "/v1/quota")
      assert status == 401 and "revoked" in answer["error"]["message"], answer
      assert ada.sock is socket
      # Other certificates of the daemon go on, and the connection still serves what needs none.
      assert ask(ada, "/healthz")[0] == 200
      print("rotate", flush=True); sys.stdin.readline()
      old, eve = ada, connect("eve")
      before = eve.sock or eve.connect() or eve.sock.getpeercert(True)
      assert ask(eve, "/v1/quota")[0] == 200
      print("rotated", flush=True); sys.stdin.readline()
      assert ask(eve, "/v1/quota")[0] == 200
      new = connect("eve")
      assert ask(new, "/v1/quota")[0] == 200 and new.sock.getpeercert(True) != before
      print("ok")
      """
    let peer = try PythonPeer(Self.prelude + program, ["\(test.port)", test.root, test.authority])
    #expect(try peer.readLine() == "revoke")
    #expect(try await test.access.certificates.revoke("ada") == 1)
    try peer.write("\n")
    #expect(try peer.readLine() == "rotate")
    try await test.issue("eve")
    try peer.write("\n")
    #expect(try peer.readLine() == "rotated")
    // The connection and its certificate outlive the authority's key. Python has the old bundle in its file still.
    let bundle = try String(contentsOfFile: test.authority, encoding: .utf8)
    try await test.access.renewCertificates(.authority)
    try bundle.write(toFile: test.authority, atomically: true, encoding: .utf8)
    try peer.write("\n")
    #expect(try peer.readLine() == "ok")
    await test.stop()
  }

  @Test func strangersAreTurnedAway() async throws {
    let other = try PrivateKey.generate(.p256)
    func authority(_ name: String) throws -> Certificate {
      try CertificateTemplate(
        subject: DistinguishedName(commonName: name), role: .authority(pathLength: 0),
        notBefore: UnixTime.now().adding(.seconds(-3600)), notAfter: UnixTime.now().adding(.seconds(3600))
      ).selfSigned(by: other)
    }
    let aurae = try authority("unsafe.aurae.io")
    let test = try await TestGateway { root in
      try aurae.pem.write(toFile: root + "/aurae.crt", atomically: false, encoding: .utf8)
      return [try FurtherAuthority(file: root + "/aurae.crt", roles: ["admin"])]
    }
    func write(_ name: String, _ issuer: Certificate, _ names: [SubjectAltName], _ lifetime: Range<Int> = -60..<60)
      throws
    {
      let key = try PrivateKey.generate(.p256)
      let certificate = try CertificateTemplate(
        subject: DistinguishedName(commonName: "\(name).unsafe.aurae.io"), altNames: names, role: .leaf([]),
        notBefore: UnixTime.now().adding(.seconds(lifetime.lowerBound)),
        notAfter: UnixTime.now().adding(.seconds(lifetime.upperBound))
      ).issued(for: key.publicKey, by: issuer, key: other)
      try test.write(certificate, key, name)
    }
    try write("nova", aurae, [])
    try write("fake", aurae, [.uri("spiffe://aether.local/client/ada")])
    try write("two", aurae, [.uri("spiffe://a/client/x"), .uri("spiffe://b/client/x")])
    try write("expired", aurae, [], -120 ..< -60)
    try write("early", aurae, [], 600..<1200)
    try write("stranger", authority("unsafe.aurae.io"), [.uri("spiffe://aether.local/client/ada")])
    let program = """
      nova = connect("nova")
      assert ask(nova, "/v1/quota")[1]["owner"] == "nova"
      assert ask(nova, "/v1/users")[0] == 200
      for name, reason in {"fake": "trust domain of this daemon", "two": "2 URIs"}.items():
        status, answer = ask(connect(name), "/v1/quota")
        assert status == 401 and reason in answer["error"]["message"], (name, answer)
      for name in ("expired", "early"):
        try: ask(connect(name), "/v1/quota")
        except (ssl.SSLError, ConnectionError, http.client.RemoteDisconnected): continue
        raise AssertionError(name)
      print("ok")
      """
    #expect(try python(test, program) == "ok\n")
    await test.stop()
  }

  /// What a gRPC listener for Aurae's clients needs.
  @Test func auraesClientsFindTheirServer() async throws {
    let test = try await TestGateway()
    try await test.issue("nova")
    let tls = test.access.tls.aurae
    #expect(tls.clientCertificates == .required && tls.alpn == ["h2"])
    _ = try test.access.tls.context(tls)
    let program = """
      pki = root + "/pki/"
      def shake(with_certificate):
        s = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        s.load_cert_chain(pki + "aurae.pem", pki + "aurae.key")
        s.load_verify_locations(pki + "clients.pem"); s.verify_mode = ssl.CERT_REQUIRED
        c = ssl.create_default_context(cafile=authority)
        if with_certificate: c.load_cert_chain(root + "/nova.pem", root + "/nova.key")
        a, b = ssl.MemoryBIO(), ssl.MemoryBIO()
        client = c.wrap_bio(a, b, server_hostname="server.unsafe.aurae.io")
        server = s.wrap_bio(b, a, server_side=True)
        done = [False, False]
        for _ in range(20):
          for i, side in enumerate((client, server)):
            if not done[i]:
              try: side.do_handshake(); done[i] = True
              except ssl.SSLWantReadError: pass
        return all(done)
      assert shake(True)
      try: assert not shake(False)
      except ssl.SSLError: pass
      print("ok")
      """
    #expect(try python(test, program) == "ok\n")
    await test.stop()
  }
}
