import CommonSchema
import ContainersSchema
import Control
import Gateway
import Model

/// Computes a sample for each declared workload from two consecutive rounds of readings. It does no I/O.
struct WorkloadMeter {
  /// The longest gap between two rounds that still gives samples. It is far longer than a round with 10,000 workloads
  /// takes.
  static let pauseMillisecondsMax: Int64 = 60_000

  private let kinds: KindRegistry
  private var previous: UsageRound?

  init(kinds: KindRegistry) { self.kinds = kinds }

  /// Returns each workload's sample for the time since the previous round, and keeps this round for the next call.
  mutating func take(_ round: UsageRound) -> [ResourceKey: Sample] {
    guard let previous = exchange(&previous, with: round),
      let span = Sample.span(
        from: previous.at.milliseconds, to: round.at.milliseconds, atMost: Self.pauseMillisecondsMax)
    else { return [:] }
    let supervisors = Self.supervisorCounts(round)
    var totals: [ResourceKey: [Measure: Double]] = [:]
    var continued: Set<ResourceKey> = []
    for (uid, reading) in round.readings where reading.usage.taskCount > supervisors[uid] ?? 0 {
      guard let subject = subject(of: reading, in: round) else { continue }
      let earlier = previous.readings[uid]
      totals[subject, default: [:]].merge(Self.values(reading, since: earlier), uniquingKeysWith: +)
      if earlier != nil { continued.insert(subject) }
    }
    // A workload that is new in this round has no rates yet, and may not have existed when the span began.
    return totals.filter { continued.contains($0.key) }.mapValues { Sample(span, $0) }
  }

  /// Returns the workload whose history includes a reading, or `nil` if the reading of its cell already includes it.
  private func subject(of reading: UsageRound.Reading, in round: UsageRound) -> ResourceKey? {
    guard let madeBy = reading.annotations[Gateway.madeBy] else { return reading.key }
    if let host = reading.host, round.readings[host]?.annotations[Gateway.madeBy] == madeBy { return nil }
    return kinds.maker(of: reading.key, annotations: reading.annotations) ?? reading.key
  }

  /// Returns the number of supervisors in each cell and its inner cells. A supervisor stays when nothing else runs in
  /// its cell.
  private static func supervisorCounts(_ round: UsageRound) -> [WorkloadID: Int] {
    var counts: [WorkloadID: Int] = [:]
    for (uid, reading) in round.readings where reading.key.kind == V1.Cell.kind {
      for cell in sequence(first: uid, next: { round.readings[$0]?.host }) { counts[cell, default: 0] += 1 }
    }
    return counts
  }

  /// Returns the memory of a reading, and its rates since the earlier reading.
  private static func values(_ reading: UsageRound.Reading, since earlier: UsageRound.Reading?) -> [Measure: Double] {
    var values: [Measure: Double] = [.memory: Double(reading.usage.memoryBytes)]
    guard let earlier, case let seconds = (reading.at - earlier.at) / .seconds(1), seconds > 0 else { return values }
    func rate(_ counter: (WorkloadUsage) -> UInt64?) -> Double? {
      // Counters begin again when a process restarts.
      guard let now = counter(reading.usage), let before = counter(earlier.usage), now >= before else { return nil }
      return Double(now - before) / seconds
    }
    values[.cpu] = rate { $0.cpuNanoseconds }.map { $0 / 1e6 }
    values[.diskRead] = rate(\.diskReadBytes)
    values[.diskWritten] = rate(\.diskWrittenBytes)
    values[.networkReceived] = rate(\.receivedBytes)
    values[.networkSent] = rate(\.sentBytes)
    values[.networkLoopback] = rate(\.loopbackBytes)
    return values
  }
}
