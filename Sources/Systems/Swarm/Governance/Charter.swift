import Consensus
import JSON
import Model

/// A member, as the swarm knows it.
public struct Seat: Sendable {
  public var name: String
  public var id: ID
  public var key: Key
  /// Valid until the epoch with the new one begins.
  public var formerKey: Key?
  public var address: String
  public var stake: UInt64
  public var capacity: UInt64
  /// Only invited so far: `key` is that of its token.
  public var isInvited = false
  /// It is to show a new key.
  public var awaitsKey = false

  public var keys: [Key] { [key] + [formerKey].compactMap(\.self) }
}

extension Seat {
  public init(_ json: JSON) {
    (name, id, key) = (json["name"].text, ID(hex: json["id"].text) ?? .zero, Key(hex: json["key"].text) ?? .zero)
    (formerKey, address) = (Key(hex: json["formerKey"].text), json["address"].text)
    (stake, capacity) = (json["stake"].count, json["capacity"].count)
    (isInvited, awaitsKey) = (json["invited"] == true, json["awaitsKey"] == true)
  }

  public var json: JSON {
    .fields([
      "name": .string(name), "id": .string(id.hex), "key": .string(key.hex),
      "formerKey": formerKey.map { .string($0.hex) },
      "address": .string(address), "stake": .count(stake), "capacity": .count(capacity),
      "invited": isInvited ? true : .none, "awaitsKey": awaitsKey ? true : .none,
    ])
  }
}

public struct Voter: Sendable {
  public var name: String
  /// Zero for an agent that its member has yet to create.
  public var key: Key
  public var stake: UInt64
  /// Of the last proposal that it signed.
  public internal(set) var number: UInt64
  var account: String?
  /// It stands for an entry of ``Charter/agents``.
  public var isAgent: Bool

  init(_ json: JSON, path: String) throws(APIError) {
    name = json["name"].text
    key = try json["key"].key(path + ".key")
    stake = json["stake"].count
    number = json["number"].count
    account = json["account"]?.stringValue
    isAgent = json["agent"] == true
  }

  /// The name under which it proposes.
  var proposer: String { isAgent ? SwarmAgent.account(of: name) : account ?? name }

  public var json: JSON {
    .fields([
      "name": .string(name), "key": .string(key.hex), "stake": .count(stake),
      "number": number > 0 ? .count(number) : .none, "account": account.map(JSON.string),
      "agent": isAgent ? true : .none,
    ])
  }
}

public struct Validator: Sendable {
  public enum Kind: String, Sendable, CaseIterable { case automaton, app, agent }

  public enum Form: Sendable {
    case person(Key)
    /// The member asks it, and vouches for its answer.
    case workload(Kind, name: String, member: String)
  }

  public var name: String
  public var form: Form
  /// For an agent.
  public var instructions: String?

  init(_ json: JSON, defaultMember: String, path: String) throws(APIError) {
    (name, instructions) = (json["name"].text, json["instructions"]?.stringValue)
    guard instructions == nil || json["agent"] != nil else { throw .invalid(path + ".instructions", "is for agents") }
    let kinds = Kind.allCases.filter { json[$0.rawValue] != nil }
    guard kinds.count + (json["key"] == nil ? 0 : 1) == 1 else {
      throw .invalid(path, "does not say who validates", accepted: "one of key, automaton, app, agent")
    }
    guard let kind = kinds.first else {
      guard json["member"] == nil else { throw .invalid(path + ".member", "is for automata, apps and agents") }
      form = .person(try json["key"].key(path + ".key"))
      return
    }
    guard ResourceName.isValid(json[kind.rawValue].text, allowsUnderscores: true) else {
      throw .invalid("\(path).\(kind)", "is not a name", accepted: ResourceName.accepted)
    }
    form = .workload(kind, name: json[kind.rawValue].text, member: json["member"]?.stringValue ?? defaultMember)
  }

  public var key: Key? { if case .person(let key) = form { key } else { nil } }
  public var member: String? { if case .workload(_, _, let member) = form { member } else { nil } }

  public var json: JSON {
    switch form {
    case .person(let key): ["name": .string(name), "key": .string(key.hex)]
    case .workload(let kind, let workload, let member):
      .fields([
        "name": .string(name), kind.rawValue: .string(workload), "member": .string(member),
        "instructions": instructions.map { .string($0) },
      ])
    }
  }
}

public struct Rules: Sendable {
  static let sections = ["validation", "voting", "execution", "stake"]
  /// Two of three voters can replace the key of the third.
  public static let defaultThreshold: JSON = "2/3"

  /// With all defaults.
  public let json: JSON
  public let tally: Tally.Rule

  init(_ spec: JSON, path: String) throws(APIError) {
    let voting = (spec["voting"] ?? [:]).with(["threshold": spec["voting"]?["threshold"] ?? Self.defaultThreshold])
    json = .object(JSONObject(Self.sections.map { ($0, $0 == "voting" ? voting : spec[$0] ?? [:]) }))
    tally = try Tally.Rule(json["voting"], path: path + ".voting")
    guard needed <= assigned else {
      throw .invalid(path + ".validation.needed", "is \(needed)", accepted: "up to assigned, which is \(assigned)")
    }
    for (section, field) in [("validation", "period"), ("voting", "period"), ("execution", "lease")]
    where json[section]?[field].flatMap({ Quantity.parse($0, .duration) }) ?? 0 < 1000 {
      throw .invalid("\(path).\(section).\(field)", "is too short", accepted: "at least 1s")
    }
  }

  var assigned: Int { Int((json["validation"]?["assigned"]).whole) }
  var needed: Int { Int((json["validation"]?["needed"]).whole) }
  var validationPeriod: UInt64 { (json["validation"]?["period"]).period }
  var votingPeriod: UInt64 { (json["voting"]?["period"]).period }
  public var lease: UInt64 { (json["execution"]?["lease"]).period }
  var attempts: Int { Int((json["execution"]?["attempts"]).whole) }
  public var deposit: UInt64 { (json["stake"]?["deposit"]).count }
  var penalty: UInt64 { (json["stake"]?["penalty"]).count }
  var allowsSelfApproval: Bool { json["voting"]?["selfApproval"] != false }
  var allowsDominant: Bool { json["stake"]?["allowDominant"] == true }

  func changed(by changes: JSON) throws(APIError) -> Rules {
    var spec = json.objectValue ?? [:]
    for section in changes.objectValue?.members ?? [] {
      guard var fields = spec[section.name]?.objectValue, let new = section.value.objectValue else {
        throw .invalid(
          "rules.\(section.name.prefix(80))", "is not a set of rules", accepted: Self.sections.joined(separator: ", "))
      }
      for field in new.members { fields[field.name] = field.value }
      spec[section.name] = .object(fields)
    }
    try SwarmSchemas.swarm.validate(.object(spec), path: "rules")
    return try Rules(.object(spec), path: "rules")
  }
}

/// Who is in a swarm, and by which rules it decides.
public struct Charter: Sendable {
  public var seats: [Seat]
  public var voters: [Voter]
  public var validators: [Validator]
  public var rules: Rules
  public internal(set) var agents: [AgentGroup] = []

  /// - Parameter spec: of a Swarm that fits its schema, or ``json``.
  public init(_ spec: JSON) throws(APIError) {
    let spec = SwarmSchemas.swarm.fillingDefaults(spec)
    seats = spec["members"].items.map(Seat.init)
    voters = try spec["voters"].items.enumerated().map { index, json throws(APIError) in
      try Voter(json, path: "spec.voters[\(index)]")
    }
    let first = seats.first?.name ?? ""
    validators = try spec["validators"].items.enumerated().map { index, json throws(APIError) in
      try Validator(json, defaultMember: first, path: "spec.validators[\(index)]")
    }
    rules = try Rules(spec, path: "spec")
    for (index, entry) in spec["agents"].items.enumerated() { try add(agent: entry, path: "spec.agents[\(index)]") }
  }

  public var json: JSON {
    rules.json.with([
      "members": .array(seats.map(\.json)), "voters": .array(voters.map(\.json)),
      "validators": .array(validators.map(\.json)), "agents": agents.isEmpty ? .none : .array(agents.map(\.json)),
    ])
  }

  public var members: [Member] {
    seats.filter { !$0.isInvited }.map { Member(id: $0.id, key: $0.key, weight: $0.stake) }
  }

  public func seat(_ name: String) -> Seat? { seats.first { $0.name == name } }

  /// Those without whom the others cannot approve anything, not even a new key for them.
  public var indispensableVoters: [String] {
    voters.filter { !canApprove(without: [$0.name]) }.map(\.name)
  }

  func canApprove(without absent: Set<String>) -> Bool {
    let stakes = Dictionary(voters.map { ($0.name, $0.stake) }) { first, _ in first }
    let ballots = voters.filter { !absent.contains($0.name) }.map { ($0.name, Choice.approve) }
    return !ballots.isEmpty && Tally(rules.tally, stakes: stakes, ballots: ballots).isApproved == true
  }

  /// - Parameter prefix: of the fields in messages.
  public func check(prefix: String, allowsDominant: Bool = false) throws(APIError) {
    guard Configuration.sizes.contains(members.count), seats.count <= WireLimits.members else {
      throw .invalid(
        prefix + "members", "would be \(members.count)",
        accepted: "4 to 64, so that one may be faulty; to replace one, add first")
    }
    guard (1...256).contains(voters.count), validators.count <= 64 else {
      throw .invalid(
        prefix + "voters", "would be \(voters.count)", accepted: "1 to 256 voters, and up to 64 validators")
    }
    try seats.requireDistinct(prefix + "members", "name", \.name)
    try voters.requireDistinct(prefix + "voters", "name", \.name)
    try voters.requireDistinct(prefix + "voters", "key") { $0.key == .zero && $0.isAgent ? nil : $0.key }
    try validators.requireDistinct(prefix + "validators", "name", \.name)
    try validators.requireDistinct(prefix + "validators", "key", \.key)
    try checkAgents(prefix: prefix)
    for (index, validator) in validators.enumerated() {
      guard let member = validator.member, seat(member) == nil else { continue }
      throw .invalid(
        prefix + "validators[\(index)].member", "is \(member), which validator \(validator.name) needs",
        accepted: "one of the members; an initiative with validators moves it")
    }
    let total = members.reduce(0) { $0 + $1.weight }
    guard !allowsDominant, !rules.allowsDominant,
      let index = seats.firstIndex(where: { !$0.isInvited && 3 * $0.stake >= total })
    else { return }
    throw .invalid(
      prefix + "members[\(index)].stake",
      "is \(seats[index].stake) of \(total), so the swarm would stop without \(seats[index].name)",
      accepted: "less than a third of all; more with stake.allowDominant")
  }
}
