import Consensus
import Crypto
import Glibc
import JSON
import Model
import Replication
import Testing

@testable import Governance

/// SplitMix64; `AETHER_SEED` repeats a run.
struct Seeded: RandomNumberGenerator {
  private var state = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)

  init() { print("AETHER_SEED=\(state)") }

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var value = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
    value = (value ^ value >> 27) &* 0x94D0_49BB_1331_11EB
    return value ^ value >> 31
  }
}

/// A state with four members and three voters, and a clock that the test moves.
struct Bench {
  static let cluster = Verifier().cluster(ID(1, 2))

  let keys = try! (0..<3).map { try SigningKey(PrivateKey(ed25519Seed: Secret(repeatElement($0, count: 32)))) }
  var state: SwarmState
  var time: UInt64 = 1_800_000_000_000

  init(_ rules: JSON = [:], version: Int = 1) throws {
    let members: [JSON] = (1...4).map { number in
      let id = ID(UInt64(number), 0)
      return [
        "name": .string("m\(number)"), "id": .string(id.hex), "key": .string(Key(Hash(id, id)).hex), "capacity": 1,
      ]
    }
    let voters: [JSON] = keys.enumerated().map { ["name": .string("v\($0)"), "key": .string($1.key.hex)] }
    state = SwarmState(
      try Charter(rules.with(["members": .array(members), "voters": .array(voters)])), in: Self.cluster,
      version: version)
    pass(0)
  }

  /// - Parameter keepsEpoch: otherwise the members that the state wants are those of the epoch.
  mutating func pass(_ milliseconds: UInt64, keepsEpoch: Bool = false) {
    time += milliseconds
    let members = keepsEpoch ? state.epochMembers : state.charter.members
    state.begin(seq: state.height + 1, time: time, configuration: Configuration(epoch: 0, members: members))
  }

  @discardableResult
  mutating func perform(_ operation: Governance.Operation, _ fields: JSON, by member: String = "m1") throws -> JSON {
    try state.perform(operation.payload(fields), by: member)
  }

  func ballot(_ voter: Int, _ choice: Choice, on initiative: Initiative, number: UInt64 = 1) throws -> JSON {
    let subject = Ballot.subject(swarm: state.swarm, initiative: initiative.id, proposal: initiative.proposal.text)
    let ballot = try Ballot(.voter, "v\(voter)", choice, on: subject, number: number, key: keys[voter].privateKey)
    return ["initiative": .count(initiative.id), "ballot": ballot.json]
  }

  @discardableResult
  mutating func approve(_ fields: JSON) throws -> UInt64 {
    let id = UInt64(try perform(.propose, ["proposal": .string(fields.with(["title": "t"]).text())])["id"].whole)
    for voter in 0..<3 where try state.initiative(id).phase == .voting {
      try perform(.ballot, ballot(voter, .approve, on: state.initiative(id)))
    }
    return id
  }
}

@Suite struct StateTests {
  private static let task: JSON = [
    "name": "t", "apply": [["kind": "Cell", "metadata": ["name": "web"]]], "timeout": "1m",
  ]

  @Test func aSilentMemberLosesItsLease() throws {
    var bench = try Bench()
    let id = try bench.approve(["tasks": [Self.task]])
    var task: SwarmTask { try! bench.state.initiative(id).tasks[0] }
    let (first, lease) = (task.holders[0], ["initiative": .count(id), "task": 0, "attempt": 1] as JSON)
    // Renewals end at the task's timeout and one more lease.
    for _ in 0..<4 {
      bench.pass(20_000)
      try bench.perform(.renew, lease, by: first)
    }
    bench.pass(10_000)
    bench.pass(1000)
    let second = task.holders[1]
    #expect(second != first)
    for (member, attempt) in [(first, 1), (first, 2), (second, 1)] {
      #expect(throws: APIError.self) {
        try bench.perform(.report, lease.with(["succeeded": true, "attempt": .count(attempt)]), by: member)
      }
    }
    try bench.perform(.report, lease.with(["succeeded": true, "attempt": 2]), by: second)
    #expect(try bench.state.initiative(id).phase == .executed)
    // Later changes of the resource go to the node that has it.
    for number in 0..<5 {
      let later = try bench.approve(["tasks": [Self.task], "amount": .count(number)])
      try bench.perform(.report, ["initiative": .count(later), "task": 0, "attempt": 1, "succeeded": true], by: second)
    }
  }

  @Test func changesOfMembersTakeTurnsAndInvitationsExpire() throws {
    var bench = try Bench()
    let ids = try ["m1", "m2"].map {
      try bench.approve(["member": ["name": .string($0), "action": "change", "stake": 1200]])
    }
    var phases: [Initiative.Phase] { ids.map { try! bench.state.initiative($0).phase } }
    bench.pass(1, keepsEpoch: true)
    #expect(phases == [.executing, .approved])
    bench.pass(1)
    #expect(phases == [.executed, .executing])
    bench.pass(1)
    let invitation = bench.keys[0].key
    let added = try bench.approve([
      "member": ["name": "m5", "action": "add", "address": "a:1", "invitation": .string(invitation.hex)]
    ])
    let client = Bench.cluster.client(with: invitation)
    #expect(
      bench.state.execute(Governance.Operation.certify.payload(["initiative": 1]), by: client).code == .unauthorized)
    bench.pass(24 * 3_600_000)
    bench.state.accept(bench.keys[1].key, from: client)
    #expect(try bench.state.initiative(added).phase == .failed && bench.state.charter.seats.count == 4)
  }

  @Test func ballotsGoWithTheirKeys() throws {
    var bench = try Bench(["voting": ["threshold": "2/3"]])
    try bench.perform(.propose, ["proposal": "{\"title\":\"stolen\"}"])
    try bench.perform(.ballot, bench.ballot(2, .approve, on: bench.state.initiative(1)))
    try bench.approve(["voters": [["name": "v2", "key": .string(try SigningKey().key.hex)]]])
    try bench.perform(.ballot, bench.ballot(0, .approve, on: bench.state.initiative(1)))
    #expect(throws: APIError.self) {
      try bench.perform(.ballot, bench.ballot(2, .approve, on: bench.state.initiative(1), number: 2))
    }
    #expect(try bench.state.initiative(1).votes.map(\.name) == ["v0"])
  }

  @Test func aVoterWhoLeavesLowersNoThreshold() throws {
    var bench = try Bench(["voting": ["threshold": "1/2"]], version: 2)
    try bench.perform(.propose, ["proposal": "{\"title\":\"contested\"}"])
    try bench.perform(.ballot, bench.ballot(0, .approve, on: bench.state.initiative(1)))
    try bench.approve(["voters": [["name": "v2", "stake": 0]]])
    #expect(try bench.state.initiative(1).phase == .voting)
    #expect(try bench.state.awaited(for: bench.state.initiative(1)) == ["v1"])
    #expect(throws: APIError.self) {
      try bench.perform(.ballot, bench.ballot(2, .approve, on: bench.state.initiative(1)))
    }
    try bench.perform(.ballot, bench.ballot(1, .approve, on: bench.state.initiative(1)))
    #expect(try bench.state.initiative(1).phase == .executed)
  }

  @Test func votersCanRemoveALostValidator() throws {
    var bench = try Bench(["validators": [["name": "lost", "automaton": "a"]]])
    let removal: JSON = ["title": "t", "validators": [["name": "lost"]]]
    try bench.perform(.propose, ["proposal": .string(removal.with(["amount": 5]).text())])
    #expect(try bench.state.initiative(1).phase == .validating)
    try bench.approve(removal)
    bench.pass(1)
    #expect(try bench.state.initiative(1).phase == .voting)
  }

  @Test func evidenceBurnsStake() throws {
    var bench = try Bench()
    let signed = Signed(Statement(.prepare, cluster: Bench.cluster.id, epoch: 0), .zero)
    bench.state.convict(ID(2, 0), by: .equivocation(signed, signed))
    #expect(bench.state.charter.members.map(\.weight) == [1000, 500, 1000, 1000])
    #expect(bench.state.convictions.map { $0["member"] } == ["m2"] && bench.state.totals["burned"] == 500)
  }

  @Test func theStateIsBounded() throws {
    var bench = try Bench(["voting": ["period": "1s"]])
    for round in 0..<20 {
      for number in 0..<SwarmState.openPerProposerMax {
        try bench.perform(.propose, ["proposal": .string("{\"title\":\"\(round) \(number)\"}")])
      }
      #expect(throws: APIError.self) { try bench.perform(.propose, ["proposal": "{\"title\":\"more\"}"]) }
      bench.pass(1000)
    }
    #expect(bench.state.closed.count == SwarmState.closedMax)
    #expect(#expect(throws: APIError.self) { try bench.state.initiative(1) }?.code == .compacted)
  }

  /// Whatever a faulty member sends: nothing crashes, a refusal changes nothing, and a member that starts from a snapshot
  /// goes on exactly like one that has executed everything.
  @Test func survivesAnyOperationAndEverySnapshot() throws {
    var random = Seeded()
    var bench = try Bench([
      "voting": ["period": "20s", "threshold": "1/3", "participation": 0], "execution": ["lease": "2s"],
    ])
    let proposals: [JSON] = [
      ["tasks": [Self.task], "onFailure": [["name": "u", "delete": [["kind": "Cell", "name": "web"]]]]],
      ["member": ["name": "m3", "action": "change", "stake": 1100, "capacity": 0]],
      ["member": ["name": "m2", "action": "rotate"]],
      ["member": ["name": "m5", "action": "add", "address": "a:1", "invitation": .string(bench.keys[0].key.hex)]],
      ["rules": ["voting": ["quadratic": true, "threshold": 0.25, "mode": "legacy"]]],
      ["voters": [["name": "v1", "stake": 7]]],
      ["data": ["é": [1.0, 1e300, nil]], "description": "e\u{301}"],
    ]
    let odd: [JSON] = [nil, -1, 0, .integer(.max), .integer(.min), 0.5, "", "m1", "\u{0}", [], [[]], [:], true]
    func damaged(_ json: JSON) -> JSON {
      if var object = json.objectValue, let name = object.names.randomElement(using: &random),
        Int.random(in: 0..<5, using: &random) > 0
      {
        object[name] = damaged(object[name]!)
        return .object(object)
      }
      if let items = json.arrayValue, !items.isEmpty, Bool.random(using: &random) { return .array(items.map(damaged)) }
      if let inner = try? JSON.parse(json.stringValue ?? "") { return .string(damaged(inner).text()) }
      return odd.randomElement(using: &random)!
    }
    var copy = bench
    for step in 0..<600 {
      let initiative = bench.state.open.randomElement(using: &random)
      let lease: JSON = [
        "initiative": .count(initiative?.id ?? 0), "task": 0,
        "attempt": .count(initiative?.tasks.first?.holders.count ?? 0),
      ]
      let vote = try initiative.map {
        try bench.ballot(
          .random(in: 0..<3, using: &random), Choice.allCases.randomElement(using: &random)!, on: $0,
          number: UInt64(step))
      }
      let choices: [(Governance.Operation, JSON)] = [
        (
          .propose,
          ["proposal": .string(proposals.randomElement(using: &random)!.with(["title": .string("\(step)")]).text())]
        ),
        (.ballot, vote ?? [:]), (.ballot, vote ?? [:]),
        (.report, lease.with(["succeeded": .bool(.random(using: &random))])),
        (.renew, lease), (.certify, lease), (.withdraw, lease),
        (.discover, ["items": [["url": .string("u\(step % 7)"), "score": 1.5]]]),
      ]
      var (operation, fields) = choices.randomElement(using: &random)!
      if step % 3 == 0 { fields = damaged(fields) }
      let member = initiative?.tasks.first?.holders.last ?? "m1"
      let before = bench.state.json.bytes()
      let result = try? bench.perform(operation, fields, by: member)
      try #require(result != nil || bench.state.json.bytes() == before)
      try #require((try? copy.perform(operation, fields, by: member))?.bytes() == result?.bytes())
      bench.pass(500)
      copy.pass(500)
      guard step % 20 == 0 else { continue }
      try #require(copy.state.json.bytes() == bench.state.json.bytes())
      copy.state = try SwarmState(snapshot: bench.state.json.bytes(), in: Bench.cluster)
      copy.state.epochMembers = bench.state.epochMembers
    }
    #expect(bench.state.totals["approved", default: 0] > 0)
  }

  @Test func damagedTokensAndSnapshotsAreRefused() throws {
    var (random, bench) = (Seeded(), try Bench())
    try bench.approve(["tasks": [Self.task]])
    let genesis = try Genesis(bench.state.charter, network: "lan")
    let token = try JoinToken(genesis: genesis, seats: [], name: "m5", address: "a:1", key: bench.keys[0].privateKey)
      .text()
    #expect(try JoinToken("\"\(token)\"\r\n").genesis.id == genesis.id)
    var refused = 0
    for _ in 0..<300 {
      var (text, snapshot) = (Array(token.utf8), bench.state.json.bytes())
      text[.random(in: text.indices, using: &random)] ^= 1 << UInt8.random(in: 0..<7, using: &random)
      snapshot[.random(in: snapshot.indices, using: &random)] ^= 1 << UInt8.random(in: 0..<7, using: &random)
      if (try? JoinToken(String(decoding: text, as: UTF8.self))) == nil { refused += 1 }
      if (try? SwarmState(snapshot: snapshot, in: Bench.cluster)) == nil { refused += 1 }
    }
    #expect(refused > 0)
  }
}
