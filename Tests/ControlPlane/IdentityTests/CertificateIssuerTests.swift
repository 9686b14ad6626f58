import Crypto
import Foundation
import PythonPeer
import Synchronization
import Testing

@testable import Identity

/// A clock that tests move.
final class MovedClock: Sendable {
  private let time: Mutex<UnixTime>

  init(_ time: UnixTime = .now()) { self.time = Mutex(time) }

  var now: UnixTime { time.withLock { $0 } }
  func advance(by duration: Duration) { time.withLock { $0 = $0.adding(duration) } }
}

private let day = Duration.seconds(86_400)

/// An authority of somebody else, which issues whatever a test needs.
struct OtherAuthority {
  let key: PrivateKey
  let certificate: Certificate

  init(name: String = "unsafe.aurae.io", now: UnixTime = .now()) throws {
    key = try PrivateKey.generate(.p256)
    certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: name), altNames: [.dns(name)], role: .authority(pathLength: 1),
      notBefore: now.adding(day * -1), notAfter: now.adding(day * 9999)
    ).selfSigned(by: key)
  }

  func issue(
    _ names: [SubjectAltName], commonName: String = "x", usage: Set<ExtendedKeyUsage> = [.clientAuth],
    from: Duration = day * -1, to: Duration = day, now: UnixTime = .now()
  ) throws -> Certificate {
    try CertificateTemplate(
      subject: DistinguishedName(commonName: commonName), altNames: names, role: .leaf(usage),
      notBefore: now.adding(from), notAfter: now.adding(to)
    ).issued(for: PrivateKey.generate(.p256).publicKey, by: certificate, key: key)
  }
}

func request(_ key: PrivateKey) throws -> CertificateRequest {
  try CertificateRequest(subject: DistinguishedName(commonName: "ignored"), key: key)
}

@Suite struct CertificateIssuerTests {
  private func reason(_ issuer: CertificateIssuer, _ certificate: Certificate) -> String? {
    do {
      _ = try issuer.holder(der: certificate.der)
      return nil
    } catch {
      #expect(error.isRefusal && error.code == "identity.certificate_rejected")
      return error.description
    }
  }

  @Test func revocationsOutlastAClockThatWasAhead() async throws {
    try await withTemporaryDirectory { root in
      let clock = MovedClock()
      let issuer = try CertificateIssuer(root: root, clock: { clock.now })
      let key = try PrivateKey.generate(.p256)
      let revokedBefore = try await issuer.issue(.client("ada"), for: request(key))
      let revokedMeanwhile = try await issuer.issue(.client("bob"), for: request(key))
      _ = try await issuer.revoke(holder: "ada")
      clock.advance(by: day * 400)
      _ = try await issuer.issue(.client("eve"), for: request(key))
      _ = try await issuer.revoke(holder: "bob")
      clock.advance(by: day * -400)
      for certificate in [revokedBefore, revokedMeanwhile] {
        #expect(reason(issuer, certificate)?.contains("revoked") == true)
      }
    }
  }

  @Test func certificatesIdentifyUntilTheyExpireOrAreRevoked() async throws {
    try await withTemporaryDirectory { root in
      let clock = MovedClock()
      let issuer = try CertificateIssuer(root: root, clock: { clock.now })
      let key = try PrivateKey.generate(.p256)
      let short = try await issuer.issue(.client("ada"), for: request(key), lifetime: .seconds(43_200))
      let long = try await issuer.issue(.client("ada"), for: request(key), lifetime: day * 365)
      let node = try await issuer.issue(.node("worker-1"), for: request(key), names: [.dns("worker-1")])
      #expect(try issuer.holder(der: short.der).name == "ada")
      #expect(try issuer.holder(der: short.der).id?.description == "spiffe://aether.local/client/ada")
      #expect(try issuer.holder(der: short.der).roles == nil)
      #expect(try issuer.holder(der: node.der).name == "node/worker-1")
      #expect(issuer.issued.map(\.holder) == ["ada", "ada", "node/worker-1"])

      clock.advance(by: .seconds(43_201))
      #expect(reason(issuer, short)?.contains("expired at \(short.notAfter)") == true)
      #expect(issuer.issued.map(\.serial) == [long.serialHex, node.serialHex])
      clock.advance(by: day * -2)
      #expect(reason(issuer, long)?.contains("not valid before \(long.notBefore)") == true)
      clock.advance(by: day * 2)

      // A certificate that was accepted a moment ago is refused at once, also by the next daemon.
      #expect(reason(issuer, long) == nil)
      #expect(try await issuer.revoke("ada") == 1)
      #expect(reason(issuer, long)?.contains("revoked") == true)
      #expect(reason(issuer, node) == nil)
      let next = try CertificateIssuer(root: root, clock: { clock.now })
      #expect(reason(next, long)?.contains("revoked") == true)
      #expect(next.issued.map(\.holder) == ["node/worker-1"])
      #expect(next.revocation(of: long.serialHex) != nil && next.revocation(of: node.serialHex) == nil)
      #expect(try permissions("\(root)/pki/issued.json") == 0o600)
      await #expect(throws: IdentityError.noCertificate("ada")) { try await next.revoke("ada") }

      // By serial number, as openssl writes it; the present authority stays.
      let serial = node.serial.map { String(format: "%02X", $0) }.joined(separator: ":")
      #expect(try await next.revoke(serial) == 1)
      #expect(reason(next, node)?.contains("revoked") == true)
      await #expect(throws: IdentityError.self) {
        try await next.revoke(next.directory.authority.certificate.serialHex)
      }
    }
  }

  @Test func lifetimesAndNamesAreLimited() async throws {
    try await withTemporaryDirectory { root in
      let issuer = try CertificateIssuer(root: root)
      let request = try request(PrivateKey.generate(.p256))
      for lifetime in [Duration.zero, .seconds(-5), day * 366] {
        await #expect(throws: IdentityError.self) {
          try await issuer.issue(.client("a"), for: request, lifetime: lifetime)
        }
      }
      for name in ["", "a/b", "a b", "..", "é"] {
        await #expect(throws: IdentityError.self) { try await issuer.issue(.client(name), for: request) }
      }
      #expect(issuer.issued.isEmpty)
    }
  }

  @Test func onlyTheDaemonsAuthorityNamesItsUsers() async throws {
    try await withTemporaryDirectory { root in
      let other = try OtherAuthority()
      let file = "\(root)/other.crt"
      try other.certificate.pem.write(toFile: file, atomically: false, encoding: .utf8)
      let issuer = try CertificateIssuer(
        root: root, further: [FurtherAuthority(file: file, roles: ["ops"])])
      func holder(_ names: [SubjectAltName], _ commonName: String = "x") throws -> CertificateHolder {
        try issuer.holder(der: other.issue(names, commonName: commonName).der)
      }
      let foreign = try holder([.uri("spiffe://example.org/client/ada"), .dns("ada.example.org")])
      #expect(foreign.name == "ada" && foreign.roles == ["ops"])
      #expect(foreign.id?.description == "spiffe://example.org/client/ada")
      #expect(try holder([.uri("spiffe://example.org/ns/shop/sa/web")]).name == "ns/shop/sa/web")
      // Aurae's clients have only a common name.
      let nova = try holder([], "nova.unsafe.aurae.io")
      #expect(nova.name == "nova" && nova.id == nil && nova.roles == ["ops"])
      #expect(try holder([.uri("https://example.org/x")], "system").name == "system")

      func refused(_ names: [SubjectAltName], _ expected: String, _ commonName: String = "x") throws {
        let found = reason(issuer, try other.issue(names, commonName: commonName))
        #expect(found?.contains(expected) == true, "\(found ?? "accepted")")
      }
      try refused([.uri("spiffe://aether.local/client/root")], "trust domain of this daemon")
      try refused([.uri("spiffe://a/client/x"), .uri("spiffe://a/client/y")], "2 URIs")
      try refused([.uri("spiffe://a/client/x"), .uri("https://a")], "2 URIs")
      try refused([.uri("spiffe://example.org")], "does not name a holder")
      try refused([.uri("spiffe://EXAMPLE.org/client/x")], "identity cannot be used")
      #expect(reason(issuer, try other.issue([], usage: [.serverAuth]))?.contains("purpose") == true)
      #expect(reason(issuer, try other.issue([], to: day * -0.5))?.contains("expired") == true)
      #expect(reason(issuer, try other.issue([], from: day * 0.5))?.contains("not valid before") == true)
      // Another authority, and one that only has the same name.
      let ada = SubjectAltName.uri("spiffe://aether.local/client/ada")
      #expect(reason(issuer, try OtherAuthority(name: "y").issue([ada]))?.contains("authorities") == true)
      #expect(reason(issuer, try OtherAuthority().issue([ada])) != nil)
      #expect(reason(issuer, issuer.directory.authority.certificate) != nil)
      #expect(throws: IdentityError.self) { try issuer.holder(der: [1, 2, 3]) }

      // Without its authority in the configuration nobody is accepted, and certificates are revoked by serial number.
      let certificate = try other.issue([], commonName: "nova.unsafe.aurae.io")
      #expect(reason(issuer, certificate) == nil)
      #expect(try await issuer.revoke(certificate.serialHex) == 1)
      #expect(reason(issuer, certificate)?.contains("revoked") == true)
      #expect(reason(try CertificateIssuer(root: root), try other.issue([])) != nil)
      let clients = try String(contentsOfFile: issuer.directory.clientAuthorities, encoding: .utf8)
      #expect(try Certificate.bundle(pem: clients) == [issuer.directory.authority.certificate])
    }
  }

  @Test func furtherAuthoritiesNeedARoot() async throws {
    try await withTemporaryDirectory { root in
      let leaf = try OtherAuthority().issue([])
      let contents: [(String, String?)] = [("none", nil), ("empty", ""), ("leaf", leaf.pem), ("text", "hello")]
      for (name, text) in contents {
        let file = "\(root)/\(name)"
        try text?.write(toFile: file, atomically: false, encoding: .utf8)
        let error = #expect(throws: IdentityError.self) { try FurtherAuthority(file: file) }
        #expect(error?.description.contains(file) == true, "\(String(describing: error))")
      }
    }
  }

  /// Aurae's layout, checked by another implementation: names, purposes, and no other extension.
  @Test func auraeReadsItsNames() async throws {
    try await withTemporaryDirectory { root in
      let issuer = try CertificateIssuer(root: root)
      let key = try PrivateKey.generate(.rsa(bits: 2048))
      let certificate = try await issuer.issue(.client("nova"), for: request(key), form: .aurae)
      #expect(try issuer.holder(der: certificate.der).name == "nova")
      let program = """
        import sys
        from cryptography import x509
        c = x509.load_pem_x509_certificate(sys.stdin.read().encode())
        u = c.extensions.get_extension_for_class(x509.KeyUsage).value
        print(c.subject.rfc4514_string())
        print(u.digital_signature, u.content_commitment, u.key_encipherment, u.data_encipherment, u.key_cert_sign)
        print(sorted(e.oid._name for e in c.extensions))
        print(c.extensions.get_extension_for_class(x509.BasicConstraints).value.ca)
        """
      let expected = """
        CN=nova.unsafe.aurae.io,O=Aurae
        True True True True False
        ['authorityKeyIdentifier', 'basicConstraints', 'keyUsage', 'subjectAltName', 'subjectKeyIdentifier']
        False

        """
      #expect(try PythonPeer.run(program, input: certificate.pem) == expected)
      for identity in [WorkloadIdentity.node("a"), .client(String(repeating: "a", count: 49))] {
        await #expect(throws: IdentityError.self) { try await issuer.issue(identity, for: request(key), form: .aurae) }
      }
      let server = try Certificate(pem: String(contentsOfFile: issuer.directory.aurae.certificate, encoding: .utf8))
      #expect(server.altNames.contains(.dns("server.unsafe.aurae.io")) && server.altNames.contains(.dns("localhost")))
    }
  }

  @Test func theListIsReadAsItIsWritten() async throws {
    var list = IssuedCertificates()
    let now = UnixTime.now()
    let certificate = try OtherAuthority().issue([], to: day * 2)
    let retention = ExpiredRetention { _ in .seconds(31 * 86_400) }
    try list.add(certificate, holder: "ada", now: now, retention: retention)
    let counts = [try list.revoke("0x01", now: now), try list.revoke("0x0001", now: now)]
    #expect(counts == [1, 0])
    #expect(list.revocation(of: "01") == now)
    #expect(try IssuedCertificates(list.json) == list)
    // Expired ones are forgotten after a month, those of others never.
    let later = now.adding(day * 33)
    try list.add(OtherAuthority(now: later).issue([], now: later), holder: "eve", now: later, retention: retention)
    #expect(list.valid(at: now).map(\.holder) == ["eve"] && list.revocation(of: "01") == now)
    for (text, serial) in [
      ("ada", nil), ("abcdef", nil), ("0xAda", "0ada"), ("7F:00:11:22:33:44:55:66", "7f00112233445566"),
      ("0x00", "00"), ("0x", nil), ("0xg1", nil), (String(repeating: "a", count: 65), nil),
      ("0000000000000001", "01"),
    ] as [(String, String?)] { #expect(IssuedCertificates.serial(text) == serial, "\(text)") }
    for text in ["", "{}", #"{"format": 2}"#, #"{"format": 1, "certificates": [{}]}"#] {
      try await withTemporaryDirectory { root in
        _ = try PKIDirectory.ensure(root: root)
        try text.write(toFile: "\(root)/pki/issued.json", atomically: false, encoding: .utf8)
        let error = #expect(throws: IdentityError.self) { try CertificateIssuer(root: root) }
        #expect(error?.description.contains("issued.json") == true, "\(text)")
      }
    }
  }
}
