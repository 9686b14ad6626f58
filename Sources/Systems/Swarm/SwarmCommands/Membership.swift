import Arguments
import Client
import CommonSchema
import Governance
import JSON
import Model
import Replication
import SwarmSchema

/// The commands that add, remove and recover members.
enum Membership {
  static let member = Command(
    "member", "Propose membership changes, or recover a member",
    subcommands: [
      add, proposalCommand("remove", "Propose removing a member"),
      proposalCommand(
        "reweight", "Propose a new stake, capacity or address for a member", action: "change", options: settings,
        operands: [Operand("STAKE", "alternative to --stake", .optional)]),
      proposalCommand("rotate", "Propose that a member replace its key"),
      controlCommand("rejoin", "Make a halted member discard its log and fetch the state from the others", .one),
      controlCommand(
        "suspect", "Make this node's members, or one of them, request a new primary (view change)", .optional),
    ])

  static let join = Command(
    "join", "Run a member of a swarm on this node",
    discussion: """
      The swarm's voters can then run workloads on this node, as your user but without your roles.
      They can read that user's secrets too, so join as a user that owns nothing else.
      The token comes from `aether swarm create` or `member add`. It contains a private key and works only once.
      """,
    options: [
      .value("listen", nil, "ADDRESS:PORT", "Address that the member listens on [default: the address in the token]")
    ],
    operands: [
      Operand("SWARM", "name of the swarm on this node"),
      Operand("TOKEN", "the token, a file with it, or - for standard input", completion: .files),
    ]
  ) { arguments in
    var token = arguments.operand("TOKEN") ?? ""
    if !token.hasPrefix("aether-join") {
      // Windows writes text in UTF-16; a token is ASCII.
      token = String(decoding: (try File.read(token) ?? []).filter { (1..<128).contains($0) }, as: UTF8.self)
    }
    let swarm = try SwarmClient(arguments)
    let joined = try await swarm.call(
      "POST", "join", .fields(["token": .string(token), "listen": arguments.value("listen").map { .string($0) }]))
    let spec = Fetched<V1.Swarm>(answer: joined).spec
    let member = spec.members.first
    let parsed = try JoinToken(token)
    let isFounder = parsed.genesis.charter.seat(parsed.name)?.awaitsKey == true
    if isFounder { try await requireKnownKey(of: parsed.name, swarm) }
    try Output.write(
      """
      member \(member?.name ?? "") listens on \(member?.listen ?? ""), and \(isFounder ? "takes part once a quorum has joined" : "joins once the voters have approved it")
      fingerprint \(spec.joined ?? "")

      """)
    return 0
  }

  /// Watches the other members for about ten seconds at most, and throws if they keep refusing the key of a founder's
  /// token. Only they know that the founder has already replaced that key.
  private static func requireKnownKey(of name: String, _ swarm: SwarmClient) async throws {
    var refusals = 0
    for _ in 0..<100 {
      try await Task.sleep(for: .milliseconds(100))
      // It has no state while it restarts with its new key.
      guard let state = try? await swarm.state() else { continue }
      let others = state.members.filter { !$0.local }
      if state.height > 0 || others.contains(where: { ["reachable", "not voting"].contains($0.mode) }) { return }
      guard let refusing = others.first(where: { $0.problem?.hasPrefix("it closes the link") == true }) else {
        // None of the others is up.
        if refusals == 0, others.allSatisfy({ $0.problem != nil }) { return }
        continue
      }
      // Members that dial each other at the same moment close a link too, once.
      refusals += 1
      guard refusals == 15 else { continue }
      throw APIError(
        .failedPrecondition,
        "member \(refusing.name) refuses the key of this token, so it was probably used before; run aether delete swarm "
          + "\(swarm.name) here. If \(name) is lost, get a new token from aether swarm member add, under another name")
    }
  }

  private static let name = Operand("MEMBER", "member name")
  private static let force = Option.flag(
    "force", nil, "Allow a change that moves more than a third of the stake, or gives one member a third")
  private static let settings: [Option] = [
    .value("stake", nil, "N", "The member's weight in consensus"),
    .value("capacity", nil, "N", "Number of tasks that the member runs at a time"),
    .value("address", nil, "HOST:PORT", "Address at which the other members reach it"),
  ]

  private static let add = Command(
    "add", "Propose a new member, and print the token that its node joins with",
    discussion: """
      example:
        aether swarm member add grants m5 --address 10.0.0.5:7600 > token
        aether swarm join grants token          on 10.0.0.5
      """, options: settings + [force, SwarmClient.output] + Keyring.options, operands: [SwarmClient.operand, name]
  ) { arguments in
    guard let address = arguments.value("address") else {
      throw UsageError("--address HOST:PORT is missing", path: arguments.path)
    }
    let swarm = try SwarmClient(arguments)
    let key = try SigningKey()
    let state = try await swarm.state(withGenesis: true)
    let token = JoinToken(
      genesis: try Genesis(state.genesis ?? [:]), seats: state.members.map { Seat($0.json) },
      name: arguments.operand("MEMBER") ?? "", address: address, key: key.privateKey,
      version: state.version.map(Int.init))
    let initiative = try await propose("add", to: swarm, invitation: .string(key.key.hex), arguments)
    if !isLoopback(address), token.seats.contains(where: { isLoopback($0.address) }) {
      Output.error("some members listen on loopback only, so the new one cannot connect to them; they connect to it")
    }
    try Output.write(Reports.line(initiative), to: 2)
    let text = try token.text()
    try Output.write(["token": .string(text), "initiative": initiative], arguments, or: text + "\n")
    return 0
  }

  private static func isLoopback(_ address: String) -> Bool {
    ["127.", "[::1]", "localhost:"].contains(where: address.hasPrefix)
  }

  /// Returns a command that proposes a change of one member. The action is the command's name unless `action` is given.
  private static func proposalCommand(
    _ command: String, _ summary: String, action: String? = nil, options: [Option] = [], operands: [Operand] = []
  ) -> Command {
    Command(
      command, summary, options: options + [force, SwarmClient.output] + Keyring.options,
      operands: [SwarmClient.operand, name] + operands
    ) {
      arguments in
      guard
        options.isEmpty || options.contains(where: { arguments.isGiven($0.name) }) || arguments.operand("STAKE") != nil
      else {
        throw UsageError("nothing to change: give STAKE, --capacity or --address", path: arguments.path)
      }
      let initiative = try await propose(action ?? command, to: SwarmClient(arguments), arguments)
      try Output.write(initiative, arguments, or: Reports.line(initiative))
      return 0
    }
  }

  /// Submits an initiative that applies an action to the member on the command line, and returns that initiative.
  private static func propose(
    _ action: String, to swarm: SwarmClient, invitation: JSON? = nil, _ arguments: ParsedArguments
  )
    async throws -> JSON
  {
    let member = arguments.operand("MEMBER") ?? ""
    let stake =
      try arguments.operand("STAKE").map { Int64($0).map { .integer($0) } ?? JSON.string($0) }
      ?? arguments.integer("stake")
    let change = JSON.fields([
      "name": .string(member), "action": .string(action), "stake": stake, "capacity": try arguments.integer("capacity"),
      "address": arguments.value("address").map { .string($0) }, "invitation": invitation,
      "forced": arguments.flag("force") ? true : .none,
    ])
    let title = action == "rotate" ? "Replace the key of" : action.prefix(1).uppercased() + action.dropFirst()
    return try await Deciding.submit(
      ["title": .string("\(title) member \(member)"), "member": change], to: swarm, arguments)
  }

  /// Returns a command that sends an action to members on this node, without a vote.
  private static func controlCommand(_ action: String, _ summary: String, _ count: Operand.Count) -> Command {
    Command(
      action, summary, operands: [SwarmClient.operand, Operand("MEMBER", "a member that runs on this node", count)]
    ) {
      arguments in
      let swarm = try SwarmClient(arguments)
      try await swarm.call(
        "POST", "control",
        .fields(["action": .string(action), "member": arguments.operand("MEMBER").map { .string($0) }]))
      try Output.write("asked; aether swarm status \(swarm.name) shows the progress\n")
      return 0
    }
  }
}
