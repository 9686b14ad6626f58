import Consensus
import JSON
import Model

/// Decides which agents exist, which are awake, and which task each has. Agents exist from version 2 of the protocol.
extension SwarmState {
  /// How long a member has to create an agent of a pool before another member is chosen, in milliseconds.
  private static let creationPeriod: UInt64 = 60_000
  /// How long a member that has failed to create an agent is avoided, in milliseconds. The agent stays in the state for
  /// that time, hibernated and without a key, as the record of the failure.
  private static let avoidancePeriod: UInt64 = 10 * 60_000

  public func agent(_ name: String) -> SwarmAgent? { agents.first { $0.name == name } }

  /// The unfinished tasks of agents, by the name of their group.
  public var taskQueues: [String: TaskQueue] {
    var queues: [String: TaskQueue] = [:]
    for (initiativeIndex, initiative) in open.enumerated() {
      for (taskIndex, task) in initiative.tasks.enumerated() where task.isForAgent {
        switch task.state {
        case .leased:
          guard let holder = task.agents.last.flatMap(agent) else { continue }
          queues[holder.group, default: TaskQueue()].running[holder.name] = (initiativeIndex, taskIndex)
        case .waiting:
          guard let group = charter.executor(of: task.spec) else { continue }
          queues[group.name, default: TaskQueue()].waiting.append((initiativeIndex, taskIndex))
        case .done, .failed:
          break
        }
      }
    }
    return queues
  }

  /// The times at which an agent may be hibernated or removed even if nothing else happens.
  var agentDeadlines: [UInt64] {
    agents.flatMap { agent in
      var periods: [UInt64] = []
      if let group = charter.group(agent.group) { periods.append(group.idlePeriod) }
      if agent.key == nil { periods += [Self.creationPeriod, Self.avoidancePeriod] }
      return periods.map { agent.activeAt + $0 }
    }
  }

  /// Records the public key of an agent. The agent's member sends it once it has created the agent.
  mutating func enrol(_ json: JSON, by member: String) throws(APIError) {
    let key = try json["key"].key("key")
    let isKeyUsable = key != .zero && !charter.voters.contains { $0.key == key }
    guard let index = agents.firstIndex(where: { $0.name == json["agent"].text && $0.member == member }),
      agents[index].key == nil, isKeyUsable
    else { throw APIError(.conflict, "\(member) has no such agent that lacks a key") }
    agents[index].key = key
    note("agent", 0, "\(agents[index].name) has started on \(member)")
  }

  /// Brings the agents in line with the charter and the number of tasks, and gives waiting tasks to free agents.
  mutating func superviseAgents() {
    guard !charter.agents.isEmpty || !agents.isEmpty else { return }
    removeUnwantedAgents()
    let queues = taskQueues
    let reporting = reportingSeats
    for group in charter.agents {
      let queue = queues[group.name] ?? TaskQueue()
      if group.isPool {
        scale(group, for: queue, reporting: reporting)
      } else if agent(group.name) == nil {
        agents.append(
          SwarmAgent(name: group.name, group: group.name, member: group.fields.member ?? "", activeAt: time))
      }
      assignOrFailTasks(queue, of: group, reporting: reporting)
    }
    unservedSince = unservedSince.filter { charter.group($0.key) != nil }
    for index in charter.voters.indices where charter.voters[index].isAgent {
      charter.voters[index].key = agent(charter.voters[index].name)?.key ?? .zero
    }
  }

  // MARK: Removing

  /// Removes the agents that the charter no longer has, and old records of failed creations. The tasks of a removed
  /// agent go to others when their leases end.
  private mutating func removeUnwantedAgents() {
    for agent in agents {
      let isExpiredFailure = agent.key == nil && !agent.isAwake && time >= agent.activeAt + Self.avoidancePeriod
      guard !isInCharter(agent) || isExpiredFailure else { continue }
      agents.removeAll { $0.name == agent.name }
      for index in messages.indices { messages[index].unread.removeAll { $0 == agent.name } }
      note("agent", 0, "\(agent.name) is removed")
    }
  }

  /// Returns whether the charter still has the agent's group and member, and allows the agent to run there.
  private func isInCharter(_ agent: SwarmAgent) -> Bool {
    guard let group = charter.group(agent.group), charter.seat(agent.member) != nil else { return false }
    if let pinnedMember = group.fields.member, pinnedMember != agent.member { return false }
    return group.isPool == agent.isPooled
  }

  // MARK: Scaling pools

  /// Hibernates, wakes and spawns agents of a pool until as many are awake as its tasks need.
  ///
  /// - Parameter reporting: see ``reportingSeats``. While it is `nil`, no agent is added.
  private mutating func scale(_ pool: AgentGroup, for queue: TaskQueue, reporting: [Seat]?) {
    let desiredCount = pool.agentCount(forTasks: queue.count)
    let poolIndices = agents.indices.filter { agents[$0].group == pool.name }
    var awakeCount = poolIndices.count { agents[$0].isAwake }

    for index in poolIndices.reversed() where agents[index].isAwake {
      let agent = agents[index]
      let hasTask = queue.running[agent.name] != nil
      if hasTask {
        agents[index].activeAt = time
        continue
      }
      let isMemberSilent = reporting?.contains { $0.name == agent.member } == false
      let wasNotCreated = agent.key == nil && time >= agent.activeAt + Self.creationPeriod
      let isSpare = awakeCount > desiredCount && time >= agent.activeAt + pool.idlePeriod
      let event: String
      if isMemberSilent, !queue.waiting.isEmpty {
        event = "\(agent.name) hibernates: \(agent.member) is silent"
      } else if wasNotCreated {
        event = "\(agent.name) hibernates: \(agent.member) has not created it"
      } else if isSpare || awakeCount > pool.maximum {
        event = "\(agent.name) hibernates"
      } else {
        continue
      }
      agents[index].isAwake = false
      awakeCount -= 1
      note("agent", 0, event)
    }

    guard let reporting else { return }
    while awakeCount < desiredCount, addAgent(to: pool, on: reporting, taskCount: queue.count) { awakeCount += 1 }
    assert(awakeCount == agents.count { $0.group == pool.name && $0.isAwake }, "the count follows every change")
  }

  /// Wakes a hibernated agent of the pool if it can, because that is quicker, and otherwise spawns a new one.
  ///
  /// - Returns: whether one of the members had room for the agent.
  private mutating func addAgent(to pool: AgentGroup, on reporting: [Seat], taskCount: Int) -> Bool {
    let hibernatedIndices = agents.indices.filter { agents[$0].group == pool.name && !agents[$0].isAwake }
    // A hibernated agent without a key is one that its member has failed to create.
    let failedMembers = hibernatedIndices.filter { agents[$0].key == nil }.map { agents[$0].member }
    let eligible = reporting.filter(pool.mayRun)
    let reliable = eligible.filter { !failedMembers.contains($0.name) }
    let candidates = reliable.isEmpty ? eligible : reliable
    var awakeCounts: [String: UInt64] = [:]
    for agent in agents where agent.isAwake && agent.isPooled { awakeCounts[agent.member, default: 0] += 1 }

    let withHibernated = candidates.filter { seat in hibernatedIndices.contains { agents[$0].member == seat.name } }
    if let seat = reserve(pool.needs, onOneOf: withHibernated, running: awakeCounts),
      let index = hibernatedIndices.first(where: { agents[$0].member == seat.name })
    {
      agents[index].isAwake = true
      agents[index].activeAt = time
      note("agent", 0, "\(agents[index].name) wakes on \(seat.name), for \(taskCount) tasks")
      return true
    }

    // There are more names than agents may be awake, so that the agents of a lost member can be replaced.
    let numberMax = 2 * pool.maximum + failedMembers.count
    let names = (1...numberMax).lazy.map { "\(pool.name)-\($0)" }
    guard let name = names.first(where: { agent($0) == nil }),
      let seat = reserve(pool.needs, onOneOf: candidates, running: awakeCounts)
    else { return false }
    agents.append(SwarmAgent(name: name, group: pool.name, member: seat.name, activeAt: time))
    note("agent", 0, "\(name) is spawned on \(seat.name), for \(taskCount) tasks")
    return true
  }

  // MARK: Assigning tasks

  /// Gives the group's waiting tasks to its agents. A task fails if the group has had no usable agent for its timeout.
  ///
  /// - Parameter reporting: see ``reportingSeats``. While it is `nil`, the tasks wait and none fails.
  private mutating func assignOrFailTasks(_ queue: TaskQueue, of group: AgentGroup, reporting: [Seat]?) {
    guard let reporting, !queue.waiting.isEmpty else {
      unservedSince[group.name] = nil
      return
    }
    let reportingMembers = Set(reporting.map(\.name))
    let usable = agents.filter { $0.group == group.name && $0.isReady && reportingMembers.contains($0.member) }
    guard usable.isEmpty else {
      unservedSince[group.name] = nil
      assignWaitingTasks(of: queue, to: usable)
      return
    }
    let since = unservedSince[group.name] ?? time
    unservedSince[group.name] = since
    for (initiative, task) in queue.waiting where time >= since + open[initiative].tasks[task].timeout {
      open[initiative].tasks[task].state = .failed
      open[initiative].tasks[task].message = "no agent of \(group.name) was available"
    }
  }

  /// Leases the tasks that are due to the agents that have none. The first agents are preferred, so that the last ones
  /// can hibernate. A task is given to the same agent again only when all usable agents have tried it.
  private mutating func assignWaitingTasks(of queue: TaskQueue, to usable: [SwarmAgent]) {
    var free = usable.filter { queue.running[$0.name] == nil }
    for (initiativeIndex, taskIndex) in queue.waiting where !free.isEmpty {
      let task = open[initiativeIndex].tasks[taskIndex]
      guard case .waiting(let due) = task.state, time >= due else { continue }
      let haveAllTried = usable.allSatisfy { task.agents.contains($0.name) }
      guard let chosen = free.firstIndex(where: { haveAllTried || !task.agents.contains($0.name) }) else { continue }
      let agent = free.remove(at: chosen)
      grantLease(initiativeIndex, taskIndex, to: agent.member)
      open[initiativeIndex].tasks[taskIndex].agents.append(agent.name)
    }
  }
}
