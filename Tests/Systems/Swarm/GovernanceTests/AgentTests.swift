import Consensus
import Crypto
import JSON
import Model
import Replication
import Testing

@testable import Governance

extension Bench {
  static let members = ["m1", "m2", "m3", "m4"]

  static func key(of agent: String) throws -> SigningKey {
    try SigningKey(PrivateKey(ed25519Seed: Secret(Digest.sha256(Array(agent.utf8)))))
  }

  var awake: [SwarmAgent] { state.agents.filter(\.isAwake) }

  /// What the nodes of these members do when there is work: report, and create their agents.
  mutating func attend(_ members: [String] = Bench.members, memory: [String: Int] = [:]) throws {
    for member in members {
      try perform(.load, ["memory": .count((memory[member] ?? 8) << 30), "cpu": 2000], by: member)
    }
    for agent in state.agents where agent.key == nil && members.contains(agent.member) {
      try perform(
        .enrol, ["agent": .string(agent.name), "key": .string(Self.key(of: agent.name).key.hex)], by: agent.member)
    }
  }

  mutating func finishTasks(on members: [String] = Bench.members) throws {
    for initiative in state.open {
      for (number, task) in initiative.tasks.enumerated() {
        guard case .leased(let member, _, _) = task.state, members.contains(member) else { continue }
        let lease: JSON = [
          "initiative": .count(initiative.id), "task": .count(number), "attempt": .count(task.holders.count),
        ]
        try perform(.report, lease.with(["succeeded": true]), by: member)
      }
    }
  }

  @discardableResult
  mutating func send(from sender: String, to recipient: String, after cause: AgentMessage? = nil, key: String? = nil)
    throws
    -> JSON
  {
    let message = try AgentMessage(
      "hello", from: #require(state.agent(sender)), to: recipient, in: state.swarm, after: cause,
      key: Self.key(of: key ?? sender).privateKey)
    try perform(.send, message.json)
    return message.json
  }

  static func prompts(_ count: Int) -> JSON {
    ["tasks": .array((0..<count).map { ["name": .string("t\($0)"), "prompt": "work"] })]
  }
}

@Suite struct AgentTests {
  private static let pool: JSON = [
    "name": "w", "roles": ["executor"], "scale": ["min": 1, "max": 3, "tasksPerAgent": 2, "idle": "10s"],
  ]

  @Test func aPoolFollowsItsQueueWithinItsBounds() throws {
    var bench = try Bench(["agents": [Self.pool]], version: 2)
    try bench.attend()
    #expect(bench.awake.map(\.name) == ["w-1"])
    try bench.approve(Bench.prompts(3))
    #expect(bench.awake.count == 2)
    let id = try bench.approve(Bench.prompts(40))
    for _ in 0..<20 {
      #expect(bench.awake.count == 3)
      try bench.attend()
      try bench.finishTasks()
    }
    #expect(try bench.state.initiative(id).phase == .executed)
    bench.pass(10_000)
    #expect(bench.awake.map(\.name) == ["w-1"] && !bench.state.needsLoads)
    try bench.approve(Bench.prompts(6))
    try bench.attend()
    #expect(bench.awake.count == 3 && bench.state.agents.count == 3)
  }

  @Test func theAgentsOfASilentMemberAreReplaced() throws {
    var bench = try Bench(["agents": [Self.pool], "execution": ["lease": "5s"]], version: 2)
    let id = try bench.approve(Bench.prompts(64))
    try bench.attend()
    let lost = bench.awake[0].member
    let others = Bench.members.filter { $0 != lost }
    for _ in 0..<40 {
      bench.pass(1000)
      try bench.attend(others)
      #expect(bench.awake.count <= 3)
      try bench.finishTasks(on: others)
    }
    #expect(try bench.state.initiative(id).phase == .executed)
    #expect(bench.state.agents.count == 4 && bench.awake.allSatisfy { $0.member != lost })
  }

  @Test func aMemberThatCreatesNoAgentIsPassedOver() throws {
    var bench = try Bench(["agents": [Self.pool.with(["scale": ["max": 1]])]], version: 2)
    let id = try bench.approve(Bench.prompts(1))
    for _ in 0..<25 {
      try bench.perform(.load, ["memory": .count(1 << 50), "cpu": 99_000], by: "m1")
      try bench.attend(["m2", "m3", "m4"])
      try bench.finishTasks()
      bench.pass(3000)
    }
    #expect(try bench.state.initiative(id).tasks.map(\.agents) == [["w-2"]])
  }

  @Test func tasksFailWithoutAnExecutor() throws {
    var bench = try Bench(["agents": [["name": "w", "roles": ["executor"]]]], version: 2)
    let id = try bench.approve(["tasks": [["name": "t", "prompt": "work", "timeout": "20s"]]])
    for _ in 0..<10 {
      try bench.attend(["m2", "m3", "m4"])
      bench.pass(3000)
    }
    #expect(try bench.state.initiative(id).message == "task t: no agent of w was available" && !bench.state.needsLoads)
  }

  @Test func onlyNewWorkOfAgentsIsValidated() throws {
    let agent: JSON = ["name": "v", "roles": ["validator"]]
    let cases: [(JSON, Initiative.Phase)] = [
      (agent.with(["instructions": "new"]), .validating), (agent.with(["member": "m2"]), .executed),
      (["name": "v"], .executed),
    ]
    for (entry, phase) in cases {
      var bench = try Bench(["agents": [agent]], version: 2)
      let id = try bench.approve(["agents": [entry]])
      #expect(try bench.state.initiative(id).phase == phase)
    }
  }

  @Test func tasksGoWhereThereIsRoom() throws {
    var bench = try Bench(version: 2)
    func task(_ name: String, needs: JSON = [:]) -> JSON {
      [
        "name": .string(name), "apply": [["kind": "Cell", "metadata": ["name": .string(name)]]], "needs": needs,
        "timeout": "1m",
      ]
    }
    let id = try bench.approve([
      "tasks": [task("a"), task("b", needs: ["memory": "3Gi"]), task("c", needs: ["cpu": 8])]
    ])
    try bench.attend(memory: ["m1": 1, "m2": 4, "m3": 16, "m4": 2])
    #expect(try bench.state.initiative(id).tasks.map(\.holders) == [["m3"], ["m2"], []])
    try bench.finishTasks()
    bench.pass(61_000)
    try bench.attend()
    #expect(try bench.state.initiative(id).message == "task c: no member has the memory and CPU that it needs")

    try bench.approve(["tasks": [task("d")]])
    try bench.finishTasks()
    bench.pass(60_000)
    let later = try bench.approve(["tasks": [task("e")]])
    for member in Bench.members {
      try bench.perform(.load, ["memory": .count(8 << 30), "cpu": member == "m4" ? 3000 : 0], by: member)
    }
    #expect(try bench.state.initiative(later).tasks[0].holders == ["m4"])
  }

  @Test func messagesAreSignedAndBounded() throws {
    var bench = try Bench(
      ["agents": [["name": "a", "roles": ["scout"]], ["name": "b", "roles": ["scout"], "member": "m2"]]], version: 2)
    try bench.attend()
    #expect(#expect(throws: APIError.self) { try bench.send(from: "a", to: "b", key: "b") }?.code == .forbidden)
    let first = try bench.send(from: "a", to: "all")
    #expect(#expect(throws: APIError.self) { try bench.perform(.send, first) }?.code == .conflict)
    #expect(throws: APIError.self) { try bench.perform(.receive, ["agent": "b", "message": 1], by: "m1") }
    for depth in 1..<8 { try bench.send(from: depth % 2 == 0 ? "a" : "b", to: "all", after: bench.state.messages.last) }
    #expect(throws: APIError.self) { try bench.send(from: "a", to: "b", after: bench.state.messages.last) }
    for _ in 4..<SwarmState.unreadPerAgentMax { try bench.send(from: "a", to: "b") }
    #expect(
      #expect(throws: APIError.self) { try bench.send(from: "a", to: "b") }?.message == "b has 32 unread messages")
    for message in bench.state.messages {
      try bench.perform(.receive, ["agent": "b", "message": .count(message.id)], by: "m2")
    }
    for _ in SwarmState.unreadPerAgentMax..<SwarmState.messagesPerHourMax { try bench.send(from: "a", to: "b") }
    #expect(
      #expect(throws: APIError.self) { try bench.send(from: "a", to: "b") }?.message.contains("in an hour") == true)
  }

  /// The key of all zeros is a point of small order, for which a signature of all zeros is often valid.
  @Test func nobodyVotesForAnAgentWithoutAKey() throws {
    var bench = try Bench(["agents": [["name": "a", "roles": ["voter"]]]], version: 2)
    try bench.perform(.propose, ["proposal": "{\"title\":\"t\"}"])
    let subject = Ballot.subject(swarm: bench.state.swarm, initiative: 1, proposal: "{\"title\":\"t\"}")
    for number in 1...UInt64(40) {
      let forged = try Ballot(.voter, "a", .approve, on: subject, number: number, key: nil).json
      let ballot = forged.with(["signature": .string(String(repeating: "0", count: 128))])
      #expect(throws: APIError.self) { try bench.perform(.ballot, ["initiative": 1, "ballot": ballot]) }
    }
    #expect(throws: APIError.self) {
      try bench.perform(.enrol, ["agent": "a", "key": .string(Bench.key(of: "a").key.hex)], by: "m2")
    }
    try bench.attend()
    let ballot = try Ballot(.voter, "a", .approve, on: subject, number: 1, key: Bench.key(of: "a").privateKey)
    try bench.perform(.ballot, ["initiative": 1, "ballot": ballot.json])
    // On another member it gets another key.
    try bench.approve(["agents": [["name": "a", "roles": ["voter"], "member": "m3"]]])
    #expect(try bench.state.initiative(1).votes.isEmpty && bench.state.agent("a")?.key == nil)
  }

  /// Whatever members send, in any order: the bounds hold, and a member that starts from a snapshot stays the same.
  @Test func everySnapshotGoesOnAlike() throws {
    var random = Seeded()
    let scouts: [JSON] = ["a", "b"].map { ["name": $0, "roles": ["scout", "validator", "voter"], "stake": 1] }
    var bench = try Bench(
      ["agents": [Self.pool], "execution": ["lease": "3s"], "voting": ["threshold": "1/2", "selfApproval": false]],
      version: 2)
    for step in 0..<150 {
      var copy = bench
      copy.state = try SwarmState(snapshot: bench.state.json.bytes(), in: Bench.cluster)
      copy.state.epochMembers = bench.state.epochMembers
      let members = Bench.members.filter { _ in Int.random(in: 0..<4, using: &random) > 0 }
      let choice = Int.random(in: 0..<8, using: &random)
      let pause = UInt64.random(in: 0...4000, using: &random)
      func act(_ bench: inout Bench) {
        switch choice {
        case 0: _ = try? bench.approve(Bench.prompts(1 + step % 9))
        case 1: _ = try? bench.approve(["agents": .array(step % 3 == 0 ? [["name": "a"], ["name": "b"]] : scouts)])
        case 2: if let agent = bench.awake.last { _ = try? bench.send(from: agent.name, to: "all") }
        case 3, 4: try? bench.finishTasks(on: members)
        default: try? bench.attend(members, memory: ["m2": step % 3])
        }
        bench.pass(pause)
      }
      act(&bench)
      act(&copy)
      try #require(copy.state.json.bytes() == bench.state.json.bytes())
      try #require(bench.awake.count { $0.group == "w" } <= 3)
    }
  }
}
