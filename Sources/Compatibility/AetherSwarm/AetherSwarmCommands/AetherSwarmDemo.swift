import Arguments
import AutomataSchema
import Client
import Governance
import JSON
import Model
import Replication
import SwarmCommands
import SwarmFormats
import SwarmSchema

/// One initiative from proposal to execution, in a swarm of its own whose keys are only in memory.
struct Demo {
  static let command = Command(
    "demo", "Create a swarm, take an initiative from proposal to execution, and delete the swarm",
    discussion: """
      The quick demo only holds a vote. The full demo adds a validator and a task that starts an
      automaton.
      """,
    options: [
      .value("demo-type", "d", "TYPE", "quick or full", default: "quick", completion: .words(["quick", "full"]))
    ]
  ) { arguments in
    let type = arguments.value("demo-type") ?? ""
    guard ["quick", "full"].contains(type) else {
      let reason = type == "cortensor-integration" ? ", but Aether does not use Cortensor" : ""
      throw UsageError("--demo-type is \"\(type)\"\(reason); accepted: quick, full", path: arguments.path)
    }
    let name = "demo-" + String(UInt64.random(in: 1 << 40..<1 << 41), radix: 36)
    let demo = Demo(swarm: try SwarmClient(arguments, name: name), isFull: type == "full")
    do { try await demo.run(arguments) } catch {
      try? await demo.cleanUp()
      throw error
    }
    try await demo.cleanUp()
    return 0
  }

  private static let automaton = """
    version: 0.0.1
    config: {name: demo}
    automata:
      initial_state: funded
      states: {funded: {}}
      transitions: {}
    """

  let swarm: SwarmClient
  let isFull: Bool

  private func run(_ arguments: ParsedArguments) async throws {
    let template = try SwarmTemplate(SwarmTemplate.Preset.basic.json, name: swarm.name)
    let voters = try template.voters.map { (json: $0, key: try SigningKey()) }
    let validators = isFull ? [(json: ["name": "reviewer"] as JSON, key: try SigningKey())] : []
    let spec: JSON = [
      "voting": template.voting, "voters": .array(voters.map { $0.with(["key": .string($1.key.hex)]) }),
      "validators": .array(validators.map { $0.with(["key": .string($1.key.hex)]) }),
    ]
    let resource = try Founding.completed(template.swarm.with(["spec": spec]), arguments)
    try await Founding.found(resource, with: [resource], arguments)

    let work: JSON = [
      "kind": .string(V1.Automaton.kind), "metadata": ["name": .string(swarm.name)],
      "spec": ["source": .string(Self.automaton)],
    ]
    let proposal = JSON.fields([
      "title": isFull ? "Start an automaton" : "Try out a vote",
      "tasks": isFull ? [["name": "start", "apply": [work], "timeout": "15s"]] : .none,
    ])
    var initiative = try await Deciding.submit(proposal, to: swarm, arguments)
    let (path, subject) = ("initiatives/\(V1.Initiative(initiative).id)", Reports.digest(initiative))
    try Output.write(Reports.line(initiative))
    for (role, people) in [(Ballot.Role.validator, validators), (.voter, voters)] {
      for (person, key) in people {
        let ballot = try Ballot(role, person["name"].text, .approve, on: subject, number: 1, key: key.privateKey)
        initiative = try await swarm.call("POST", path + "/ballots", ballot.json)
        try Output.write("\(role) \(ballot.name) approves; " + Reports.line(initiative))
      }
    }
    try await Waiting.poll(.now + .seconds(60)) {
      initiative = try await swarm.call("GET", path)
      let phase = try Initiative(initiative).phase
      return (!phase.isOpen, "the initiative is \(phase)")
    }
    for task in V1.Initiative(initiative).tasks {
      try Output.write("task \(task.name) on \(task.members.last ?? ""): \(task.message)\n")
    }
    guard V1.Initiative(initiative).phase == "executed" else {
      throw APIError(.failedPrecondition, String(Reports.line(initiative).dropLast()))
    }
    if isFull { try Output.write(Reports.line(initiative)) }
  }

  private func cleanUp() async throws {
    for (plural, singular) in [("swarms", "swarm"), ("automata", "automaton")].prefix(isFull ? 2 : 1) {
      do {
        _ = try await swarm.client.call("DELETE", "/v1/\(plural)/\(swarm.name)")
        try Output.write("\(singular) \(swarm.name) deleted\n")
      } catch let error as APIError where error.code == .notFound {}
    }
  }
}
