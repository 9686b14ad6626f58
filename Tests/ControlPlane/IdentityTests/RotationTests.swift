import Crypto
import Foundation
import PythonPeer
import Testing

@testable import Identity

private let day = Duration.seconds(86_400)

@Suite struct RotationTests {
  private func certificate(_ path: String) throws -> Certificate {
    try Certificate(pem: String(contentsOfFile: path, encoding: .utf8))
  }

  /// With short lifetimes and a clock that is moved: whatever the time is, the certificates are valid.
  @Test func certificatesAreRenewedInTime() async throws {
    try await withTemporaryDirectory { root in
      let clock = MovedClock()
      let lifetimes = CertificateAuthority.Lifetimes(
        authority: .seconds(1000), leaf: .seconds(90), requestedMax: .seconds(90), clockSkew: .zero)
      let issuer = try CertificateIssuer(root: root, lifetimes: lifetimes, clock: { clock.now })
      #expect(try await issuer.renew() == [])
      var renewals = 0
      for _ in 0..<60 {
        let due = issuer.directory.renewalDue
        #expect(due > clock.now)
        // One second earlier nothing happens.
        clock.advance(by: .seconds(due.seconds - clock.now.seconds - 1))
        #expect(try await issuer.renew() == [])
        clock.advance(by: .seconds(1))
        if try await !issuer.renew().isEmpty { renewals += 1 }
        let server = try certificate(issuer.directory.server.certificate)
        try TrustAnchors(issuer.directory.trusted).verify(server, for: .serverAuth, at: clock.now)
      }
      #expect(renewals > 40)
    }
  }

  @Test func aNewAuthorityKeyLocksNobodyOut() async throws {
    try await withTemporaryDirectory { root in
      let clock = MovedClock()
      let issuer = try CertificateIssuer(root: root, clock: { clock.now })
      let key = try PrivateKey.generate(.p256)
      let old = issuer.directory.authority.certificate
      let client = try await issuer.issue(.client("ada"), for: request(key), lifetime: day * 300)
      #expect(try await issuer.renew(.authority) == ["server", "client", "aurae"])
      let new = issuer.directory.authority.certificate
      #expect(new.publicKey != old.publicKey)
      #expect(try issuer.holder(der: client.der).name == "ada")
      let second = try await issuer.issue(.client("eve"), for: request(key), lifetime: day * 300)
      #expect(throws: CryptoError.self) { try TrustAnchors([old]).verify(second, for: .clientAuth) }
      #expect(try issuer.holder(der: second.der).name == "eve")
      // Another one, and a restart.
      _ = try await issuer.renew(.authority)
      let next = try CertificateIssuer(root: root, clock: { clock.now })
      #expect(try next.renewedNothing)
      for certificate in [client, second] { _ = try next.holder(der: certificate.der) }

      // Clients that know only the first authority accept the server: openssl, and a TLS client.
      let files = [("old", old), ("new", next.directory.authority.certificate)]
      for (name, certificate) in files {
        try certificate.pem.write(toFile: "\(root)/\(name).pem", atomically: false, encoding: .utf8)
      }
      let program = """
        import ssl, subprocess, sys
        root = sys.argv[1]
        for name in ("old", "new"):
          trust, chain = f"{root}/{name}.pem", root + "/pki/server.pem"
          r = subprocess.run(["openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-CAfile", trust, "-untrusted",
            chain, chain], capture_output=True, text=True)
          assert r.returncode == 0, (name, r.stdout, r.stderr)
          s = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
          s.load_cert_chain(chain, root + "/pki/server.key")
          c = ssl.create_default_context(cafile=trust)
          a, b = ssl.MemoryBIO(), ssl.MemoryBIO()
          client, server = c.wrap_bio(a, b, server_hostname="localhost"), s.wrap_bio(b, a, server_side=True)
          done = [False, False]
          for _ in range(20):
            for i, side in enumerate((client, server)):
              if not done[i]:
                try: side.do_handshake(); done[i] = True
                except ssl.SSLWantReadError: pass
          assert all(done), name
        print("ok")
        """
      #expect(try PythonPeer.run(program, [root]) == "ok\n")

      // Once everything that it issued has expired, the first authority is not trusted any more.
      #expect(next.directory.trusted.count == 3)
      clock.advance(by: day * 366)
      _ = try await next.renew()
      #expect(next.directory.trusted == [next.directory.authority.certificate])
    }
  }

  @Test func anAuthorityCanBeRevoked() async throws {
    try await withTemporaryDirectory { root in
      let issuer = try CertificateIssuer(root: root)
      let client = try await issuer.issue(.client("ada"), for: request(PrivateKey.generate(.p256)))
      let old = issuer.directory.authority.certificate.serialHex
      _ = try await issuer.renew(.authority)
      _ = try issuer.holder(der: client.der)
      #expect(try await issuer.revoke(old) == 1)
      #expect(throws: IdentityError.self) { try issuer.holder(der: client.der) }
    }
  }

  /// The daemon may be stopped between any two writes.
  @Test func aReplacementThatWasInterruptedIsCompleted() async throws {
    try await withTemporaryDirectory { root in
      let pki = "\(root)/pki"
      let first = try PKIDirectory.ensure(root: root)
      let before = try String(contentsOfFile: pki + "/ca.pem", encoding: .utf8)
      let keyBefore = try Data(contentsOf: URL(fileURLWithPath: pki + "/ca.key"))
      let second = try PKIDirectory.ensure(root: root, rotation: .authority)
      let earlier = try String(contentsOfFile: pki + "/ca-earlier.pem", encoding: .utf8)
      // After the key, before the certificate.
      try before.write(toFile: pki + "/ca.pem", atomically: true, encoding: .utf8)
      let completed = try PKIDirectory.ensure(root: root)
      #expect(completed.authority.certificate == second.authority.certificate && completed.renewed == [])
      #expect(completed.trusted == [second.authority.certificate, first.authority.certificate])
      // Before the key: the old authority stays.
      try before.write(toFile: pki + "/ca.pem", atomically: true, encoding: .utf8)
      try keyBefore.write(to: URL(fileURLWithPath: pki + "/ca.key"))
      chmod(pki + "/ca.key", 0o600)
      try earlier.write(toFile: pki + "/ca-earlier.pem", atomically: true, encoding: .utf8)
      let undone = try PKIDirectory.ensure(root: root)
      #expect(undone.trusted == [first.authority.certificate])
    }
  }

  /// An authority that was made without a daemon.
  @Test func aDaemonTakesOverAnAuthority() async throws {
    try await withTemporaryDirectory { root in
      try FileManager.default.createDirectory(atPath: "\(root)/pki", withIntermediateDirectories: false)
      let made = try CertificateAuthority.create(in: "\(root)/pki", trustDomain: "example.org")
      #expect(throws: IdentityError.self) { try CertificateAuthority.create(in: "\(root)/pki") }
      let issuer = try CertificateIssuer(root: root, names: PKIDirectory.Names(trustDomain: "example.org"))
      #expect(issuer.directory.authority.certificate == made.certificate)
      #expect(throws: IdentityError.self) { try CertificateIssuer(root: root) }
    }
  }
}

extension CertificateIssuer {
  fileprivate var renewedNothing: Bool { get throws { directory.renewed.isEmpty } }
}
