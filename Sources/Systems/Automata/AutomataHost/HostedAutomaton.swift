import Automata

/// One automaton of a host. It applies specifications, commands and values to its run, and hands what the run produces
/// to the trace, the subscribers and the connections. It reads no clock: the caller passes the time in milliseconds since
/// 1970.
///
/// An edit that changes the behaviour replaces this object with a successor.
final class HostedAutomaton {
  private(set) var shared: SharedSpec
  private var run: AutomatonRun
  private var ticker: Ticker
  private var lateness = TickLateness()
  private var history: FailureHistory
  private(set) var trace: TraceRecorder
  private(set) var subscribers = Subscribers()
  private var outgoing = OutgoingConnections()
  private var delayedInputs = DelayedInputs()
  private var missingReadings = MissingReadings()
  /// The hash of the last snapshot, which the next one refers to.
  private var snapshotHash: [UInt8]?
  /// The length of the trace at the last call of `publish`.
  private var publishedLineCount: UInt64
  /// Whether the status has changed since the last call of `takeStatusChange`.
  private var hasStatusChanged = false

  /// The inactive connections from and to this automaton, with the reasons.
  var linkProblems: [String] = [] {
    didSet { if linkProblems != oldValue { hasStatusChanged = true } }
  }

  var spec: HostedSpec { shared.spec }
  var engine: Engine { run.engine }
  private var isStarted: Bool { engine.execution == .running || engine.execution == .paused }

  /// Prepares a new run, which `begin` starts.
  ///
  /// - Parameter origin: the time at which the run's clock is 0.
  /// - Parameter lastRun: the number of the last run with a retained trace.
  /// - Parameter keepsFiles: whether the trace is written to files.
  /// - Parameter wallOffset: how far the wall clock is ahead of the caller's clock.
  init(_ spec: HostedSpec, origin: Int64, lastRun: UInt32, keepsFiles: Bool, wallOffset: Int64) {
    shared = SharedSpec(spec)
    run = AutomatonRun(spec.automaton, options: spec.runOptions(epoch: origin + wallOffset))
    run.keepsEvents = true
    ticker = Ticker(origin: origin)
    history = FailureHistory(beganAt: origin)
    trace = TraceRecorder(run, restoredFrom: nil, keepsFiles: keepsFiles, lastRun: lastRun)
    publishedLineCount = run.trace.lineCount
  }

  /// Prepares to continue from a record.
  init(
    _ spec: HostedSpec, _ record: SnapshotRecord, at now: Int64, lastRun: UInt32, keepsFiles: Bool, wallOffset: Int64
  ) throws(EngineError) {
    // A wall clock that was set back must not delay the automaton.
    let origin = min(record.origin - wallOffset, spec.latestOrigin(for: record.snapshot.time, at: now))
    shared = SharedSpec(spec)
    run = try AutomatonRun(spec.automaton, options: spec.runOptions(epoch: origin + wallOffset), from: record.snapshot)
    run.keepsEvents = true
    ticker = Ticker(origin: origin)
    history = FailureHistory(record)
    missingReadings = MissingReadings(run.engine)
    trace = TraceRecorder(run, restoredFrom: record.snapshot, keepsFiles: keepsFiles, lastRun: lastRun)
    publishedLineCount = run.trace.lineCount
    snapshotHash = record.snapshot.hash
  }

  // MARK: Starting and stopping

  /// Starts in the initial state with the inputs of the specification, and with the values of an earlier run as far as
  /// `onChange` allows. An automaton that is specified as stopped only gets the values.
  func begin(carrying earlier: HostedAutomaton?) throws(EngineError) {
    // This comes first, so that none of the values shows at an output.
    if spec.isStopped { try run.apply(.safe) }
    if let earlier {
      inherit(from: earlier)
      try apply(spec.commandsCarryingValues(from: earlier.engine, wasStopped: earlier.spec.isStopped))
    }
    try apply(spec.commandsSettingInputs(after: earlier?.spec))
    if !spec.isStopped { try run.start() }
    try pauseIfSuspended()
    publish()
  }

  /// Continues from the record at the current time, with one tick if any were due since the record was made.
  ///
  /// - Returns: whether anything has changed since the record.
  func continueFromRecord(at now: Int64) throws(EngineError) -> Bool {
    let lineCount = run.trace.lineCount
    if let deadline, deadline <= now { run.tick(at: ticker.latestTickTime(of: run, at: now)) }
    try pauseIfSuspended()
    let hasChanged = run.trace.lineCount != lineCount
    publish()
    return hasChanged
  }

  /// Stops the automaton for `spec.stopped`. The outputs of one that has already ended become safe too.
  func keepStopped() {
    endSteps()
    if isStarted { try? run.apply(.stop) }
    if engine.safeReason == nil { try? run.apply(.safe) }
    publishIfNeeded()
  }

  /// Starts the automaton after the removal of `spec.stopped`.
  func startAgain(at now: Int64) throws(EngineError) {
    guard !isStarted else { return }
    catchUp(to: now)
    try start(at: now)
    try pauseIfSuspended()
    publish()
  }

  /// Puts the outputs to their safe values.
  func secure() {
    try? run.apply(.safe)
    publishIfNeeded()
  }

  private func start(at now: Int64) throws(EngineError) {
    history.clearFailure()
    try run.apply(.start)
    history.noteStart(at: now)
  }

  private func reset(at now: Int64) throws(EngineError) {
    history.clearFailure()
    try run.apply(.reset)
    // A reset also starts an automaton that has stopped.
    if engine.execution == .loaded, !spec.isStopped { try run.apply(.start) }
    history.noteStart(at: now)
  }

  private func pauseIfSuspended() throws(EngineError) {
    if spec.isSuspended, engine.execution == .running { try run.apply(.pause) }
  }

  private func apply(_ commands: [RunCommand]) throws(EngineError) {
    for command in commands { try run.apply(command) }
  }

  // MARK: Edits

  /// Applies a specification that does not change the behaviour of the run.
  func update(to next: HostedSpec, keepsFiles: Bool) throws(EngineError) {
    let previous = spec
    // Snapshots contain the hash of the full model, including documentation.
    if next.automaton.hash != previous.automaton.hash {
      publishEvents()
      run = try AutomatonRun(next.automaton, continuing: run)
      run.keepsEvents = true
      engine.notesRewrites = outgoing.needsRewrites
      ticker.endIdlePeriod()
      trace.noteModelChange()
    }
    shared = SharedSpec(next)
    try applyLiveChanges(since: previous)
    trace.setKeepsFiles(keepsFiles, nextLine: publishedLineCount)
  }

  /// Returns a successor that continues from this state with a changed specification, or `nil` if the automaton has to
  /// start again instead. The successor's trace begins with a snapshot.
  func migrated(to next: HostedSpec, at now: Int64, keepsFiles: Bool) -> HostedAutomaton? {
    let epoch = run.options.epoch
    let options = next.runOptions(epoch: epoch)
    let wallOffset = epoch - ticker.origin
    guard let (migratedRun, commands) = AutomatonRun.migrating(run, to: next.automaton, options: options),
      let snapshot = try? migratedRun.snapshot(afterHash: snapshotHash),
      let successor = makeSuccessor(next, from: snapshot, at: now, keepsFiles: keepsFiles, wallOffset: wallOffset)
    else { return nil }
    for command in commands { try? successor.run.apply(command) }
    try? successor.applyLiveChanges(since: spec)
    return successor
  }

  /// Returns a successor for a wall clock that was set: durations go on, and times of day follow the clock.
  func retimed(wallOffset: Int64, at now: Int64) -> HostedAutomaton? {
    guard let snapshot = try? run.snapshot(afterHash: snapshotHash) else { return nil }
    return makeSuccessor(spec, from: snapshot, at: now, keepsFiles: trace.keepsFiles, wallOffset: wallOffset)
  }

  private func makeSuccessor(
    _ spec: HostedSpec, from snapshot: RunSnapshot, at now: Int64, keepsFiles: Bool, wallOffset: Int64
  ) -> HostedAutomaton? {
    let record = SnapshotRecord(
      revision: spec.revision, origin: ticker.origin + wallOffset, beganAt: history.beganAt, failedAt: history.failedAt,
      snapshot: snapshot)
    let successor = try? HostedAutomaton(
      spec, record, at: now, lastRun: trace.lastRun, keepsFiles: keepsFiles, wallOffset: wallOffset)
    guard let successor else { return nil }
    successor.inherit(from: self)
    // Without files, the header is still to come with the first lines.
    if keepsFiles { subscribers.publish(lines: successor.run.header(line: snapshot.lineCount, from: snapshot)) }
    return successor
  }

  /// Takes over the subscribers and connections of the automaton that this one replaces.
  private func inherit(from earlier: HostedAutomaton) {
    history.lastError = earlier.history.lastError
    subscribers = earlier.subscribers
    delayedInputs = earlier.delayedInputs
    missingReadings.inherit(from: earlier.missingReadings, of: earlier.engine, into: engine)
    linkProblems = earlier.linkProblems
    // The connections must not repeat safe values that this run has set so far and the earlier one has already sent.
    publishEvents()
    outgoing = earlier.outgoing.migrated(from: earlier.engine.automaton, to: engine.automaton)
    engine.notesRewrites = outgoing.needsRewrites
  }

  /// Applies what has changed in the inputs and the suspension since an earlier specification.
  private func applyLiveChanges(since previous: HostedSpec) throws(EngineError) {
    try apply(spec.commandsSettingInputs(after: previous))
    if !previous.isSuspended { try pauseIfSuspended() }
    if previous.isSuspended, !spec.isSuspended, engine.execution == .paused { try run.apply(.resume) }
    publishIfNeeded()
  }

  // MARK: Ticks

  /// When the next tick is due, or `nil` if the automaton is not running or waits for an input.
  var deadline: Int64? { ticker.deadline(of: run, needsNextTick: !delayedInputs.isEmpty) }

  /// Executes the tick that was due at `deadline`.
  ///
  /// - Parameter isThrottled: whether the owner had exceeded its share of CPU time when the tick became due.
  func tick(dueAt deadline: Int64, at now: Int64, isThrottled: Bool) {
    let wasSlowed = lateness.isSlowed
    lateness.record(now - deadline, tickLength: run.tickLength, isThrottled: isThrottled)
    if lateness.isSlowed != wasSlowed { hasStatusChanged = true }
    ticker.tick(run, at: now)
    delayedInputs.deliver(to: run)
    publishIfNeeded()
  }

  /// Advances the run's clock before a command, as if no ticks had been skipped.
  func catchUp(to now: Int64) {
    guard !ticker.isStepping, !ticker.isHalted else { return }
    let time = ticker.latestTickTime(of: run, at: now)
    if time > run.time { run.tick(at: time) }
    publishIfNeeded()
  }

  /// Whether a `step` command has ticks left.
  var isStepping: Bool { ticker.isStepping }

  /// Executes the next tick of a `step` command.
  func step() {
    ticker.step(run)
    publishIfNeeded()
  }

  /// Aborts a `step` command, if there is one.
  func endSteps() { ticker.endSteps(of: run) }

  /// Keeps commands and values from causing ticks, because the node is stopping.
  func halt() { ticker.halt() }

  /// Releases memory that is only needed during ticks.
  func rest() { run.rest() }

  // MARK: Commands

  /// Advances the run's clock to `now`, executes a command and publishes its effects. Any command but an input or an
  /// event first aborts a `step` command.
  func perform(_ command: LiveCommand, at now: Int64) throws(HostError) {
    switch command {
    case .set(let inputs), .receive(let inputs, _): try run.checkStillFit(inputs)
    case .raise: break
    case .start where spec.isStopped: throw .refused("the automaton has spec.stopped; remove the field to start it")
    default: endSteps()
    }
    catchUp(to: now)
    defer { publishIfNeeded() }
    do throws(EngineError) { try execute(command, at: now) } catch { throw HostError(error) }
  }

  private func execute(_ command: LiveCommand, at now: Int64) throws(EngineError) {
    switch command {
    case .set(let inputs):
      for input in inputs { try run.set(input) }
    case .receive(let inputs, let isNews):
      for input in inputs { try run.receive(input, isNews: isNews, mayTick: !ticker.isHalted) }
    case .raise(let name): try run.apply(.raise(name))
    case .pause: try run.apply(.pause)
    case .resume: try run.apply(.resume)
    case .step(let count): try ticker.beginSteps(count, of: run)
    case .stop: try run.apply(.stop)
    case .start: try start(at: now)
    case .reset: try reset(at: now)
    case .force(let state): try run.apply(.force(state))
    }
  }

  // MARK: Connections

  /// Replaces the connections from the outputs.
  ///
  /// - Parameter newTarget: the id of an automaton that has not received any values yet.
  func connect(_ connections: [ResolvedLink], newTarget: String?) {
    outgoing.replace(with: connections, newTarget: newTarget)
    engine.notesRewrites = outgoing.needsRewrites
  }

  /// Returns the values that the connections carry since the last call, in order.
  func takeDeliveries() -> [Delivery] {
    guard !outgoing.isEmpty else { return [] }
    publishEvents()
    // As in a simulation, the default comes before what the start has written.
    let startsWithDefaults = spec.lockstepSince != nil && run.tickCount == 0
    return outgoing.takeDeliveries(from: engine, startsWithDefaults: startsWithDefaults)
  }

  /// Sets an input to a value from a connection, now or after the next tick.
  ///
  /// - Returns: `false` if the value does not fit the input.
  func accept(_ delivery: Delivery, at now: Int64) -> Bool {
    // In lockstep, every connection takes exactly one tick, so none needs a further delay.
    if delivery.isDelayed, spec.lockstepSince == nil, engine.execution == .running, !ticker.isHalted {
      delayedInputs.append(delivery.input)
      return true
    }
    catchUp(to: now)
    defer { publishIfNeeded() }
    return (try? run.set(delivery.input)) != nil
  }

  // MARK: Publishing

  private func publishIfNeeded() {
    if run.trace.lineCount != publishedLineCount { publish() }
  }

  /// Hands on the events and trace lines that the run has produced since the last call. If a script error has just
  /// stopped the automaton, its outputs are switched off first.
  private func publish() {
    if history.hasJustFailed(engine) {
      for command in engine.switchingOff { try? run.apply(command) }
    }
    publishEvents()
    publishedLineCount = run.trace.lineCount
    let lines = run.takeTrace()
    guard !lines.isEmpty else { return }
    history.update(from: engine, origin: ticker.origin)
    trace.append(lines)
    subscribers.publish(lines: lines)
    hasStatusChanged = true
  }

  /// Hands the run's new events to the connections, the failure history and the readers of ports.
  private func publishEvents() {
    let events = run.takeEvents()
    guard !events.isEmpty else { return }
    for event in events {
      missingReadings.follow(event, of: engine.automaton)
      switch event {
      case .output(let output, let value): outgoing.noteChange(of: output, to: value)
      case .error(let error): history.lastError = ScriptFailure(error, in: engine.model)
      default: break
      }
    }
    subscribers.publish(events: events, of: engine.automaton)
  }

  /// Adds a reader of the values that a port takes from now on.
  func subscribe(_ feed: PortFeed) { subscribers.add(feed) }

  /// Adds a reader of the trace. The feed starts with the lines in memory; the caller reads earlier lines from files.
  func feed(_ filter: TraceFilter, tail: Int?, follows: Bool) -> TraceFeed {
    let feed = TraceFeed(filter)
    trace.offerRetainedLines(of: run, to: feed, tail: tail)
    if follows {
      subscribers.add(feed)
    } else {
      feed.finish()
    }
    return feed
  }

  /// Ends all subscriptions, and returns the trace feeds that were still open.
  @discardableResult
  func finishSubscriptions() -> [TraceFeed] { subscribers.finish() }

  /// Returns the writes that bring the files of the trace up to date.
  func takeTraceWrites() -> [TraceWrite] { trace.takeWrites(of: run, spec, previousHash: snapshotHash) }

  /// Drops the unwritten lines because their file cannot be written. The next file begins a new run.
  func loseTrace() { trace.dropUnwrittenLines() }

  // MARK: State

  /// Takes a snapshot, and returns the record from which the automaton continues after a restart.
  func record() throws(EngineError) -> SnapshotRecord {
    let snapshot = try run.snapshot(afterHash: snapshotHash)
    snapshotHash = snapshot.hash
    return SnapshotRecord(
      revision: spec.revision, origin: run.options.epoch, beganAt: history.beganAt, failedAt: history.failedAt,
      snapshot: snapshot, lastError: history.lastError, definition: RunDefinition(spec))
  }

  /// Returns whether the status has changed since the last call.
  func takeStatusChange() -> Bool {
    defer { hasStatusChanged = false }
    return hasStatusChanged
  }

  /// Returns whether the availability of a port may have changed since the last call.
  func takeAvailabilityChange() -> Bool { missingReadings.takeChange() }

  var counters: Counters {
    var counters = Counters()
    counters.ticks = engine.tickCount
    counters.transitions = engine.transitionCount
    counters.errors = engine.errorCount
    counters.skippedTicks = lateness.skippedTicks
    counters.latenessMax = lateness.maximum
    counters.latenessSum = lateness.sum
    return counters
  }

  var status: AutomatonStatus {
    func text(_ name: Name) -> String { String(decoding: name, as: UTF8.self) }
    let model = engine.model
    let states = engine.leaves.map { text(model.states[$0.index].name) }
    let variables = model.variables.enumerated().map { index, variable in
      AutomatonStatus.Variable(
        name: text(variable.name), direction: variable.direction, type: variable.type, value: engine.value(index))
    }
    let silentInputs = variables.indices.filter { engine.isSilent($0) }.map { variables[$0].name }
    return AutomatonStatus(
      id: spec.id, owner: spec.owner, name: spec.name, revision: spec.revision, liveRevision: spec.liveRevision,
      execution: engine.execution, isSuspended: spec.isSuspended, states: states, variables: variables,
      counters: counters, lastError: history.lastError, failedAt: history.failedAt,
      beganAt: history.beganAt, linkProblems: linkProblems, startedAt: ticker.origin, time: run.time,
      isResting: engine.execution == .running && deadline == nil, isSlowed: lateness.isSlowed,
      safeReason: engine.safeReason.map { "\($0.name)" }, silentInputs: silentInputs, isStartedOver: spec.isStartedOver)
  }

  /// Returns the status of one variable, or `nil` if there is none with that name.
  func status(ofVariable name: Name) -> VariableStatus? {
    guard let index = engine.automaton.variable(named: name) else { return nil }
    return VariableStatus(
      value: engine.value(index), execution: engine.execution,
      states: engine.leaves.map { String(decoding: engine.model.states[$0.index].name, as: UTF8.self) },
      beganAt: history.beganAt, inputsWithoutReading: missingReadings.inputs)
  }
}
