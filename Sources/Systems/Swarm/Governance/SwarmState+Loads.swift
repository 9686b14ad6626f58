import JSON
import Model

/// A member's last report of the memory and CPU that are free on its node.
public struct NodeLoad: Sendable {
  /// An amount of memory and an amount of CPU.
  public struct Amounts: Sendable {
    /// Larger amounts are cut to this, so that no report can make the arithmetic of placing overflow.
    private static let limit: UInt64 = 1 << 50

    /// The memory in bytes.
    var memory: UInt64
    /// The CPU in thousandths of a core.
    var cpu: UInt64

    init(memory: UInt64, cpu: UInt64) {
      self.memory = min(memory, Self.limit)
      self.cpu = min(cpu, Self.limit)
    }

    /// Reads the fields `memory` and `cpu`, which are quantities such as `2Gi`. A missing one counts as zero.
    init(_ needs: JSON?) {
      self.init(
        memory: UInt64(clamping: needs?["memory"].flatMap { Quantity.parse($0, .bytes) } ?? 0),
        cpu: UInt64(clamping: needs?["cpu"].flatMap { Quantity.parse($0, .cpu) } ?? 0))
    }

    var isZero: Bool { memory == 0 && cpu == 0 }

    func covers(_ needs: Amounts) -> Bool { memory >= needs.memory && cpu >= needs.cpu }

    mutating func subtract(_ needs: Amounts) {
      assert(covers(needs), "only what is free can be reserved")
      memory -= needs.memory
      cpu -= needs.cpu
    }
  }

  /// The time between a member's reports while the swarm needs them, in milliseconds.
  public static let interval: UInt64 = 3000

  var free: Amounts
  /// The swarm's time when the report was executed.
  public let time: UInt64

  init(_ json: JSON, at time: UInt64) {
    free = Amounts(memory: json["memory"].count, cpu: json["cpu"].count)
    self.time = time
  }

  public var json: JSON { ["memory": .count(free.memory), "cpu": .count(free.cpu), "time": .time(time)] }
}

/// Places tasks and agents by the resources that are free on the members' nodes, from version 2 of the protocol.
extension SwarmState {
  /// How long placing waits for the reports of further members, which may be down, in milliseconds.
  private static let reportWaitPeriod: UInt64 = 1000
  /// How long a report counts as recent, in milliseconds.
  private static let reportLifetime = 3 * NodeLoad.interval
  /// The CPU that is added to every report, in thousandths of a core. A node without idle cores still gets work done.
  private static let cpuAllowance: UInt64 = 100

  /// Whether members should report their loads, because something is to be placed or agents are at work.
  public var needsLoads: Bool { placingSince != nil }

  /// The members that have reported recently, or `nil` while it is worth waiting for more reports.
  var reportingSeats: [Seat]? {
    let joined = charter.seats.filter { !$0.isInvited }
    let reporting = joined.filter { hasReported($0.name) }
    if reporting.count == joined.count { return reporting }
    let hasWaitedEnough = time >= (placingSince ?? time) + Self.reportWaitPeriod
    return hasWaitedEnough && !reporting.isEmpty ? reporting : nil
  }

  /// Returns whether the member has reported its load recently.
  public func hasReported(_ member: String) -> Bool {
    guard let load = loads[member] else { return false }
    return time <= load.time + Self.reportLifetime
  }

  /// Updates ``needsLoads``, and drops the reports of former members.
  mutating func updateLoadDemand() {
    let hasTasks = open.contains { $0.tasks.contains(where: \.needsLoads) }
    let lacksAgents = charter.agents.contains { group in
      agents.count { $0.group == group.name && $0.isAwake } < group.minimum
    }
    if !hasTasks, !lacksAgents {
      placingSince = nil
    } else if placingSince == nil || !loads.keys.contains(where: hasReported) {
      // The wait for the other members begins with the first report, also after a time without a quorum.
      placingSince = time
    }
    loads = loads.filter { charter.seat($0.key) != nil }
  }

  /// Chooses the member with the most room, and counts `needs` as used there until its next report.
  ///
  /// A member's free memory and CPU are each taken as a share of the most that any of the members has. Its score is the
  /// smaller share times its unused capacity. Of members with equal scores, the first is chosen.
  ///
  /// - Parameter running: the number of tasks or agents that each member has already.
  /// - Returns: `nil` if no member has both the resources and unused capacity.
  mutating func reserve(_ needs: NodeLoad.Amounts, onOneOf seats: [Seat], running: [String: UInt64]) -> Seat? {
    let offers = seats.compactMap { seat in loads[seat.name].map { (seat: seat, free: $0.free) } }
    let memoryMax = max(1, offers.map(\.free.memory).max() ?? 0)
    let cpuMax = Self.cpuAllowance + (offers.map(\.free.cpu).max() ?? 0)
    var bestSeat: Seat?
    var bestScore: UInt64 = 0
    for (seat, free) in offers where free.covers(needs) {
      let capacity = max(1, seat.capacity)
      let unusedCapacity = capacity - min(capacity, running[seat.name] ?? 0)
      let memoryPerMille = free.memory * 1000 / memoryMax
      let cpuPerMille = (Self.cpuAllowance + free.cpu) * 1000 / cpuMax
      let score = (1 + min(memoryPerMille, cpuPerMille)) * unusedCapacity
      if score > bestScore {
        bestSeat = seat
        bestScore = score
      }
    }
    guard let bestSeat else { return nil }
    loads[bestSeat.name]?.free.subtract(needs)
    return bestSeat
  }
}

extension SwarmTask {
  /// Whether the swarm needs the members' reports to place this task, or to notice that its agent's member is silent.
  fileprivate var needsLoads: Bool {
    if isForAgent { return !isOver }
    return isWaiting && (spec["member"] == nil || spec["needs"] != nil)
  }
}
