import Crypto
import Glibc
import JSON
import Net
import System
import Testing

@testable import ClusterService

@Suite struct ManagedEtcdTests {
  private let record = EtcdRecord(
    name: "c2", address: "[fd00::2]:7445", listen: .anyIPv4(port: 7445), phase: .joining,
    initialMembers: ["c1": "https://c1.example:7445"], hasLostPlanes: true)

  private func makeState() throws -> String {
    let state = "/tmp/aether-rotation-\(getpid())-\(UInt32.random(in: 0 ... .max))"
    try Files.makeDirectories(state, mode: 0o700)
    return state
  }

  @Test func aRecordIsReadAsItWasWritten() {
    #expect(EtcdRecord(record.json) == record)
  }

  @Test(arguments: [("phase", "leading"), ("address", "c2"), ("listen", "0.0.0.0:65535"), ("listen", "unix:/a")])
  func aDamagedRecordIsRefused(field: String, value: String) {
    #expect(EtcdRecord(record.json.with([field: .string(value)])) == nil)
  }

  @Test func aTokenSaysWhetherItsHostRunsEtcd() throws {
    let token = JoinToken(addresses: ["c1:7444"], authority: "00", isForControlPlane: true, runsEtcd: true)
    #expect(try JoinToken(parsing: token.text).runsEtcd)
  }

  @Test func theNewAuthorityIsTrustedBeforeItIssues() async throws {
    let state = try makeState()
    defer { try? Files.removeTree(state) }
    let rotation = AuthorityRotation(state: state)
    let old = try await LinkAuthority(in: state).certificate

    try rotation.begin()
    let trusting = try await LinkAuthority(in: state)
    let new = try #require(trusting.trusted.last)
    #expect(new.publicKey != old.publicKey)
    #expect(rotation.step == .trusting && trusting.certificate == old && trusting.trusted == [old, new])

    try rotation.advance()
    let issuing = try await LinkAuthority(in: state)
    #expect(rotation.step == .issuing && issuing.certificate == new && issuing.trusted == [new, old])

    try rotation.advance()
    let finished = try await LinkAuthority(in: state)
    #expect(rotation.step == nil && finished.trusted == [new])
  }
}
