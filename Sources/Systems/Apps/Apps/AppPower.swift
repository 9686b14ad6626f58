import AppDevices

/// An app's power mode and wake-up sources.
struct AppPower {
  enum Mode: Int32 {
    case active = 0
    case idle, lightSleep, deepSleep, hibernation
  }

  var mode = Mode.active
  /// A hint that has no effect on a host.
  var isLow = false
  /// Counted from the start of a sleep.
  var wakeMilliseconds: Int32?
  var wakePins: [Int32: PinWait.Edge] = [:]

  var hasWakeSource: Bool { wakeMilliseconds != nil || !wakePins.isEmpty }
}
