import Automata
import DeviceProtocol

/// The inputs of one automaton that follow pins and sensors. It decides when each is read, and whether it works.
final class BoundInputs {
  struct Reading {
    let binding: PortBinding
    let value: AutomatonValue
    /// Whether this is the value with which the automaton starts, which is not an event.
    let isInitial: Bool
  }

  /// How often a reading is tried in quick succession before the attempts slow down.
  private static var quickAttempts: Int { 3 }
  private static var quickRetryMilliseconds: UInt64 { 500 }
  /// The longest time between two attempts. An input without `silent_after` may also fail for this long.
  private static var slowRetryMilliseconds: UInt64 { 10_000 }
  /// The most changes of a debounced pin that one reading passes on. The others follow at once.
  private static var changesMax: Int64 { 16 }

  /// One bound input, with its schedule and the record of its attempts.
  private final class Port {
    let source: InputSource
    let variable: Variable
    /// The board's time at which the source is asked next.
    var dueAt: UInt64 = 0
    /// When the measurement that is under way began.
    var startedAt: UInt64?
    var answeredAt: UInt64?
    var needsSetup = true
    var awaitsInitialValue = false
    /// The number of failed attempts in a row, and when the first of them failed.
    var failures = 0
    var failingSince: UInt64 = 0
    var isFailing = false
    /// Whether the last reading was beyond what the variable can hold.
    var isOutOfRange = false
    /// The pulses or changes of the pin that have been counted, but not passed on yet.
    var backlog: Int64 = 0

    init(_ source: InputSource, _ variable: Variable) {
      self.source = source
      self.variable = variable
    }

    var interval: UInt64 { max(1, UInt64(source.binding.rate)) }
  }

  private let device: Device
  private var ports: [Port] = []

  init(on device: Device) { self.device = device }

  /// Checks a binding against the board, without touching the hardware, and adds it.
  func add(_ binding: PortBinding, for variable: Variable) throws(StoredAutomaton.Refusal) {
    ports.append(Port(try InputSource.make(for: binding, of: variable.name, on: device), variable))
  }

  /// The inputs that have fallen silent because their hardware does not answer, or that cannot hold its readings.
  var failing: [Name] { ports.filter { $0.isFailing }.map { $0.variable.name } }

  func isOutOfRange(_ name: Name) -> Bool { ports.contains { $0.isOutOfRange && $0.variable.name == name } }

  /// Whether an input still has no reading since the start, because its sensor is slow or is being retried.
  var awaitsInitialValues: Bool { ports.contains { $0.awaitsInitialValue } }

  /// The board's time at which the next reading is due, or `nil` if there are no inputs.
  var deadline: UInt64? {
    var first: UInt64?
    for port in ports { first = min(first ?? .max, port.dueAt) }
    return first
  }

  /// Makes all readings due, for a start of the automaton.
  func restart() {
    for port in ports {
      port.source.abandonMeasurement()
      port.dueAt = 0
      port.startedAt = nil
      port.needsSetup = true
      port.awaitsInitialValue = true
      port.backlog = 0
    }
  }

  /// Takes the readings that are due. A sensor that does not answer gives no reading, so that its input can time out.
  ///
  /// - Parameter engine: The engine that holds the totals of pulse counters.
  func read(at now: UInt64, for engine: Engine) -> [Reading] {
    var readings: [Reading] = []
    for port in ports where port.dueAt <= now {
      let binding = port.source.binding
      let startedAt = port.startedAt ?? now
      let sample = port.source.sample(at: now, isFirst: port.needsSetup)
      port.startedAt = nil
      port.needsSetup = false
      var values: [AutomatonValue] = []
      var hasMoreChanges = false
      switch sample {
      case .waiting(let time):
        port.startedAt = binding.isWatched ? time : startedAt
        port.dueAt = time
        // An automaton does not wait for the first interval of a rate, which can be long.
        if binding.isWatched { port.awaitsInitialValue = false }
        continue
      case .failed:
        noteFailedAttempt(of: port, at: now)
        continue
      case .value(let value): values = [Self.rounded(value, for: port.variable.type)]
      case .increase(let count):
        port.backlog &+= count
        values = [Self.adding(port.backlog, to: engine.value(binding.variable))]
      case .changes(let count, let isActive):
        port.backlog = max(port.backlog + Int64(count), 1)
        while port.backlog > 0, values.count < Self.changesMax {
          values.append(.bool(isActive == (port.backlog % 2 == 1)))
          port.backlog -= 1
        }
        hasMoreChanges = port.backlog > 0
      }
      port.isOutOfRange = !Self.fits(values[0], port.variable.type)
      if port.isOutOfRange {
        device.failedReadings += 1
      } else {
        if case .increase = sample { port.backlog = 0 }
        for value in values {
          readings.append(Reading(binding: binding, value: value, isInitial: port.awaitsInitialValue))
        }
      }
      port.dueAt = hasMoreChanges ? now + 1 : max(startedAt + port.interval, now + 1)
      port.answeredAt = now
      port.awaitsInitialValue = false
      port.failures = 0
      port.isFailing = port.isOutOfRange
    }
    return readings
  }

  /// Marks an input as failing because its variable did not accept a reading.
  func noteFailure(of variable: Int) {
    for port in ports where port.source.binding.variable == variable { port.isFailing = true }
  }

  /// Schedules the next attempt, and marks the input as failing once it has been silent for too long.
  private func noteFailedAttempt(of port: Port, at now: UInt64) {
    if port.failures == 0 { port.failingSince = now }
    port.failures = min(port.failures + 1, Self.quickAttempts)
    port.needsSetup = true
    port.isOutOfRange = false
    let isRetrying = port.failures < Self.quickAttempts
    port.dueAt = now + min(port.interval, isRetrying ? Self.quickRetryMilliseconds : Self.slowRetryMilliseconds)
    if !isRetrying { port.awaitsInitialValue = false }
    guard let answeredAt = port.answeredAt else {
      // Hardware that has never answered gets no grace period, so that firmware which breaks it fails its trial.
      port.isFailing = !isRetrying
      return
    }
    let silentAfter = UInt64(clamping: port.variable.silentAfter)
    let silentAt = silentAfter > 0 ? answeredAt + silentAfter : port.failingSince + Self.slowRetryMilliseconds
    port.isFailing = now >= silentAt
    if !port.isFailing { port.dueAt = min(port.dueAt, silentAt) }
  }

  /// Adds pulses to a total. The result fits no variable if it overflows.
  private static func adding(_ pulses: Int64, to total: AutomatonValue) -> AutomatonValue {
    if case .float64(let number) = total { return .float64(number + Double(pulses)) }
    guard case .int64(let number)? = total.converted(to: .int64) else { return .void }
    let sum = number.addingReportingOverflow(pulses)
    return sum.overflow ? .void : .int64(sum.partialValue)
  }

  private static func fits(_ value: AutomatonValue, _ type: ValueType) -> Bool {
    guard let converted = value.converted(to: type) else { return false }
    guard case .float32(let number) = converted else { return true }
    return number.isFinite
  }

  /// Rounds a reading for an integer variable, which would otherwise cut its fraction off.
  private static func rounded(_ value: AutomatonValue, for type: ValueType) -> AutomatonValue {
    guard case .float64(let number) = value, type == .int32 || type == .int64 else { return value }
    return .float64(number.rounded())
  }
}
