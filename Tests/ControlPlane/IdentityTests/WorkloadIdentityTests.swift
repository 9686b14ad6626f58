import Crypto
import Testing

@testable import Identity

@Suite struct WorkloadIdentityTests {
  private let web = WorkloadName(owner: "ada", kind: "Pod", name: "shop/web")
  private let now = UnixTime.now()

  @Test func everyOwnerGetsAnotherID() throws {
    let owners = ["ada", "Ada", "ada/pod", "ada_2fpod", "ada@example.com", ".", "..", "_2e", "é", "*"]
    var paths: Set<String> = []
    for owner in owners {
      let workload = WorkloadName(owner: owner, kind: "pod", name: "web")
      let id = try workload.spiffeID(in: "example.org")
      #expect(WorkloadName(id) == workload)
      paths.insert(id.path)
    }
    #expect(paths.count == owners.count)
    #expect(try web.spiffeID(in: "example.org").description == "spiffe://example.org/workload/ada/pod/shop/web")
  }

  @Test(arguments: [
    "/client/ada", "/workload/ada/pod", "/workload/_61da/pod/web", "/workload/a_4/pod/web", "/workload/a_ff/pod/web",
    "/workload/ada/Pod/web",
  ])
  func otherSpellingsAreNotWorkloads(path: String) throws {
    #expect(WorkloadName(try SPIFFEID(path: path)) == nil)
  }

  /// Without DNS names, some clients compare the host name with the common name.
  @Test func aWorkloadCannotPoseAsAHost() throws {
    let authority = try CertificateAuthority.make()
    let workload = WorkloadName(owner: "ada", kind: "cell", name: "localhost")
    let key = try PrivateKey.generate(.p256)
    let leaf = try authority.issue(to: workload, for: key.publicKey, lifetime: .seconds(60), through: nil)[0]
    #expect(leaf.subject.commonName == "Aether workload")
    let host = "localhost.cell.ada.aether.local.spiffe.internal"
    #expect(leaf.altNames == [.uri("spiffe://aether.local/workload/ada/cell/localhost"), .dns(host)])
  }

  @Test(arguments: [("Ada", "web"), ("pod.ada", "web"), ("ada@example", "web"), ("*", "web"), ("ada", "shop/web")])
  func onlyPlainNamesGetAHostName(owner: String, name: String) {
    #expect(WorkloadName(owner: owner, kind: "pod", name: name).hostName(in: "aether.local") == nil)
  }

  @Test func anUpstreamChainEndsWithItsRoot() throws {
    let authority = try CertificateAuthority.make()
    let root = try CertificateAuthority.make()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "downstream"), role: .authority(pathLength: 0), notBefore: UnixTime(0),
      notAfter: root.certificate.notAfter.adding(.seconds(600)))
    let intermediate = try template.issued(for: authority.certificate.publicKey, by: root.certificate, key: root.key)
    let upstream = try UpstreamChain(pem: intermediate.pem + root.certificate.pem)
    #expect(intermediate.notAfter > root.certificate.notAfter)
    #expect(upstream.notAfter == root.certificate.notAfter)
  }

  @Test func aTokenNeedsItsAuthorityAndExpires() throws {
    let authority = try CertificateAuthority.make()
    let bundle = TrustBundle(trustDomain: authority.trustDomain, authorities: [authority.certificate], upstream: nil)
    let token = try authority.issueToken(to: web, audience: ["db"], lifetime: .seconds(60), now: now)
    #expect(bundle.isClaimed(by: token))
    #expect(try bundle.verify(token: token, audience: "db", now: now.adding(.seconds(59))).workload == web)
    let expiry = now.adding(.seconds(60))
    #expect(throws: IdentityError.expired(at: expiry, now: expiry)) {
      try bundle.verify(token: token, audience: "db", now: expiry)
    }
    let foreign = try CertificateAuthority.make().issueToken(to: web, audience: ["db"], lifetime: .seconds(60))
    #expect(throws: IdentityError.badSignature) { try bundle.verify(token: foreign, audience: "db") }
  }

  @Test func certificatesEndWithTheUpstreamChainAndThenDoWithout() throws {
    let authority = try CertificateAuthority.make()
    let root = try CertificateAuthority.make()
    let end = now.adding(.seconds(600))
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "downstream"), role: .authority(pathLength: 0), notBefore: UnixTime(0),
      notAfter: end)
    let intermediate = try template.issued(for: authority.certificate.publicKey, by: root.certificate, key: root.key)
    let upstream = try UpstreamChain(pem: intermediate.pem + root.certificate.pem)
    try upstream.check(for: authority, now: now)
    let key = try PrivateKey.generate(.p256).publicKey

    let chain = try authority.issue(to: web, for: key, lifetime: .seconds(3600), through: upstream, now: now)
    #expect(chain[0].notAfter == end)
    #expect(try Certificate.sequence(der: chain.flatMap(\.der)) == [chain[0], intermediate])
    try root.anchors.verify(chain[0], intermediates: [intermediate], for: .clientAuth, at: now)

    let later = try authority.issue(to: web, for: key, lifetime: .seconds(3600), through: upstream, now: end)
    #expect(later.count == 1)
    try authority.anchors.verify(later[0], for: .clientAuth, at: end)
    #expect(throws: IdentityError.self) { try upstream.check(for: authority, now: end) }
  }
}
