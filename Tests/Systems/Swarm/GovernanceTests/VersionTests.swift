import Consensus
import JSON
import Model
import Replication
import Testing

@testable import Governance

@Suite struct VersionTests {
  private static let newProposals: [JSON] = [
    ["agents": [["name": "a", "roles": ["scout"]]]], ["rules": ["voting": ["selfApproval": true]]],
    ["voters": [["name": "v0", "account": "ada"]]],
    ["onFailure": [["name": "t", "delete": [["kind": "Cell", "name": "c"]], "needs": [:]]]],
    ["tasks": [["name": "t", "delete": [["kind": "Volume", "name": "v", "purge": true]]]]],
  ]

  @Test func versionOneRefusesWhatItsReleaseRefused() throws {
    var bench = try Bench()
    try bench.perform(.propose, ["proposal": "{\"title\":\"t\"}", "difference": "+ cell c"])
    try bench.perform(.ballot, bench.ballot(0, .approve, on: bench.state.initiative(1)))
    let before = bench.state.json
    #expect(try bench.state.initiative(1).json["difference"] == nil && before["format"] == 1 && before["agents"] == nil)
    for fields in Self.newProposals {
      let error = #expect(throws: APIError.self) { try bench.approve(fields) }
      #expect(error?.message.hasSuffix("aether swarm upgrade") == true)
    }
    for operation in [Governance.Operation.withdraw, .supersede, .override, .load, .announce, .upgrade] {
      #expect(throws: APIError.self) { try bench.perform(operation, ["initiative": 1, "version": 2]) }
    }
    #expect(bench.state.json.bytes() == before.bytes())
  }

  @Test func anUpgradeNeedsEveryMembersSignature() throws {
    var bench = try Bench()
    let keys = try Bench.members.map(Bench.key)
    for index in keys.indices { bench.state.charter.seats[index].key = keys[index].key }
    func announce(_ index: Int, key: Int) throws {
      let fields = try bench.state.consent(signedWith: keys[key].privateKey)
      _ = try? bench.perform(.announce, fields, by: Bench.members[index])
    }
    for index in 0..<4 { try announce(index, key: min(index, 2)) }
    let most = bench.state.upgradeFields
    #expect(throws: APIError.self) { try bench.perform(.upgrade, most) }
    try announce(3, key: 3)
    let all = bench.state.upgradeFields
    #expect(throws: APIError.self) { try bench.perform(.upgrade, all.with(["version": 3])) }
    try bench.perform(.upgrade, all)
    for fields in Self.newProposals { try bench.approve(fields) }
    #expect(try SwarmState(snapshot: bench.state.json.bytes(), in: Bench.cluster).version == 2)
  }
}
