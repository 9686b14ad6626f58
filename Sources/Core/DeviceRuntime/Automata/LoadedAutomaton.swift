import Automata
import Bytes
import DataItems
import DeviceProtocol
import Script

/// One automaton on a device: its engine, its clock, and its events as messages.
final class LoadedAutomaton {
  let name: [UInt8]
  let run: UInt32
  let sha256: [UInt8]
  /// The number of its file.
  let slot: Int
  private(set) var engine: Engine
  /// What it is to do as soon as the time of day is known, which its schedules need.
  var awaited: ExecutionState?

  private let device: Device
  private let hardware: ScriptHardware
  private let tickLength: Int64
  /// The engine's clock minus the board's. A snapshot brings its own time.
  private var clockOffset: Int64 = 0
  private var nextTick: Int64 = 0
  private var startedAt: Int64 = 0
  /// The last script error, which is not reported again for a while: a body fails a hundred times a second.
  private var lastFault: (message: [UInt8], time: Int64)?

  init(_ stored: StoredAutomaton, _ automaton: CompiledAutomaton, slot: Int, on device: Device) {
    (run, self.slot, self.device) = (stored.run, slot, device)
    name = stored.name
    sha256 = SHA256.digest(stored.bytes)
    tickLength = Int64(stored.tick)
    hardware = ScriptHardware(device.board.peripherals)
    let traits = device.board.traits
    let budget = Budget(
      instructions: min(100_000, traits.tickInstructionsMax), memory: traits.scriptBytesMax,
      stringLength: min(traits.scriptBytesMax / 4, 4096), nestedRuns: 8, logVolume: 2048)
    let options = EngineOptions(
      seed: stored.seed, budget: budget, epoch: device.wallTime.map { Int64($0) - Int64(device.now) } ?? 0,
      observed: Observation(rawValue: Observation.all.rawValue & ~Observation.inputs.rawValue),
      tickInstructions: traits.tickInstructionsMax)
    engine = Engine(automaton, options: options, hardware: hardware)
  }

  var time: Int64 { Int64(device.now) &+ clockOffset }
  var isActive: Bool { engine.execution == .running || engine.execution == .paused }
  var lacksTimeOfDay: Bool { device.wallTime == nil && engine.model.site != nil }

  // MARK: Running

  func start(in state: StateIndex? = nil) throws(EngineError) {
    try engine.start(at: time, in: state)
    (startedAt, awaited) = (time, nil)
  }

  /// Starts it now, or when the time of day is known.
  func begin(_ wanted: ExecutionState) {
    guard wanted == .running || wanted == .paused else { return }
    awaited = wanted
    guard !lacksTimeOfDay else { return }
    try? start()
    if wanted == .paused { try? engine.pause(at: time) }
  }

  func tick() {
    engine.tick(at: time)
    // Ticks keep their period, unless the automaton has rested or the board was late.
    nextTick = time >= nextTick && time &- nextTick < tickLength ? nextTick &+ tickLength : time &+ tickLength
  }

  /// - Returns: the board's time of the next tick that may have an effect.
  func advance() -> UInt64? {
    followWallClock()
    if let awaited, !lacksTimeOfDay {
      begin(awaited)
      device.post(status)
    }
    if time >= max(nextTick, engine.restsUntil) { tick() }
    reportEvents()
    let due = max(nextTick, engine.restsUntil)
    guard due != .max else { return nil }
    let (wait, isFar) = due.subtractingReportingOverflow(time)
    return isFar ? nil : device.now &+ UInt64(max(0, wait))
  }

  func save() throws(EngineError) -> [UInt8] {
    // A resting engine does not know how much of its timers has passed.
    if time < engine.restsUntil { engine.tick(at: time) }
    return try engine.snapshot().bytes
  }

  func restore(_ bytes: [UInt8]) throws(EngineError) {
    try engine.restore(try Snapshot(bytes))
    clockOffset = engine.now &- Int64(device.now)
    (nextTick, startedAt, awaited) = (time, time, nil)
    followWallClock()
  }

  /// An engine's time of day is fixed when it is made, so a clock that was set needs a new engine.
  private func followWallClock() {
    guard let wall = device.wallTime else { return }
    var options = engine.options
    options.epoch = Int64(wall) &- time
    guard (options.epoch &- engine.options.epoch).magnitude > 1000 else { return }
    // The model of a device form has no states, and does not tell whether there is a site.
    guard engine.model.site != nil || engine.model.states.isEmpty else { return }
    reportEvents()
    let next = Engine(engine.automaton, options: options, hardware: hardware)
    guard let snapshot = try? engine.snapshot(), (try? next.restore(snapshot)) != nil else { return }
    _ = next.takeEvents()
    engine = next
  }

  /// Gives variables the values of those with the same name, type and direction.
  func keepVariables(of old: Engine) {
    for (index, variable) in engine.automaton.variables.enumerated() {
      guard let before = old.automaton.variable(named: variable.name),
        old.automaton.variables[before].type == variable.type,
        old.automaton.variables[before].direction == variable.direction
      else { continue }
      try? engine.apply(.keep(variable: index, old.ownValue(before)), at: time)
    }
  }

  func state(named name: [UInt8]) -> StateIndex? {
    for index in 0..<Automaton.countMax {
      let other = engine.automaton.name(of: StateIndex(index))
      if other.isEmpty { break }
      if other == name { return StateIndex(index) }
    }
    return nil
  }

  // MARK: Messages

  var variables: [NamedValue] {
    engine.automaton.variables.enumerated().map { NamedValue($1.name, engine.value($0)) }
  }

  var status: Message {
    var status = RunStatus(run: run)
    status.execution = engine.execution.rawValue
    status.state = engine.currentState.raw &+ 1
    status.uptime = isActive ? UInt64(max(0, time &- startedAt)) : 0
    (status.transitions, status.ticks) = (engine.transitionCount, engine.tickCount)
    status.errors = UInt32(clamping: engine.errorCount)
    status.variables = variables
    return .status(status)
  }

  var telemetry: Message {
    var telemetry = RunTelemetry(run: run, time: device.timestamp)
    telemetry.heapFree = UInt32(clamping: device.board.heap.free)
    telemetry.heapTotal = UInt32(clamping: device.board.heap.total)
    telemetry.tickRate = UInt32(1000 / tickLength)
    telemetry.variables = variables
    return .telemetry(telemetry)
  }

  func reportEvents() {
    guard !engine.events.isEmpty else { return }
    var needsStatus = false
    for event in engine.takeEvents() {
      let now = device.timestamp
      switch event {
      case .transition(let index, let from, let to):
        let number = Self.number(index)
        device.post(.stateChange(run: run, from: from.raw &+ 1, to: to.raw &+ 1, transition: number, time: now))
        device.post(.transitionFired(run: run, transition: number, time: now))
      case .output(let index, let value):
        device.post(.output(run: run, variable: Self.number(index), named(index, value), time: now))
      case .variable(let index, let value):
        device.post(.variable(run: run, variable: Self.number(index), named(index, value), time: now))
      case .log(let level, let text): device.log(LogSeverity(rawValue: level.rawValue) ?? .info, source: name, text)
      case .printed(let text): device.log(.info, source: name, text)
      case .error(let error): report(error.fault)
      case .safe(let reason): device.log(.warning, source: name, .text("outputs are safe: %", .text(reason.name)))
      case .stopped(.terminalState), .stopped(.error), .faulted: needsStatus = true
      default: break
      }
    }
    // Nothing stays switched on because of an error.
    if needsStatus, engine.execution == .error {
      for command in engine.switchingOff { try? engine.apply(command, at: time) }
      reportEvents()
    }
    if needsStatus { device.post(status) }
  }

  private func report(_ fault: ScriptFault) {
    if let lastFault, lastFault.message == fault.message, time &- lastFault.time < 10_000 { return }
    lastFault = (fault.message, time)
    device.post(.error(.scriptError, text: Array(fault.message.prefix(Device.logTextBytesMax)), run: run, related: nil))
  }

  private func named(_ index: Int, _ value: AutomatonValue) -> NamedValue {
    NamedValue(engine.automaton.variables[index].name, value)
  }

  private static func number(_ index: Int) -> UInt16 { UInt16(truncatingIfNeeded: index + 1) }
}

extension EngineError {
  var refusal: (code: FailureCode, reason: [UInt8]) {
    switch self {
    case .notRunning: (.notRunning, .text("not_running"))
    case .alreadyRunning: (.alreadyRunning, .text("already_running"))
    case .notPaused: (.invalidState, .text("not_paused"))
    case .unknownVariable: (.invalidVariable, .text("no such variable"))
    case .unknownState: (.invalidState, .text("no such state"))
    case .wrongDirection: (.invalidVariable, .text("inputs are set as inputs, and other variables as variables"))
    case .typeMismatch: (.typeMismatch, .text("the value does not fit the type of the variable"))
    case .notASnapshot, .inconsistentSnapshot: (.parseError, .text("the snapshot is not valid"))
    case .foreignSnapshot: (.invalidState, .text("the snapshot is of another automaton or seed"))
    case .script(let fault): (.scriptError, fault.message)
    }
  }
}
