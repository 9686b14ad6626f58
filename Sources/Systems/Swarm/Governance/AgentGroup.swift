import Consensus
import JSON
import Model
import SwarmSchema

/// An entry of `agents` in the charter: one agent, or a pool of executors.
public struct AgentGroup: Sendable {
  public typealias Role = V1.Swarm.Spec.Agent.Role

  /// The name for all agents as recipients of a message.
  public static let everybody = "all"
  static let countMax = 32
  private static let templateBytesMax = 32 << 10

  public internal(set) var fields: V1.Swarm.Spec.Agent

  /// - Parameter json: fits the schema.
  init(_ json: JSON, path: String) throws(APIError) {
    fields = V1.Swarm.Spec.Agent(json)
    guard !fields.roles.isEmpty else {
      throw .invalid(path + ".roles", "is missing", accepted: "scout, proposer, validator, voter, executor")
    }
    // Those of a pool are numbered.
    let ending = name.utf8.reversed().prefix { $0 != UInt8(ascii: "-") }
    guard name != Self.everybody, !name.contains("/"), !ending.allSatisfy({ (0x30...0x39).contains($0) }) else {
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
    guard interval >= .seconds(1) else { throw .invalid(path + ".every", "is too short", accepted: "at least 1s") }
    guard template.bytes().count <= Self.templateBytesMax else {
      throw .invalid(path + ".template", "is too large", accepted: "up to \(Self.templateBytesMax >> 10) KiB")
    }
  }

  public var json: JSON { fields.json }
  public var name: String { fields.name }
  public var template: JSON { fields[.template] ?? [:] }
  public var isPool: Bool { fields.scale != nil }
  public var minimum: Int { fields.scale.map { Int($0.min ?? 0) } ?? 1 }
  public var maximum: Int { fields.scale.map { Int($0.max) } ?? 1 }
  /// Of a scout.
  public var interval: Duration { fields.every ?? .seconds(3600) }
  public var turnsPerHour: Int { Int(fields.turnsPerHour ?? 120) }
  var tasksPerAgent: Int { Int(fields.scale?.tasksPerAgent ?? 4) }
  var idlePeriod: UInt64 { UInt64(clamping: fields.scale?[.idle].flatMap { Quantity.parse($0, .duration) } ?? 60_000) }
  /// What must be free for one more agent.
  var needs: NodeLoad.Amounts { NodeLoad.Amounts(["memory": template["memory"] ?? "512Mi"]) }

  public func has(_ role: Role) -> Bool { fields.roles.contains(role) }
}

/// Agents that vote or validate are also among the voters and validators.
extension Charter {
  public func group(_ name: String) -> AgentGroup? { agents.first { $0.name == name } }

  /// Of a task with a prompt.
  func executor(of task: JSON) -> AgentGroup? {
    let name = task["agent"]?.stringValue
    return agents.first { $0.has(.executor) && name ?? $0.name == $0.name }
  }

  /// Adds an entry. One that is read from a snapshot finds its voter and validator there.
  mutating func seat(_ entry: JSON, path: String) throws(APIError) {
    var group = try AgentGroup(entry, path: path)
    let name = group.name
    guard self.group(name) == nil else { throw .invalid(path + ".name", "is used twice", accepted: "one of its own") }
    if group.fields.member == nil, !group.isPool { group.fields.member = defaultMember(for: group) }
    agents.append(group)
    if group.has(.voter), !voters.contains(where: { $0.isAgent && $0.name == name }) {
      let stake = group.fields[.stake] ?? 1000
      voters.append(
        try Voter(["name": .string(name), "key": .string(Key.zero.hex), "stake": stake, "agent": true], path: path))
    }
    guard group.has(.validator) else { return }
    let validator = try Validator(
      ["name": .string(name), "agent": .string(name)], defaultMember: group.fields.member ?? "", path: path)
    if !validators.contains(where: { $0.json == validator.json }) { validators.append(validator) }
  }

  /// Replaces an entry, or removes one of which only the name is given.
  mutating func amend(agent entry: JSON, path: String) throws(APIError) {
    let name = entry["name"].text
    let old = group(name)
    let key = voters.first { $0.isAgent && $0.name == name }?.key
    agents.removeAll { $0.name == name }
    voters.removeAll { $0.isAgent && $0.name == name }
    if old?.has(.validator) == true { validators.removeAll { $0.name == name } }
    guard old == nil || entry.objectValue?.count != 1 else { return }
    let member = entry["member"] ?? (entry["scale"] == nil ? old?.fields[.member] : .none)
    try seat(entry.with(["member": member]), path: path)
    guard let key, member == old?.fields[.member],
      let index = voters.firstIndex(where: { $0.isAgent && $0.name == name })
    else { return }
    voters[index].key = key
  }

  /// A member holds the keys of its agents, so one should not have many that decide.
  private func defaultMember(for group: AgentGroup) -> String? {
    let present = seats.filter { !$0.isInvited }
    guard let role = [AgentGroup.Role.voter, .validator].first(where: group.has) else { return present.first?.name }
    let counts = present.map { seat in agents.count { $0.has(role) && $0.fields.member == seat.name } }
    return counts.firstIndex(of: counts.min() ?? 0).map { present[$0].name }
  }

  func checkAgents(prefix: String) throws(APIError) {
    guard agents.count <= AgentGroup.countMax else {
      throw .invalid(prefix + "agents", "would be \(agents.count)", accepted: "up to \(AgentGroup.countMax)")
    }
    for (index, group) in agents.enumerated() {
      if voters.contains(where: { !$0.isAgent && $0.name == group.name })
        || !group.has(.validator) && validators.contains(where: { $0.name == group.name })
      {
        throw .invalid(
          prefix + "agents[\(index)].name", "is used twice", accepted: "one that no voter or validator has")
      }
      guard let member = group.fields.member, seat(member) == nil else { continue }
      throw .invalid(
        prefix + "agents[\(index)].member", "is \(member), which agent \(group.name) needs",
        accepted: "one of the members; an initiative with agents moves it")
    }
  }
}
