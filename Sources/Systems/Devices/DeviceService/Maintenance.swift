import Calendar
import DevicesSchema
import JSON
import Model
import TimeZones

/// The weekly periods in which a device may be disrupted.
struct Maintenance: Sendable, Equatable {
  private struct Window: Sendable, Equatable {
    /// 1 is Monday.
    var weekdays: [Int]
    var hour: Int
    var minute: Int
    var milliseconds: Int64
  }

  private static let dayNames = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]

  private let zone: ZoneRule
  private var windows: [Window] = []

  init(_ spec: V1.Device.Spec.Maintenance) throws(APIError) {
    do { zone = try TimeZones.rule(named: spec.timeZone) } catch {
      throw .invalid("spec.maintenance.timeZone", "is an \(error)")
    }
    for (index, window) in spec.windows.enumerated() {
      let (path, start) = ("spec.maintenance.windows[\(index)]", window.start)
      let parts = start.split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count == 2, parts[1].count == 2, parts.joined().allSatisfy(\.isNumber), let hour = Int(parts[0]),
        let minute = Int(parts[1]), hour < 24, minute < 60
      else { throw .invalid("\(path).start", "is \"\(start)\"", accepted: "a time of day from 00:00 to 23:59") }
      guard case let length = window.duration.inMilliseconds, (1000...7 * 86_400_000).contains(length) else {
        throw .invalid("\(path).duration", "is out of range", accepted: "1s to 7d")
      }
      let days = window.has(.days) ? window.days.map(\.rawValue) : Self.dayNames
      let weekdays = (1...7).filter { days.contains(Self.dayNames[$0 - 1]) }
      windows.append(Window(weekdays: weekdays, hour: hour, minute: minute, milliseconds: length))
    }
  }

  /// A window opens when the clocks first show its start, or jump past it, and lasts its duration in real time.
  ///
  /// - Returns: `now` while a window is open, otherwise the next start of one.
  func next(from now: Timestamp) -> Timestamp {
    let today = zone.localTime(at: now.milliseconds.flooredQuotient(1000)).date.days
    var next: Timestamp?
    for date in (today - 8...today + 8).map(CivilDate.init(days:)) {
      for window in windows where window.weekdays.contains(date.weekday) {
        let start = zone.instants(of: CivilTime(date: date, hour: window.hour, minute: window.minute)).first * 1000
        guard now.milliseconds < start + window.milliseconds else { continue }
        let open = max(now, Timestamp(milliseconds: start))
        next = min(next ?? open, open)
      }
    }
    return next ?? now
  }
}
