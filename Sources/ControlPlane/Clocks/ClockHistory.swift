import JSON
import Model

/// Records which dates the wall clock has shown, and when. A value without I/O.
///
/// Its own time axis is *observed time*: the milliseconds that the boot clock has counted since the history began. The
/// history is a list of periods in which the wall clock ran steadily. A new one begins when the wall clock is set and
/// when the host boots.
public struct ClockHistory: Sendable, Equatable {
  /// The wall clock and the boot clock at one moment.
  public struct Reading: Sendable, Equatable {
    public var date: Timestamp
    /// Identifies the boot from which `uptimeMilliseconds` counts.
    public var bootID: String
    public var uptimeMilliseconds: Int64

    public init(date: Timestamp, bootID: String, uptimeMilliseconds: Int64) {
      self.date = date
      self.bootID = bootID
      self.uptimeMilliseconds = uptimeMilliseconds
    }
  }

  /// A range of observed time in which the wall clock was not set.
  private struct Period: Equatable {
    var start: Int64
    var end: Int64
    /// The date at `start`, in milliseconds since the Unix epoch.
    var firstDate: Int64

    var lastDate: Int64 { firstDate + end - start }
  }

  static let periodsMax = 1000
  /// The number of latest periods that are never dropped to stay within ``periodsMax``.
  private static let recentPeriodCount = 100
  /// The clocks are not read at the same instant, so a smaller difference does not count as a jump.
  private static let toleranceMilliseconds: Int64 = 1000

  /// The periods before the current one, oldest first.
  private var earlier: [Period] = []
  private var current: Period
  private var bootID: String
  private var uptimeMilliseconds: Int64

  /// Begins a history at a reading.
  public init(_ reading: Reading) {
    current = Period(start: 0, end: 0, firstDate: reading.date.milliseconds)
    bootID = reading.bootID
    uptimeMilliseconds = reading.uptimeMilliseconds
  }

  /// The date that the wall clock showed at the last reading.
  public var date: Timestamp { Timestamp(milliseconds: current.lastDate) }

  /// Adds the time since the last reading. Nothing is added across a reboot, since only the wall clock could tell it.
  ///
  /// - Returns: How far the wall clock has jumped since the last reading, or `nil` if it has run steadily.
  @discardableResult
  public mutating func advance(to reading: Reading) -> Duration? {
    let elapsed = reading.bootID == bootID ? max(0, reading.uptimeMilliseconds - uptimeMilliseconds) : 0
    bootID = reading.bootID
    uptimeMilliseconds = reading.uptimeMilliseconds
    let jump = reading.date.milliseconds - (current.lastDate + elapsed)
    guard abs(jump) > Self.toleranceMilliseconds else {
      current.end += elapsed
      return nil
    }
    earlier.append(current)
    current = Period(start: current.end, end: current.end + elapsed, firstDate: reading.date.milliseconds - elapsed)
    if earlier.count >= Self.periodsMax { dropOnePeriod() }
    return .milliseconds(jump)
  }

  /// Returns the observed time since the wall clock showed `date`. Where that is uncertain, it returns the younger age.
  ///
  /// - A date that the clock has shown more than once counts from the last time.
  /// - A date that it has never shown counts from the nearest dates that it has shown, whichever of them came later.
  ///   So a date from before the history is as old as the history, and a date that is still to come has no age.
  public func age(of date: Timestamp) -> Duration {
    .milliseconds(current.end - observedTime(at: date.milliseconds))
  }

  private func observedTime(at date: Int64) -> Int64 {
    let periods = earlier + [current]
    if let period = periods.last(where: { $0.firstDate <= date && date <= $0.lastDate }) {
      return period.start + (date - period.firstDate)
    }
    let before = periods.filter { $0.lastDate < date }.max { $0.lastDate < $1.lastDate }
    let after = periods.filter { $0.firstDate > date }.min { $0.firstDate < $1.firstDate }
    return max(before?.end ?? 0, after?.start ?? 0)
  }

  /// Drops the old period that leaves the smallest gap. Its dates then count from the end of that gap.
  private mutating func dropOnePeriod() {
    func gap(without index: Int) -> Int64 { earlier[index + 1].start - earlier[index - 1].end }
    let candidates = 1..<earlier.count - Self.recentPeriodCount
    if let index = candidates.min(by: { gap(without: $0) < gap(without: $1) }) { earlier.remove(at: index) }
  }
}

extension ClockHistory {
  private static let format: Int64 = 1
  /// The accepted range of stored times, in which no sum overflows.
  private static let storedRange: ClosedRange<Int64> = -(1 << 50)...(1 << 50)

  var json: JSON {
    let periods = (earlier + [current]).map { period -> JSON in
      ["start": .integer(period.start), "end": .integer(period.end), "firstDate": .integer(period.firstDate)]
    }
    return [
      "format": .integer(Self.format), "bootID": .string(bootID), "uptimeMilliseconds": .integer(uptimeMilliseconds),
      "periods": .array(periods),
    ]
  }

  init(_ json: JSON) throws(APIError) {
    let damaged = APIError(.internal, "it is damaged, or of a later version")
    func time(_ value: JSON?) throws(APIError) -> Int64 {
      guard let time = value?.integerValue, Self.storedRange.contains(time) else { throw damaged }
      return time
    }
    var periods: [Period] = []
    for item in json["periods"]?.arrayValue ?? [] {
      let period = try Period(start: time(item["start"]), end: time(item["end"]), firstDate: time(item["firstDate"]))
      guard period.start >= periods.last?.end ?? 0, period.end >= period.start else { throw damaged }
      periods.append(period)
    }
    guard json["format"]?.integerValue == Self.format, let bootID = json["bootID"]?.stringValue,
      let current = periods.popLast()
    else { throw damaged }
    self.earlier = periods
    self.current = current
    self.bootID = bootID
    uptimeMilliseconds = try time(json["uptimeMilliseconds"])
  }
}
