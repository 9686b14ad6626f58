import Consensus
import JSON
import Model

/// Execution: leases, retries, compensation.
extension SwarmState {
  private static let placementsMax = 10_000
  /// Before the second attempt; it doubles.
  private static let retryDelay: UInt64 = 1000

  mutating func supervise(_ index: Int) {
    for number in open[index].tasks.indices {
      if case .leased(let member, let until, _) = open[index].tasks[number].state, time >= until {
        fail(index, number, "\(member) did not report in time")
      }
      guard case .waiting(let until) = open[index].tasks[number].state, time >= until else { continue }
      if !open[index].tasks[number].isForAgent {
        lease(index, number)
      } else if charter.executor(of: open[index].tasks[number].spec) == nil {
        open[index].tasks[number].state = .failed
        open[index].tasks[number].message = "its executor has been removed"
      }
    }
    guard open[index].tasks.allSatisfy(\.isOver), hasChangedMembers(index) else { return }
    guard let failed = open[index].tasks.first(where: { $0.state == .failed }) else {
      return close(index, as: .executed, "")
    }
    if open[index].tasks.contains(where: \.isCompensation) || open[index].proposal.fields["onFailure"].items.isEmpty {
      return close(index, as: .failed, "task \(failed.name): \(failed.message)")
    }
    open[index].plan(compensation: true)
    supervise(index)
  }

  /// From the holder of the lease: it is still at work, or has a result. Reports of earlier attempts change nothing.
  mutating func report(_ json: JSON, isFinal: Bool, by member: String) throws(APIError) {
    let (index, number) = (try place(of: json["initiative"].count, in: .executing), Int(json["task"].whole))
    guard open[index].tasks.indices.contains(number),
      case .leased(member, _, let limit) = open[index].tasks[number].state,
      open[index].tasks[number].holders.count == json["attempt"].whole
    else { throw APIError(.conflict, "\(member) does not hold the lease of this task") }
    let task = open[index].tasks[number]
    guard isFinal else {
      return open[index].tasks[number].state = .leased(
        to: member, until: min(time + charter.rules.lease, limit), limit: limit)
    }
    let message = json["message"].text.cut(to: task.isForAgent ? SwarmTask.resultBytesMax : 400)
    guard json["succeeded"] == true else { return fail(index, number, message) }
    (open[index].tasks[number].state, open[index].tasks[number].message) = (.done, message)
    totals["tasksDone", default: 0] += 1
    let remembers =
      !task.spec["apply"].items.isEmpty && (placements.count < Self.placementsMax || placements[task.subject] != nil)
    if remembers || task.spec["delete"].items.first?["name"].text.contains("/") == false {
      placements[task.subject] = remembers ? member : nil
    }
    note("task done", open[index].id, "\(task.doneEventPrefix)\(member): \(message)")
  }

  private mutating func fail(_ index: Int, _ number: Int, _ message: String) {
    let task = open[index].tasks[number]
    let attempts = task.holders.count
    assert(attempts > 0, "only a task that has been leased can fail an attempt")
    let isFinal = attempts >= charter.rules.attempts
    open[index].tasks[number].state = isFinal ? .failed : .waiting(until: time + Self.retryDelay << (attempts - 1))
    open[index].tasks[number].message = message
    note("task failed", open[index].id, "\(task.name), attempt \(attempts): \(message)")
  }

  /// The `KIND/NAME` by which a task would find its member, if the swarm knows none that has it.
  public func unplacedSubject(of task: JSON) -> String? {
    let subject = SwarmTask(spec: task, isCompensation: false).subject
    return task["member"] == nil && placements[subject] == nil ? subject : nil
  }

  /// Finds a member for a task. It waits while none has free capacity.
  private mutating func lease(_ index: Int, _ number: Int) {
    let task = open[index].tasks[number]
    var able = charter.seats.filter { !$0.isInvited && $0.capacity > 0 }
    if let pinned = task.spec["member"]?.stringValue {
      able = charter.seats.filter { $0.name == pinned && !$0.isInvited }
    } else if task.holders.isEmpty, let home = able.first(where: { $0.name == placements[task.subject] }) {
      able = [home]
    } else if able.contains(where: { !task.holders.contains($0.name) }) {
      able.removeAll { task.holders.contains($0.name) }
    }
    guard !able.isEmpty else {
      (open[index].tasks[number].state, open[index].tasks[number].message) = (.failed, "no member can carry it out")
      return
    }
    var load: [String: UInt64] = [:]
    for other in open.lazy.flatMap(\.tasks) {
      if case .leased(let member, _, _) = other.state { load[member, default: 0] += 1 }
    }
    let needs = NodeLoad.Amounts(task.spec["needs"])
    let isTied = task.spec["member"] != nil || able.count == 1
    if version >= 2, !isTied || !needs.isZero {
      return place(index, number, among: able, running: load, needs: needs)
    }
    // A member without capacity still carries out what names it.
    let free = able.map { max(1, $0.capacity) - min(max(1, $0.capacity), load[$0.name] ?? 0) }
    let total = free.reduce(0, +)
    guard total > 0 else { return }
    var draw = cluster.hash(Array("\(swarm.hex) \(height) \(open[index].id) \(number)".utf8)).first.first % total
    for (seat, share) in zip(able, free) {
      guard draw < share else {
        draw -= share
        continue
      }
      return grantLease(index, number, to: seat.name)
    }
  }

  /// By what is free on the members' nodes. It fails if none has what it needs within its timeout.
  private mutating func place(
    _ index: Int, _ number: Int, among able: [Seat], running: [String: UInt64], needs: NodeLoad.Amounts
  ) {
    guard let heard = reportingSeats else { return }
    let answering = able.filter { seat in heard.contains { $0.name == seat.name } }
    // Those that have been tried are better than those that are down.
    let task = open[index].tasks[number]
    let isFree = task.spec["member"] == nil && !task.holders.isEmpty
    let seats = answering.isEmpty && isFree ? heard.filter { $0.capacity > 0 } : answering
    if let seat = reserve(needs, onOneOf: seats, running: running) { return grantLease(index, number, to: seat.name) }
    guard !seats.contains(where: { loads[$0.name]?.free.covers(needs) == true }),
      case .waiting(let since) = task.state
    else { return }
    let message =
      seats.isEmpty ? "no member that can carry it out is up" : "no member has the memory and CPU that it needs"
    open[index].tasks[number].message = message
    if since == 0 {
      open[index].tasks[number].state = .waiting(until: time)
    } else if time >= since + task.timeout {
      open[index].tasks[number].state = .failed
      note("task failed", open[index].id, "\(task.name): \(message)")
    }
  }

  mutating func grantLease(_ index: Int, _ number: Int, to member: String) {
    assert(open[index].tasks[number].isWaiting, "a task has one lease at a time, and none after its end")
    let until = time + charter.rules.lease
    open[index].tasks[number].state = .leased(
      to: member, until: until, limit: until + open[index].tasks[number].timeout)
    open[index].tasks[number].holders.append(member)
  }
}

extension SwarmTask {
  /// Of an agent.
  public static let resultBytesMax = 2048

  /// How the text of its event "task done" begins. Events are replicated state, which all versions must write alike, so
  /// they cannot get a field for the task.
  public var doneEventPrefix: String { "\(name) on " }
}
