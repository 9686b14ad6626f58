import Arguments
import Client
import CommonSchema
import Consensus
import Governance
import JSON
import Model
import SwarmSchema

/// Proposing, validating and voting.
package enum Deciding {
  static let propose = Command(
    "propose", "Propose an initiative",
    discussion: """
      The fields of an initiative are listed in docs/reference/fields/initiative.md. --as and --key are
      used only if the swarm requires a deposit.
      """,
    options: [
      .value("file", "f", "FILE", "The initiative in YAML or JSON, or - for standard input", completion: .files),
      .value("title", nil, "TEXT", "Title of the initiative; enough for a simple yes/no question"), SwarmClient.output,
    ] + Keyring.options, operands: [SwarmClient.operand]
  ) { arguments in
    var manifests = try arguments.value("file").map { try Manifest.load([$0], [], roundsIntegers: false) } ?? []
    guard manifests.count == 1 || manifests.isEmpty && arguments.isGiven("title") else {
      throw UsageError("one initiative is needed: -f FILE with one document, or --title TEXT", path: arguments.path)
    }
    var fields = manifests.first?.json ?? [:]
    if manifests.first?.kind == "Initiative" {
      fields = V1.Manifest(fields).spec ?? [:]
      manifests[0].place = "spec"
    }
    if let title = arguments.value("title") { fields = fields.with(["title": .string(title)]) }
    let swarm = try SwarmClient(arguments)
    do {
      let initiative = try await submit(fields, to: swarm, arguments)
      try Output.write(initiative, arguments, or: Reports.line(initiative))
    } catch let error as APIError {
      throw error.inside("initiative").map { Manifest.located($0, in: manifests) } ?? error
    }
    return 0
  }

  package static func submit(_ fields: JSON, to swarm: SwarmClient, _ arguments: ParsedArguments) async throws -> JSON {
    let state = try await swarm.state()
    let text = fields.text()
    var ballot: Ballot?
    if state.stake.deposit > 0 {
      let (name, key) = try Keyring.choose(among: state.voters.map { ($0.name, $0.key) }, role: "voter", arguments)
      let subject = Ballot.subject(swarm: ID(hex: state.id) ?? .zero, proposal: text)
      let last = state.voters.first { $0.name == name }?.number ?? 0
      ballot = try Ballot(.proposer, name, .approve, on: subject, number: UInt64(clamping: last) + 1, key: key)
    }
    return try await swarm.call("POST", "initiatives", .fields(["initiative": .string(text), "ballot": ballot?.json]))
  }

  private static let ballotOptions: [Option] =
    [
      .value("reason", nil, "TEXT", "Reason for your choice, which is recorded"),
      .value("digest", nil, "HEX", "Fail unless the initiative's digest, from `aether swarm show`, starts with HEX"),
      SwarmClient.output,
    ] + Keyring.options
  private static let ballotOperands = [
    SwarmClient.operand, SwarmClient.initiative,
    Operand("CHOICE", "approve, reject or abstain", completion: .words(Choice.allCases.map(\.rawValue))),
  ]

  static let vote = Command(
    "vote", "Vote on an initiative", discussion: "A vote can be changed until the initiative is decided.",
    options: ballotOptions, operands: ballotOperands
  ) { try await cast(.voter, $0) }

  static let attest = Command(
    "attest", "Attest as a validator whether an initiative should go to a vote",
    options: ballotOptions + [
      .value("feasibility", nil, "N", "Feasibility score, 0 to 100"),
      .value("impact", nil, "N", "Impact score, 0 to 100"),
    ],
    operands: ballotOperands
  ) { try await cast(.validator, $0) }

  static let withdraw = Command(
    "withdraw", "Withdraw your own initiative before it is decided", options: [SwarmClient.output],
    operands: [SwarmClient.operand, SwarmClient.initiative]
  ) { arguments in
    let initiative = try await SwarmClient(arguments).call("DELETE", SwarmClient.path(arguments))
    try Output.write(initiative, arguments, or: Reports.line(initiative))
    return 0
  }

  static let wait = Command(
    "wait", "Wait for an initiative to finish; fail unless it was executed",
    options: [.value("timeout", nil, "TIME", "How long to wait", default: "24h"), SwarmClient.output],
    operands: [SwarmClient.operand, SwarmClient.initiative]
  ) { arguments in
    let swarm = try SwarmClient(arguments)
    var (phase, shown) = (Initiative.Phase.validating, "")
    var initiative = JSON.null
    try await Waiting.poll(try Waiting.deadline(arguments)) {
      initiative = try await swarm.call("GET", SwarmClient.path(arguments))
      phase = try Initiative(initiative).phase
      if exchange(&shown, with: Reports.line(initiative)) != shown, !arguments.isGiven("output") {
        try Output.write(shown)
      }
      return (!phase.isOpen, "the initiative is \(phase)")
    }
    try Output.write(initiative, arguments, or: "")
    return phase == .executed ? 0 : 1
  }

  private static func cast(_ role: Ballot.Role, _ arguments: ParsedArguments) async throws -> Int32 {
    guard let choice = Choice(rawValue: arguments.operand("CHOICE")?.lowercased() ?? "") else {
      throw UsageError("CHOICE is unknown; accepted: approve, reject, abstain", path: arguments.path)
    }
    let details = JSON.fields([
      "reason": arguments.value("reason").map { .string($0) }, "feasibility": try arguments.integer("feasibility"),
      "impact": try arguments.integer("impact"),
    ])
    let (swarm, path) = (try SwarmClient(arguments), SwarmClient.path(arguments))
    let state = try await swarm.state()
    var json = try await swarm.call("GET", path)
    // Automata and apps answer in a moment.
    for _ in 0..<30
    where role == .voter && V1.Initiative(json).phase == "validating"
      && state.validators.contains(where: { $0.key == nil })
    {
      try await Task.sleep(for: .milliseconds(100))
      json = try await swarm.call("GET", path)
    }
    let initiative = try Initiative(json)
    guard initiative.phase == (role == .voter ? .voting : .validating) else {
      throw APIError(
        .failedPrecondition,
        "too \(initiative.phase == .validating ? "early" : "late"): " + Reports.line(json).dropLast())
    }
    let subject = Reports.digest(json)
    guard arguments.value("digest") != "" else {
      throw UsageError("--digest is empty; accepted: the digest from aether swarm show, or its start")
    }
    guard subject.hasPrefix(arguments.value("digest")?.lowercased() ?? "") else {
      throw APIError(.conflict, "the digest of initiative \(initiative.id) is \(subject): it is not what you have read")
    }
    let (names, ballots) =
      role == .voter
      ? (initiative.electorate.map(\.name), initiative.votes) : (initiative.validators, initiative.attestations)
    let everybody: [Keyring.Person] =
      role == .voter
      ? state.voters.filter { $0.agent != true }.map { ($0.name, $0.key) }
      : state.validators.compactMap { validator in validator.key.map { (validator.name, $0) } }
    let people = everybody.filter { names.contains($0.name) }
    let isBarred = state.voting.selfApproval == false && choice == .approve
    let proposers = isBarred ? state.voters.filter { $0.account ?? $0.name == initiative.proposer }.map(\.name) : []
    let (name, key) = try Keyring.choose(
      among: people, spoken: ballots.map(\.name) + proposers, role: role.rawValue, arguments)
    let number = UInt64(clamping: (ballots.last { $0.name == name }?.fields["number"]).whole) + 1
    let ballot = try Ballot(role, name, choice, on: subject, number: number, details: details, key: key)
    json = try await swarm.call("POST", path + "/ballots", ballot.json)
    try Output.write(
      json, arguments, or: "\(name): \(choice) \"\(Readable.line(initiative.proposal.title))\"\n" + Reports.line(json))
    return 0
  }
}
