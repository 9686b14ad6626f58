import Consensus
import JSON
import Model
import SwarmSchema

/// An entry of `agents` in the charter: one agent, or a pool of executors.
public struct AgentGroup: Sendable {
  public typealias Role = V1.Swarm.Spec.Agent.Role

  /// The recipient that stands for all agents in a message.
  public static let broadcastName = "all"
  /// The greatest number of groups in a charter.
  static let countMax = 32
  private static let templateBytesMax = 32 << 10
  private static let defaultIdleMilliseconds: Int64 = 60_000

  public internal(set) var fields: V1.Swarm.Spec.Agent

  /// Checks the rules that the schema cannot express. The caller has checked `json` against the schema.
  init(_ json: JSON, path: String) throws(APIError) {
    fields = V1.Swarm.Spec.Agent(json)
    guard !fields.roles.isEmpty else {
      throw .invalid(path + ".roles", "is missing", accepted: "scout, proposer, validator, voter, executor")
    }
    // Names that end in a number are reserved for the agents of pools.
    let lastPart = name.utf8.reversed().prefix { $0 != UInt8(ascii: "-") }
    let endsInNumber = lastPart.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    guard name != Self.broadcastName, !name.contains("/"), !endsInNumber else {
      throw .invalid(path + ".name", "is \(name)", accepted: "a name other than all, without / or a final -NUMBER")
    }
    for (field, role) in [(V1.Swarm.Spec.Agent.Field.stake, Role.voter), (.every, .scout)]
    where fields.has(field) && !has(role) {
      throw .invalid("\(path).\(field)", "is for the role \(role)")
    }
    guard fields.scale == nil || fields.roles == [.executor] else {
      throw .invalid(path + ".scale", "would let the load change who decides", accepted: "only with roles: [executor]")
    }
    guard minimum <= maximum else {
      throw .invalid(path + ".scale.min", "is \(minimum)", accepted: "up to max, which is \(maximum)")
    }
    guard searchInterval >= .seconds(1) else {
      throw .invalid(path + ".every", "is too short", accepted: "at least 1s")
    }
    guard template.bytes().count <= Self.templateBytesMax else {
      throw .invalid(path + ".template", "is too large", accepted: "up to \(Self.templateBytesMax >> 10) KiB")
    }
  }

  public var json: JSON { fields.json }
  public var name: String { fields.name }
  /// The specification from which the group's Agent resources are made.
  public var template: JSON { fields[.template] ?? [:] }
  public var isPool: Bool { fields.scale != nil }
  /// The least number of agents that are awake.
  public var minimum: Int { fields.scale.map { Int($0.min ?? 0) } ?? 1 }
  /// The greatest number of agents that are awake.
  public var maximum: Int { fields.scale.map { Int($0.max) } ?? 1 }
  /// The time between two searches of a scout.
  public var searchInterval: Duration { fields.every ?? .seconds(3600) }
  public var turnsPerHour: Int { Int(fields.turnsPerHour ?? 120) }
  /// The number of unfinished tasks for which a pool has one agent.
  var tasksPerAgent: Int { Int(fields.scale?.tasksPerAgent ?? 4) }
  /// The memory that must be free on a node for one more agent.
  var needs: NodeLoad.Amounts { NodeLoad.Amounts(["memory": template["memory"] ?? "512Mi"]) }

  /// The time without a task after which a spare agent of a pool hibernates, in milliseconds.
  var idlePeriod: UInt64 {
    let configured = fields.scale?[.idle].flatMap { Quantity.parse($0, .duration) }
    return UInt64(clamping: configured ?? Self.defaultIdleMilliseconds)
  }

  public func has(_ role: Role) -> Bool { fields.roles.contains(role) }

  /// Returns how many agents of a pool should be awake for a number of unfinished tasks.
  func agentCount(forTasks taskCount: Int) -> Int {
    let roundedUp = (taskCount + tasksPerAgent - 1) / tasksPerAgent
    return min(maximum, max(minimum, roundedUp))
  }

  /// Returns whether a member may run the group's agents: the one that the group names, or else any with capacity.
  func mayRun(on seat: Seat) -> Bool {
    guard let pinnedMember = fields.member else { return seat.capacity > 0 }
    return pinnedMember == seat.name
  }
}

/// Keeps the groups of agents. An agent that votes or validates also has an entry among the voters or validators.
extension Charter {
  private static let defaultAgentStake: JSON = 1000

  public func group(_ name: String) -> AgentGroup? { agents.first { $0.name == name } }

  /// Returns the group that carries out a task with a prompt: the executor that the task names, or else the first one.
  func executor(of task: JSON) -> AgentGroup? {
    let executors = agents.lazy.filter { $0.has(.executor) }
    guard let name = task["agent"]?.stringValue else { return executors.first }
    return executors.first { $0.name == name }
  }

  /// Adds a group, and its voter and validator unless the charter has them already, as one from a snapshot does.
  mutating func add(agent entry: JSON, path: String) throws(APIError) {
    var group = try AgentGroup(entry, path: path)
    let name = group.name
    guard self.group(name) == nil else { throw .invalid(path + ".name", "is used twice", accepted: "one of its own") }
    if group.fields.member == nil, !group.isPool { group.fields.member = defaultMember(for: group) }
    agents.append(group)
    if group.has(.voter), indexOfVoter(forAgent: name) == nil {
      let stake = group.fields[.stake] ?? Self.defaultAgentStake
      voters.append(
        try Voter(["name": .string(name), "key": .string(Key.zero.hex), "stake": stake, "agent": true], path: path))
    }
    guard group.has(.validator) else { return }
    let validator = try Validator(
      ["name": .string(name), "agent": .string(name)], defaultMember: group.fields.member ?? "", path: path)
    if !validators.contains(where: { $0.json == validator.json }) { validators.append(validator) }
  }

  /// Adds or replaces a group. An entry that has only a name removes the group of that name.
  mutating func amend(agent entry: JSON, path: String) throws(APIError) {
    let name = entry["name"].text
    let oldGroup = group(name)
    let oldMember = oldGroup?.fields[.member]
    let oldKey = indexOfVoter(forAgent: name).map { voters[$0].key }
    agents.removeAll { $0.name == name }
    voters.removeAll { $0.isAgent && $0.name == name }
    if oldGroup?.has(.validator) == true { validators.removeAll { $0.name == name } }
    let isRemoval = oldGroup != nil && entry.objectValue?.count == 1
    if isRemoval { return }

    // A single agent stays on its member unless the entry names another, and it keeps its key if it stays.
    let isPool = entry["scale"] != nil
    let member = entry["member"] ?? (isPool ? .none : oldMember)
    try add(agent: entry.with(["member": member]), path: path)
    if let oldKey, member == oldMember, let index = indexOfVoter(forAgent: name) { voters[index].key = oldKey }
  }

  /// Throws if there are too many groups, or if one has the name of a voter or validator, or names an unknown member.
  func checkAgents(prefix: String) throws(APIError) {
    guard agents.count <= AgentGroup.countMax else {
      throw .invalid(prefix + "agents", "would be \(agents.count)", accepted: "up to \(AgentGroup.countMax)")
    }
    for (index, group) in agents.enumerated() {
      let isNameOfVoter = voters.contains { !$0.isAgent && $0.name == group.name }
      let isNameOfValidator = !group.has(.validator) && validators.contains { $0.name == group.name }
      if isNameOfVoter || isNameOfValidator {
        throw .invalid(
          prefix + "agents[\(index)].name", "is used twice", accepted: "one that no voter or validator has")
      }
      guard let member = group.fields.member, seat(member) == nil else { continue }
      throw .invalid(
        prefix + "agents[\(index)].member", "is \(member), which agent \(group.name) needs",
        accepted: "one of the members; an initiative with agents moves it")
    }
  }

  private func indexOfVoter(forAgent name: String) -> Int? { voters.firstIndex { $0.isAgent && $0.name == name } }

  /// Chooses the member for a single agent. A member holds the keys of its agents, so voters and validators are spread
  /// evenly over the members. Other agents go to the first member.
  private func defaultMember(for group: AgentGroup) -> String? {
    let joined = seats.filter { !$0.isInvited }
    guard let role = [AgentGroup.Role.voter, .validator].first(where: group.has) else { return joined.first?.name }
    let counts = joined.map { seat in agents.count { $0.has(role) && $0.fields.member == seat.name } }
    return counts.firstIndex(of: counts.min() ?? 0).map { joined[$0].name }
  }
}
