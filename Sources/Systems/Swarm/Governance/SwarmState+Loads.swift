import JSON
import Model

/// What a member has last said is free on its node.
public struct NodeLoad: Sendable {
  public struct Amounts: Sendable {
    private static let limit: UInt64 = 1 << 50

    /// In bytes.
    var memory: UInt64
    /// In thousandths of a core.
    var cpu: UInt64

    init(memory: UInt64, cpu: UInt64) {
      self.memory = min(memory, Self.limit)
      self.cpu = min(cpu, Self.limit)
    }

    /// From quantities such as `2Gi`.
    init(_ needs: JSON?) {
      self.init(
        memory: UInt64(clamping: needs?["memory"].flatMap { Quantity.parse($0, .bytes) } ?? 0),
        cpu: UInt64(clamping: needs?["cpu"].flatMap { Quantity.parse($0, .cpu) } ?? 0))
    }

    var isZero: Bool { memory == 0 && cpu == 0 }

    func covers(_ needs: Amounts) -> Bool { memory >= needs.memory && cpu >= needs.cpu }
  }

  /// Members report this often, in milliseconds, while tasks wait.
  public static let interval: UInt64 = 3000

  var free: Amounts
  public let time: UInt64

  init(_ json: JSON, at time: UInt64) {
    free = Amounts(memory: json["memory"].count, cpu: json["cpu"].count)
    self.time = time
  }

  public var json: JSON { ["memory": .count(free.memory), "cpu": .count(free.cpu), "time": .time(time)] }
}

/// Where there is room. From version 2 on.
extension SwarmState {
  /// How long the others wait for the report of a member that is down.
  private static let reportPeriod: UInt64 = 1000

  /// Whether something is to be placed, or agents are at work, so that members should report.
  public var needsLoads: Bool { placingSince != nil }

  /// Those that have reported lately; `nil` while it is worth waiting for more.
  var reportingSeats: [Seat]? {
    let able = charter.seats.filter { !$0.isInvited }
    let heard = able.filter { hasReported($0.name) }
    guard heard.count == able.count || !heard.isEmpty && time >= (placingSince ?? time) + Self.reportPeriod else {
      return nil
    }
    return heard
  }

  public func hasReported(_ member: String) -> Bool {
    loads[member].map { time <= $0.time + 3 * NodeLoad.interval } == true
  }

  mutating func notePlacing() {
    let hasTasks = open.contains { initiative in
      initiative.tasks.contains { task in
        guard case .waiting = task.state else { return task.isForAgent && !task.isOver }
        return task.isForAgent || task.spec["member"] == nil || task.spec["needs"] != nil
      }
    }
    let lacksAgents = charter.agents.contains { group in
      agents.count { $0.group == group.name && $0.isAwake } < group.minimum
    }
    // The wait for the others begins with the first report, also after a time without a quorum.
    let since = loads.keys.contains(where: hasReported) ? placingSince : nil
    placingSince = hasTasks || lacksAgents ? since ?? time : nil
    loads = loads.filter { charter.seat($0.key) != nil }
  }

  /// The member with the best share of the scarcer of memory and CPU, weighted by its free capacity. What it is given
  /// counts as used until its next report.
  ///
  /// - Parameter running: how much each is at already.
  mutating func roomiest(of seats: [Seat], running: [String: UInt64], for needs: NodeLoad.Amounts) -> Seat? {
    let offers = seats.compactMap { seat in loads[seat.name].map { (seat: seat, free: $0.free) } }
    // A node without idle cores still gets work done.
    let floor: UInt64 = 100
    let memoryMax = max(1, offers.map(\.free.memory).max() ?? 0)
    let cpuMax = floor + (offers.map(\.free.cpu).max() ?? 0)
    var best: (seat: Seat, score: UInt64)?
    for (seat, free) in offers where free.covers(needs) {
      let capacity = max(1, seat.capacity)
      let places = capacity - min(capacity, running[seat.name] ?? 0)
      let share = 1 + min(free.memory * 1000 / memoryMax, (floor + free.cpu) * 1000 / cpuMax)
      if share * places > best?.score ?? 0 { best = (seat, share * places) }
    }
    guard let seat = best?.seat else { return nil }
    loads[seat.name]?.free.memory -= needs.memory
    loads[seat.name]?.free.cpu -= needs.cpu
    return seat
  }
}
