import JSON
import Testing

@testable import Model

@Suite struct QuotaTests {
  private func quotas(_ text: String) throws -> Quotas { try Quotas(JSON.parse(text), path: "quotas") }

  @Test(arguments: [#"{"cost": null}"#, #"{"tokens": null}"#, #"{"users": {"ada": {"cost": null}}}"#])
  func aLimitOfSpendingNeedsAValue(text: String) throws {
    let json = try JSON.parse(text)
    #expect(throws: APIError.self) { try Quotas.requireValues(in: json, path: "quotas") }
  }

  @Test func whatIsNotNamedStays() throws {
    let defaults = Quotas()
    #expect(try quotas("{}") == defaults)
    let read = try quotas(#"{"memory":"8Gi","cpu":"1500m","storage":"unlimited","users":{"zoé":{"memory":"16Gi"}}}"#)
    #expect(read.everyone[.memory] == 8 << 30)
    #expect(read.everyone[.cpu] == 1500)
    #expect(read.everyone[.storage] == .max)
    #expect(read.everyone[.resources] == defaults.everyone[.resources])
    #expect(read.limits(of: "zo\u{e9}")[.memory] == 16 << 30)
    #expect(read.limits(of: "zo\u{e9}")[.cpu] == 1500)
    // A canonically equivalent name is another user.
    #expect(read.limits(of: "zoe\u{301}") == read.everyone)
  }

  @Test(arguments: [
    (#"{"memory":0}"#, "quotas.memory"), (#"{"resources":"many"}"#, "quotas.resources"),
    (#"{"resources":1.5}"#, "quotas.resources"), (#"{"cpu":"-1"}"#, "quotas.cpu"), (#"{"disks":1}"#, "quotas.disks"),
    (#"{"users":[]}"#, "quotas.users"), (#"{"users":{"ada":{"memory":"1Q"}}}"#, "quotas.users.ada.memory"),
    (#"{"users":{"ada":{"users":{}}}}"#, "quotas.users.ada.users"), (#"{"disk":"much"}"#, "quotas.disk"),
  ])
  func namesTheFaultyField(_ text: String, _ field: String) throws {
    do {
      _ = try quotas(text)
      Issue.record("accepted")
    } catch let error as APIError { #expect(error.field == field) }
  }

  @Test func refusalsSayWhatToChange() {
    let error = APIError.quotaExceeded(.memory, owner: "ada", amount: 3 << 29, limit: 1 << 30)
    #expect(error.code == .forbidden)
    #expect(error.message.contains("memory of ada would be 1536Mi, and the quota is 1Gi"))
    #expect(error.message.contains("quotas.memory") && error.message.contains("quotas.users.ada.memory"))
    #expect(APIError.quotaExceeded(.requests, owner: "ada", amount: 2, limit: 1).code == .rateLimited)
    #expect(Quota.cpu.text(1500) == "1500m" && Quota.cpu.text(2000) == "2" && Quota.storage.text(1000) == "1000")
    #expect(Quota.storage.text(0) == "0" && Quota.resources.text(5) == "5")
  }

  @Test func spellingsAreDifferentNames() {
    let (one, other) = ("zo\u{e9}", "zoe\u{301}")
    #expect(one == other)
    #expect(!one.isExactly(other) && one.isExactly(one))
    #expect(Set([ExactString(one), ExactString(other)]).count == 2)
    #expect(ExactString(one) != ExactString(other))
    #expect((ExactString(one) < ExactString(other)) != (ExactString(other) < ExactString(one)))
    let keys = [one, other].map { ResourceKey(owner: $0, kind: "Cell", name: "web") }
    #expect(Set(keys).count == 2 && (keys[0] < keys[1]) != (keys[1] < keys[0]))
  }
}
