import Consensus
import JSON
import Model

/// An agent that a member runs for the swarm.
public struct SwarmAgent: Sendable {
  public let name: String
  public let group: String
  public let member: String
  /// Once its member has created it.
  public internal(set) var key: Key?
  public internal(set) var isAwake = true
  /// When it was spawned or woken, or was last seen with a task.
  var activeAt: UInt64
  /// Of its last message.
  public internal(set) var number: UInt64 = 0
  /// The times of its messages in the last hour.
  var sentAt: [UInt64] = []

  /// The name under which an agent proposes.
  public static func account(of name: String) -> String { "agent:" + name }

  var json: JSON {
    .fields([
      "name": .string(name), "group": .string(group), "member": .string(member), "key": key.map { .string($0.hex) },
      "awake": .bool(isAwake), "activeAt": .count(activeAt), "number": .count(number),
      "sentAt": .array(sentAt.map { .count($0) }),
    ])
  }
}

extension SwarmAgent {
  init(_ json: JSON) {
    self.init(
      name: json["name"].text, group: json["group"].text, member: json["member"].text, key: Key(hex: json["key"].text),
      isAwake: json["awake"] == true, activeAt: json["activeAt"].count, number: json["number"].count,
      sentAt: json["sentAt"].items.map { Optional($0).count })
  }
}

/// The unfinished tasks of a group of agents.
public struct TaskQueue: Sendable {
  public typealias Place = (initiative: Int, task: Int)

  /// Indices into the open initiatives, oldest first.
  public internal(set) var waiting: [Place] = []
  /// By agent.
  public internal(set) var running: [String: Place] = [:]
}

/// Which agents exist and are awake, and who has which task. From version 2 on.
extension SwarmState {
  /// How long a member has to create an agent of a pool before another is chosen.
  private static let creationPeriod: UInt64 = 60_000
  /// How long that member is passed over. Meanwhile the agent stays, asleep and without a key.
  private static let avoidancePeriod: UInt64 = 10 * 60_000

  public func agent(_ name: String) -> SwarmAgent? { agents.first { $0.name == name } }

  /// By group.
  public var queues: [String: TaskQueue] {
    var queues: [String: TaskQueue] = [:]
    for (index, initiative) in open.enumerated() {
      for (number, task) in initiative.tasks.enumerated() where task.isForAgent && !task.isOver {
        if case .leased = task.state, let name = task.agents.last, let agent = agent(name) {
          queues[agent.group, default: TaskQueue()].running[name] = (index, number)
        } else if case .waiting = task.state, let group = charter.executor(of: task.spec) {
          queues[group.name, default: TaskQueue()].waiting.append((index, number))
        }
      }
    }
    return queues
  }

  /// From its member, which has created it and holds its key.
  mutating func enrol(_ json: JSON, by member: String) throws(APIError) {
    let key = try json["key"].key("key")
    guard let index = agents.firstIndex(where: { $0.name == json["agent"].text && $0.member == member }),
      agents[index].key == nil, key != .zero, !charter.voters.contains(where: { $0.key == key })
    else { throw APIError(.conflict, "\(member) has no such agent that lacks a key") }
    agents[index].key = key
    note("agent", 0, "\(agents[index].name) has started on \(member)")
  }

  mutating func superviseAgents() {
    guard !charter.agents.isEmpty || !agents.isEmpty else { return }
    retireAgents()
    let queues = queues
    let heard = reportingSeats
    for group in charter.agents {
      let queue = queues[group.name] ?? TaskQueue()
      if group.isPool {
        scale(group, for: queue, heard: heard)
      } else if agent(group.name) == nil {
        agents.append(
          SwarmAgent(name: group.name, group: group.name, member: group.fields.member ?? "", activeAt: time))
      }
      let isServed = heard.map { dispatch(queue, to: group, heard: Set($0.map(\.name))) } ?? true
      unservedSince[group.name] = isServed ? nil : unservedSince[group.name] ?? time
      if let since = unservedSince[group.name] { abandon(queue.waiting, of: group, unservedSince: since) }
    }
    unservedSince = unservedSince.filter { charter.group($0.key) != nil }
    for index in charter.voters.indices where charter.voters[index].isAgent {
      charter.voters[index].key = agent(charter.voters[index].name)?.key ?? .zero
    }
  }

  /// When time alone may hibernate or remove an agent.
  var agentDeadlines: [UInt64] {
    agents.flatMap { agent in
      let idle = charter.group(agent.group).map { [$0.idlePeriod] } ?? []
      return (idle + (agent.key == nil ? [Self.creationPeriod, Self.avoidancePeriod] : [])).map { agent.activeAt + $0 }
    }
  }

  /// Their tasks go to others when the leases end.
  private mutating func retireAgents() {
    for agent in agents {
      let group = charter.group(agent.group)
      let isPooled = agent.name != agent.group
      let isWanted =
        group?.isPool == isPooled && group?.fields.member ?? agent.member == agent.member
        && charter.seat(agent.member) != nil
      let isForgotten = agent.key == nil && !agent.isAwake && time >= agent.activeAt + Self.avoidancePeriod
      guard !isWanted || isForgotten else { continue }
      agents.removeAll { $0.name == agent.name }
      for index in messages.indices { messages[index].unread.removeAll { $0 == agent.name } }
      note("agent", 0, "\(agent.name) is removed")
    }
  }

  private mutating func scale(_ group: AgentGroup, for queue: TaskQueue, heard: [Seat]?) {
    let demand = queue.waiting.count + queue.running.count
    let wanted = min(group.maximum, max(group.minimum, (demand + group.tasksPerAgent - 1) / group.tasksPerAgent))
    let own = agents.indices.filter { agents[$0].group == group.name }
    var awake = own.count { agents[$0].isAwake }
    for index in own.reversed() where agents[index].isAwake {
      let agent = agents[index]
      guard queue.running[agent.name] == nil else {
        agents[index].activeAt = time
        continue
      }
      let isCutOff = !queue.waiting.isEmpty && heard?.contains { $0.name == agent.member } == false
      let isSpare = awake > wanted && time >= agent.activeAt + group.idlePeriod
      let isStuck = agent.key == nil && time >= agent.activeAt + Self.creationPeriod
      guard isCutOff || isSpare || isStuck || awake > group.maximum else { continue }
      agents[index].isAwake = false
      awake -= 1
      note(
        "agent", 0,
        "\(agent.name) hibernates"
          + (isCutOff ? ": \(agent.member) is silent" : isStuck ? ": \(agent.member) has not created it" : ""))
    }
    while awake < wanted, let heard, addAgent(to: group, on: heard, queued: demand) { awake += 1 }
  }

  /// Wakes one if it can, since that is quicker than a new one.
  ///
  /// - Returns: whether there was room.
  private mutating func addAgent(to group: AgentGroup, on heard: [Seat], queued: Int) -> Bool {
    var able = heard.filter { seat in group.fields.member.map { $0 == seat.name } ?? (seat.capacity > 0) }
    var running: [String: UInt64] = [:]
    for agent in agents where agent.isAwake && agent.name != agent.group { running[agent.member, default: 0] += 1 }
    let sleepers = agents.indices.filter { agents[$0].group == group.name && !agents[$0].isAwake }
    let failed = sleepers.filter { agents[$0].key == nil }.map { agents[$0].member }
    if able.contains(where: { !failed.contains($0.name) }) { able.removeAll { failed.contains($0.name) } }
    let homes = able.filter { seat in sleepers.contains { agents[$0].member == seat.name } }
    if let seat = roomiest(of: homes, running: running, for: group.needs),
      let index = sleepers.first(where: { agents[$0].member == seat.name })
    {
      agents[index].isAwake = true
      agents[index].activeAt = time
      note("agent", 0, "\(agents[index].name) wakes on \(seat.name), for \(queued) tasks")
      return true
    }
    // More than may be awake, so that those of a lost member can be replaced.
    let names = (1...2 * group.maximum + failed.count).lazy.map { "\(group.name)-\($0)" }
    guard let name = names.first(where: { agent($0) == nil }),
      let seat = roomiest(of: able, running: running, for: group.needs)
    else { return false }
    agents.append(SwarmAgent(name: name, group: group.name, member: seat.name, activeAt: time))
    note("agent", 0, "\(name) is spawned on \(seat.name), for \(queued) tasks")
    return true
  }

  /// The first agents are preferred, so that the last ones can fall asleep.
  ///
  /// - Returns: whether nothing waits, or an agent can take it in time.
  private mutating func dispatch(_ queue: TaskQueue, to group: AgentGroup, heard: Set<String>) -> Bool {
    let ready = agents.filter { $0.group == group.name && $0.isAwake && $0.key != nil && heard.contains($0.member) }
    var free = ready.filter { queue.running[$0.name] == nil }
    for (index, number) in queue.waiting where !free.isEmpty {
      let task = open[index].tasks[number]
      guard case .waiting(let due) = task.state, time >= due else { continue }
      let hasUntried = ready.contains { !task.agents.contains($0.name) }
      guard let place = free.firstIndex(where: { !hasUntried || !task.agents.contains($0.name) }) else { continue }
      let agent = free.remove(at: place)
      grantLease(index, number, to: agent.member)
      open[index].tasks[number].agents.append(agent.name)
    }
    return queue.waiting.isEmpty || !ready.isEmpty
  }

  private mutating func abandon(_ tasks: [TaskQueue.Place], of group: AgentGroup, unservedSince since: UInt64) {
    for (index, number) in tasks where time >= since + open[index].tasks[number].timeout {
      open[index].tasks[number].state = .failed
      open[index].tasks[number].message = "no agent of \(group.name) was available"
    }
  }
}
