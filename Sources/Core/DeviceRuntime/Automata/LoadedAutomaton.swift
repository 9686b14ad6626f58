import Automata
import Bytes
import DataItems
import DeviceProtocol
import Flash
import Script

/// One automaton on a device: its engine, its clock, and its events as messages.
final class LoadedAutomaton {
  /// Beyond this many ``changes``, the oldest of the same output are dropped.
  private static var changesMax: Int { 64 }

  let name: [UInt8]
  let run: UInt32
  let sha256: [UInt8]
  /// The number of its file.
  let slot: Int
  private(set) var engine: Engine
  /// What it is to do as soon as the time of day is known, which a script has asked for.
  var awaited: ExecutionState?
  let bound: BoundPorts
  let inputReports: InputReports
  /// Those from other automata on the device.
  var connections: [LocalConnection] = []
  /// The changes of outputs that the other automata on the device have not been given yet.
  var changes: [NamedValue] = []
  /// It has started or resumed, so that the values at the ends of its connections may differ.
  var isOutOfStep = false

  /// The checkpoint from before the reset, until the automaton has caught up with the time since then.
  var recovery: Checkpoint?
  var checkpoints = CheckpointSchedule()
  /// The engine's time at which it resumed after the reset.
  var resumedAt: Int64?
  /// The inputs that still have their values from before the reset. The outputs are safe while there are any.
  var staleInputs: [Int] = []
  /// See ``holdOutputs()``.
  var isHoldingOutputs = false

  let device: Device
  let scriptOutputs: ScriptOutputs
  /// Whether it continues in its state after a reset.
  let resumes: Bool
  /// Whether it resumes or has calendar timers, which catch up after a reset.
  let keepsCheckpoint: Bool
  private let hardware: ScriptHardware
  private(set) var retained: RetainedValues
  private let retainsByDefault: Bool
  /// It was told to stop. One that has reached a terminal state keeps its pins.
  private(set) var wasStopped = false
  private let tickLength: Int64
  /// The engine's clock minus the board's. A snapshot brings its own time.
  private var clockOffset: Int64 = 0
  private var nextTick: Int64 = 0
  private var startedAt: Int64 = 0
  /// The last script error, which is not reported again for a while: a body fails a hundred times a second.
  private var lastFault: (message: [UInt8], time: Int64)?

  /// Does not touch pins or flash yet.
  init(_ stored: StoredAutomaton, _ automaton: CompiledAutomaton, slot: Int, on device: Device)
    throws(StoredAutomaton.Refusal)
  {
    bound = try BoundPorts(stored.setup.bindings, of: automaton, named: stored.name, on: device)
    inputReports = InputReports(of: automaton, bindings: stored.setup.bindings)
    (run, self.slot, self.device) = (stored.run, slot, device)
    name = stored.name
    sha256 = SHA256.digest(stored.bytes)
    tickLength = Int64(stored.tick)
    scriptOutputs = ScriptOutputs(of: stored.name, on: device)
    hardware = ScriptHardware(scriptOutputs, on: device)
    let traits = device.board.traits
    let budget = Budget(
      instructions: min(100_000, traits.tickInstructionsMax), memory: traits.scriptBytesMax,
      stringLength: min(traits.scriptBytesMax / 4, 4096), nestedRuns: 8, logVolume: 2048)
    var options = EngineOptions(
      seed: stored.seed, budget: budget, epoch: device.wallTime.map { Int64($0) - Int64(device.now) } ?? 0,
      observed: Observation(rawValue: Observation.all.rawValue & ~Observation.inputs.rawValue),
      tickInstructions: traits.tickInstructionsMax)
    options.hasTimeOfDay = device.wallTime != nil
    engine = Engine(automaton, options: options, hardware: hardware)
    resumes = stored.setup.resumes
    keepsCheckpoint = resumes || (engine.hasCalendarTimers && !device.speaksVersion1)
    retainsByDefault = stored.setup.retained == nil
    // A server of version 1 expects the initial values after a reset.
    let variables =
      stored.setup.retained ?? (device.speaksVersion1 ? [] : RetainedValues.defaults(of: automaton, besides: bound))
    retained = RetainedValues(variables, of: engine, run: run, slot: slot, on: device)
  }

  var time: Int64 { Int64(device.now) &+ clockOffset }
  var isActive: Bool { engine.execution == .running || engine.execution == .paused }

  var portProblems: [[UInt8]] {
    bound.failing.map { variable in
      let pattern: StaticString =
        bound.inputs.isOutOfRange(variable)
        ? "automaton %: the reading of % does not fit its type" : "automaton %: the pin or sensor of % does not work"
      return .text(pattern, name, variable)
    }
  }

  /// - Parameter neighbours: the other automata on the device.
  func restoreValues(beside neighbours: [LoadedAutomaton]) throws(StorageError) {
    // A reading from elsewhere may not be renewed for a long time.
    let remote = connections.filter { connection in
      retainsByDefault && !neighbours.contains { $0.name == connection.source }
    }
    let valuesTime = try retained.restore(into: engine, except: remote.map { $0.input })
    recovery = try readCheckpoint()
    // Its clock goes on from there, since the values may hold results of `now()`.
    guard valuesTime != nil || recovery != nil else { return }
    clockOffset = max(valuesTime ?? .min, recovery?.time ?? .min) &- Int64(device.now)
  }

  func saveValues() { retained.save(engine) }
  func stageValues() -> Outcome { retained.stage(engine) }

  // MARK: Running

  func start(in state: StateIndex? = nil) throws(EngineError) {
    guard !isActive else { throw .alreadyRunning }
    // A new version that continues in a state keeps the levels of the old one.
    if state == nil || engine.execution != .loaded { scriptOutputs.forgetLevels() } else { scriptOutputs.claimLines() }
    scriptOutputs.isReleased = false
    recovery = nil
    takeFirstReadings()
    try engine.start(at: time, in: state)
    noteStart()
  }

  func noteStart() {
    startedAt = time
    awaited = nil
    wasStopped = false
    staleInputs = []
  }

  func reset() {
    forgetPosition()
    scriptOutputs.forgetLevels()
    scriptOutputs.isReleased = !isActive
    engine.reset(at: time)
    takeFirstReadings()
  }

  /// They are no events.
  func takeFirstReadings() {
    bound.inputs.restart()
    inputReports.forgetReadings()
    for reading in bound.inputs.read(at: device.now, for: engine) {
      takeInitial(reading.value, at: reading.binding.variable)
    }
  }

  /// Gives an input its first value, without an event. Returns `false` if the variable does not accept the value.
  @discardableResult
  private func takeInitial(_ value: AutomatonValue, at input: Int) -> Bool {
    guard (try? engine.apply(.keep(variable: input, value), at: time)) != nil else {
      bound.inputs.noteFailure(of: input)
      return false
    }
    inputReports.noteReading(of: input)
    return true
  }

  /// Also releases the pins of one that has ended by itself.
  func stop() {
    awaited = nil
    wasStopped = true
    if isActive { try? engine.stop(at: time) }
    bound.forgetLevels()
    reportEvents()
    forgetPosition()
  }

  /// Gives up its pins and channels, without touching them.
  func releaseClaims() {
    bound.releaseClaims()
    scriptOutputs.releaseClaims()
  }

  /// Makes it safe before a reset of the board.
  func halt() {
    bound.forgetLevels()
    // The pins go first, because writing to flash takes time.
    drivePins()
    saveCheckpoint()
    if isActive { engine.makeSafe(at: time) }
    reportEvents()
    saveValues()
  }

  /// Writes an input and gives it a tick of its own, so that the next write cannot hide it.
  func take(_ value: AutomatonValue, at input: Int) throws(EngineError) {
    try engine.setInput(input, value, at: time)
    inputReports.noteReading(of: input)
    inputReports.noteChange(NamedValue(engine.automaton.variables[input].name, engine.value(input)))
    guard !device.isHalted else { return }
    tick()
    // A tick may have gone to another transition.
    for _ in 0..<Engine.ticksPerEventMax where engine.isUnread(input) { tick() }
    noteFresh(input)
  }

  /// Gives an input a value without an event. An input that can fall silent stays stale until it is written.
  func keep(_ value: AutomatonValue, at input: Int) throws(EngineError) {
    try engine.apply(.keep(variable: input, value), at: time)
    if engine.automaton.variables[input].silentAfter == 0 { noteFresh(input) }
  }

  func readPorts() {
    let readings = bound.inputs.read(at: device.now, for: engine)
    var initialized: [Int] = []
    for reading in readings where reading.isInitial {
      if takeInitial(reading.value, at: reading.binding.variable) { initialized.append(reading.binding.variable) }
    }
    for input in initialized { noteFresh(input) }
    for reading in readings where !reading.isInitial {
      let binding = reading.binding
      let value = reading.value
      let present = engine.value(binding.variable)
      // A pin is read often, and only its changes are news.
      guard !binding.isPin || value.converted(to: present.type)?.isSame(present) != true else {
        inputReports.noteReading(of: binding.variable)
        noteFresh(binding.variable)
        continue
      }
      if (try? take(value, at: binding.variable)) == nil { bound.inputs.noteFailure(of: binding.variable) }
    }
  }

  /// Whether it has not been started, was stopped, or has failed.
  var isStopped: Bool { !isActive && (engine.execution != .stopped || wasStopped) }
  private var isOff: Bool { device.isHalted || isStopped || !staleInputs.isEmpty }

  /// An engine shows safe values only once it has run.
  func shownValue(_ output: Int) -> AutomatonValue {
    (isOff ? engine.automaton.variables[output].safe : nil) ?? engine.value(output)
  }

  private func noteChange(_ change: NamedValue) {
    if changes.count >= Self.changesMax, let oldest = changes.firstIndex(where: { $0.name == change.name }) {
      changes.remove(at: oldest)
    }
    changes.append(change)
  }

  func drivePins() {
    guard !isHoldingOutputs else { return }
    scriptOutputs.isReleased = isOff || engine.safeReason != nil
    scriptOutputs.isDeferred = false
    bound.drive(engine, isOff: isOff)
    if isStopped, awaited == nil { scriptOutputs.releaseClaims() }
  }

  func begin(_ wanted: ExecutionState) {
    guard wanted == .running || wanted == .paused else {
      recovery = nil
      return
    }
    followWallClock()
    if let recovery { return recover(from: recovery, as: wanted) }
    try? start()
    if wanted == .paused { try? engine.pause(at: time) }
  }

  /// No answer to a script that asks for the time of day would be right, so the automaton waits with safe outputs.
  private func awaitTimeOfDay() {
    if !wasStopped { awaited = engine.execution == .paused ? .paused : .running }
    wasStopped = true
    if isActive { try? engine.stop(at: time) }
    engine.hasLackedTimeOfDay = false
  }

  /// - Returns: Whether a transition was taken.
  @discardableResult
  func tick() -> Bool {
    // Transitions must not act on the default of an input whose sensor is still measuring.
    let hasFired = (!isActive || !bound.inputs.awaitsInitialValues) && engine.tick(at: time)
    // Ticks keep their period, unless the automaton has rested or the board was late.
    nextTick = time >= nextTick && time &- nextTick < tickLength ? nextTick &+ tickLength : time &+ tickLength
    return hasFired
  }

  func advance() {
    followWallClock()
    if let awaited, device.wallTime != nil {
      begin(awaited)
      device.post(status)
    }
    finishRecovery()
    if isActive { readPorts() }
    if time >= max(nextTick, engine.restsUntil) { tick() }
    reportEvents()
  }

  /// The board's time at which ``advance()`` may next have an effect.
  var deadline: UInt64 {
    let other = min(isActive ? bound.inputs.deadline ?? .max : .max, retained.deadline, checkpoints.deadline)
    let due = max(nextTick, engine.restsUntil)
    let (wait, isFar) = due.subtractingReportingOverflow(time)
    return due == .max || isFar ? other : min(other, device.now &+ UInt64(max(0, wait)))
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
    isOutOfStep = true
    wasStopped = !isActive
    recovery = nil
    if isActive { scriptOutputs.claimLines() } else { forgetPosition() }
    followWallClock()
  }

  /// An engine's time of day is fixed when it is made, so a clock that was set needs a new engine.
  func followWallClock() {
    guard let wall = device.wallTime else { return }
    var options = engine.options
    options.epoch = Int64(wall) &- time
    options.hasTimeOfDay = true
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
  func keepVariables(of earlier: LoadedAutomaton, includesInputs: Bool = true) {
    clockOffset = earlier.clockOffset
    let old = earlier.engine
    for (index, variable) in engine.automaton.variables.enumerated()
    where includesInputs || variable.direction != .input {
      guard let before = old.automaton.variable(named: variable.name),
        Migration.widens(old.automaton.variables[before].type, to: variable.type),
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
    engine.automaton.variables.enumerated().map {
      NamedValue($1.name, staleInputs.isEmpty ? engine.value($0) : shownValue($0))
    }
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

  /// Passes on what the engine has done: to the pins, the flash and the server.
  func reportEvents() {
    if engine.hasLackedTimeOfDay { awaitTimeOfDay() }
    drivePins()
    retained.follow(engine, connections: connections)
    followPosition(hasActed: !engine.events.isEmpty)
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
        let isCovered = !staleInputs.isEmpty && engine.automaton.variables[index].safe != nil
        if !isHoldingOutputs, !isCovered { reportOutput(index, value) }
      case .started, .resumed, .reset: isOutOfStep = true
      case .variable(let index, let value) where !isHoldingOutputs:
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
      if awaited == nil { forgetPosition() }
      for command in engine.switchingOff { try? engine.apply(command, at: time) }
      reportEvents()
    }
    if needsStatus { device.post(status) }
  }

  func reportOutput(_ index: Int, _ value: AutomatonValue) {
    device.post(.output(run: run, variable: Self.number(index), named(index, value), time: device.timestamp))
    noteChange(named(index, value))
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
