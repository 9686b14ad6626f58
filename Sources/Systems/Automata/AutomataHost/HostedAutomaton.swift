import Automata

/// One automaton of a host: its run, its trace buffer and its deadline. Reads no clock: the caller passes the time in
/// milliseconds since 1970.
///
/// Tick k is due k tick lengths after the start. If ticks are late, only the latest due one is executed, and the trace
/// records the jump with a `clock` line. No ticks are executed while the engine is idle.
final class HostedAutomaton {
  /// A connection from one of the automaton's outputs.
  struct Outgoing {
    var output: Int
    var target: String
    var input: Int
    var transform: LinkTransform
    var isDelayed: Bool
    /// Whether the input also gets writes that do not change the value.
    var hearsRewrites = false
    /// The input's name and type; an edit of the target may change its index.
    var inputName: Name = []
    var inputType = ValueType.void
    /// The last value sent.
    var last: AutomatonValue?
  }

  /// A value on its way to an input.
  struct Delivery: Sendable {
    var target: String
    var input: Int
    var value: AutomatonValue
    var isDelayed: Bool
    var inputName: Name = []
  }

  private(set) var shared: SharedSpec
  var spec: HostedSpec { shared.spec }
  private(set) var run: AutomatonRun
  /// The time at which its clock was 0.
  let origin: Int64
  /// Unwritten lines or, if the trace is not kept on disk, the latest lines.
  private(set) var buffer = TraceBuffer()
  /// The current trace file; `nil` if there is none yet or the trace is not kept.
  private(set) var place: TracePlace?
  /// Size of the lines in that file, in bytes.
  private var fileSize = 0
  /// When lines were last taken for that file, on the automaton's clock.
  private var wroteAt: Int64?
  /// The run number of its latest file.
  private(set) var lastRun: UInt32
  /// Whether lines were lost, so that the next file must begin a new run.
  private var hasGap = false
  /// The state it was restored from, until a file begins with it: a run in which nothing happens needs no file.
  private var restoredFrom: RunSnapshot?
  /// Without files: the state at the first line in memory, if that is not the beginning of the run.
  private var memoryOrigin: RunSnapshot?
  /// Whether the node is stopping, so that no tick may follow.
  var isHalted = false
  /// The time of the oldest unwritten line.
  var unwrittenSince: Int64?
  var feeds: [TraceFeed] = []
  private(set) var outgoing: [Outgoing] = []
  /// Values from delayed connections, which arrive after the next tick.
  private var held: [Delivery] = []
  private(set) var lastError: [UInt8] = []
  /// When it was last started, and when a script error has stopped it since.
  private var beganAt: Int64
  private var failedAt: Int64?
  /// Inactive connections from and to it, with the reasons.
  var linkProblems: [String] = [] {
    didSet { if linkProblems != oldValue { isReportDue = true } }
  }
  /// Hash of its last snapshot.
  private var snapshotHash: [UInt8]?
  /// Index of its owner in `OwnerTurns`.
  var turn = 0
  /// Whether it is due and waits for its owner's turn.
  var isWaiting = false
  /// Whether its owner had exceeded its share of CPU time when the tick became due.
  var isHeldBack = false
  /// Increases with each tick that is late for that reason, and decreases with every other tick.
  private var slowness = 0
  /// Whether ticks are skipped because the automata of its owner exceed their share of CPU time.
  private(set) var isSlowed = false {
    didSet { if isSlowed != oldValue { isReportDue = true } }
  }
  /// Remaining ticks of a `step`.
  private(set) var stepsLeft = 0
  private var skippedTicks: UInt64 = 0
  private var latenessMax: Int64 = 0
  private var latenessSum: Int64 = 0
  private var lineCount: UInt64 = 0
  /// Until when its conditions stay false, unless the trace grows: every command adds a line to it.
  private var settled: (until: Int64, lineCount: UInt64)?
  /// Number of the first line after the header.
  private var firstLine: UInt64
  private var isAtHeader = true
  /// The time of the first change that its last snapshot does not contain.
  var dirtySince: Int64?
  /// When its last snapshot was taken, or when it started.
  var recordedAt: Int64
  /// Whether its status has changed since the last report.
  var isReportDue = false
  /// Whether a report is pending.
  var isInReport = false

  /// Maximum size of the buffered lines in bytes.
  static let bufferMax = 16 << 10
  /// Buffered bytes that trigger a write without further delay.
  static let bufferFull = 8 << 10
  /// The file of a trace that is written at shorter intervals than this, in milliseconds, stays open.
  static let frequentInterval: Int64 = 4000
  /// Threshold for `isSlowed`, so that single late ticks do not count.
  static let slownessMax = 8

  /// Prepares a new run; `begin` starts it.
  ///
  /// - Parameter lastRun: number of the last run with a retained trace.
  /// - Parameter keepsFiles: whether the trace is written to files.
  /// - Parameter wallOffset: how far the wall clock is ahead of the caller's clock.
  init(_ spec: HostedSpec, origin: Int64, lastRun: UInt32 = 0, keepsFiles: Bool = false, wallOffset: Int64 = 0) {
    shared = SharedSpec(spec)
    self.origin = origin
    self.lastRun = lastRun
    self.keepsFiles = keepsFiles
    recordedAt = origin
    beganAt = origin
    run = AutomatonRun(spec.automaton, options: HostedAutomaton.options(spec, origin + wallOffset))
    lineCount = run.trace.lineCount
    firstLine = lineCount
  }

  /// Prepares to continue from a record.
  init(
    _ spec: HostedSpec, _ record: SnapshotRecord, at now: Int64, lastRun: UInt32 = 0, keepsFiles: Bool = false,
    wallOffset: Int64 = 0
  ) throws(EngineError) {
    shared = SharedSpec(spec)
    // A wall clock that was set back must not delay it.
    origin = min(record.origin - wallOffset, spec.latestOrigin(for: record.snapshot.time, at: now))
    self.lastRun = lastRun
    self.keepsFiles = keepsFiles
    recordedAt = now
    beganAt = record.beganAt
    failedAt = record.failedAt
    run = try AutomatonRun(
      spec.automaton, options: HostedAutomaton.options(spec, origin + wallOffset), from: record.snapshot)
    lineCount = run.trace.lineCount
    firstLine = lineCount
    lastError = record.lastError
    snapshotHash = record.snapshot.hash
    if keepsFiles {
      _ = run.takeTrace()
      restoredFrom = record.snapshot
    } else {
      memoryOrigin = record.snapshot
    }
  }

  private static func options(_ spec: HostedSpec, _ origin: Int64) -> RunOptions {
    var options = spec.options
    options.clock = .real
    options.epoch = origin
    return options
  }

  private var length: Int64 { max(1, run.options.tickLength) }
  var engine: Engine { run.engine }

  // MARK: Starting

  /// Starts in the initial state with the inputs of the specification, and with the values of an earlier run as far as
  /// `onChange` allows. One that is specified as stopped only gets the values.
  func begin(carrying earlier: HostedAutomaton?) throws(EngineError) {
    // First, so that none of the values shows at an output.
    if spec.isStopped { try run.apply(.safe) }
    if let earlier {
      inherit(from: earlier)
      let migration = Migration(from: earlier.engine.model, to: engine.model)
      for (index, variable) in engine.model.variables.enumerated() {
        guard let place = migration.variables[index], spec.onChange != .reset || variable.direction != .internal
        else { continue }
        // Safe values only cover the outputs while it is stopped, and must not outlast that.
        let isCovered = variable.safe != nil && (spec.isStopped || earlier.spec.isStopped)
        let before = isCovered ? earlier.engine.ownValue(place) : earlier.engine.value(place)
        guard let value = before.converted(to: variable.type), !value.isSame(variable.initial) else { continue }
        // `keep` does not count as a change, so a button does not seem to be pressed again.
        try run.apply(.keep(variable: index, value))
        // Listeners must hear of an output that goes back to its default.
        if spec.onChange == .reset, variable.direction == .output {
          try run.apply(.set(variable: index, variable.initial))
        }
      }
    }
    try setDeclaredInputs(after: earlier?.spec)
    if !spec.isStopped { try run.start() }
    if spec.isSuspended, engine.execution == .running { try run.apply(.pause) }
    collect()
  }

  /// Stops it for `spec.stopped`. The outputs of one that has already ended become safe too.
  func keepStopped() {
    endSteps()
    if isOn { try? run.apply(.stop) }
    if engine.safeReason == nil { try? run.apply(.safe) }
    if run.trace.lineCount != lineCount { collect() }
  }

  /// Starts it after the removal of `spec.stopped`.
  func startAgain(at now: Int64) throws(EngineError) {
    guard !isOn else { return }
    catchUp(to: now)
    failedAt = nil
    try run.apply(.start)
    beganAt = now
    if spec.isSuspended, engine.execution == .running { try run.apply(.pause) }
    collect()
  }

  private var isOn: Bool { engine.execution == .running || engine.execution == .paused }

  /// Inputs that the earlier specification declared with the same value have already taken effect.
  private func setDeclaredInputs(after before: HostedSpec?) throws(EngineError) {
    var declared: [Name: AutomatonValue] = [:]
    if let before {
      for input in before.inputs { declared[before.automaton.variables[input.variable].name] = input.value }
    }
    for input in spec.inputs {
      let variable = engine.automaton.variables[input.variable]
      if let value = declared[variable.name], value.isSame(input.value) { continue }
      try run.apply(.set(variable: input.variable, input.value))
    }
  }

  /// Takes over the readers and connections of the automaton that it replaces.
  private func inherit(from earlier: HostedAutomaton) {
    turn = earlier.turn
    lastError = earlier.lastError
    feeds = earlier.feeds
    held = earlier.held
    linkProblems = earlier.linkProblems
    outgoing = earlier.outgoing.compactMap { connection in
      var connection = connection
      guard let output = engine.automaton.variable(named: earlier.engine.automaton.variables[connection.output].name),
        engine.automaton.variables[output].direction == .output
      else { return nil }
      connection.output = output
      return connection
    }
    connect(outgoing)
  }

  /// The automaton that goes on from its state with a changed specification, in a trace that begins with a snapshot.
  ///
  /// - Returns: `nil` if it has to start again instead.
  func migrated(to next: HostedSpec, at now: Int64, keepsFiles: Bool) -> HostedAutomaton? {
    let options = HostedAutomaton.options(next, run.options.epoch)
    guard let (changed, commands) = AutomatonRun.migrating(run, to: next.automaton, options: options),
      let snapshot = try? changed.snapshot(afterHash: snapshotHash),
      let successor = continued(next, from: snapshot, at: now, keepsFiles: keepsFiles, run.options.epoch - origin)
    else { return nil }
    for command in commands { try? successor.run.apply(command) }
    try? successor.follow(spec)
    return successor
  }

  /// The same automaton after the wall clock was set: durations go on, and times of day follow the clock.
  func retimed(wallOffset: Int64, at now: Int64) -> HostedAutomaton? {
    guard let snapshot = try? run.snapshot(afterHash: snapshotHash) else { return nil }
    return continued(spec, from: snapshot, at: now, keepsFiles: keepsFiles, wallOffset)
  }

  private func continued(
    _ spec: HostedSpec, from snapshot: RunSnapshot, at now: Int64, keepsFiles: Bool, _ wallOffset: Int64
  ) -> HostedAutomaton? {
    let record = SnapshotRecord(
      revision: spec.revision, origin: origin + wallOffset, beganAt: beganAt, failedAt: failedAt, snapshot: snapshot)
    guard
      let next = try? HostedAutomaton(
        spec, record, at: now, lastRun: lastRun, keepsFiles: keepsFiles, wallOffset: wallOffset)
    else { return nil }
    next.inherit(from: self)
    // Without files, the header is still to come with the first lines.
    if keepsFiles { for feed in feeds { feed.offer(next.run.header(line: snapshot.lineCount, from: snapshot)[...]) } }
    return next
  }

  /// Continues from its record at the current time, with one tick if any were due since.
  ///
  /// - Returns: whether anything has changed since the record.
  func goOn(at now: Int64) throws(EngineError) -> Bool {
    let before = run.trace.lineCount
    if let deadline, deadline <= now { run.tick(at: grid(now)) }
    if engine.execution == .running, spec.isSuspended { try run.apply(.pause) }
    defer { collect() }
    return run.trace.lineCount != before
  }

  /// Applies a specification that does not change the behaviour of the run.
  func takeOver(_ spec: HostedSpec) throws(EngineError) {
    let before = self.spec
    // Snapshots contain the hash of the full model, including documentation.
    if spec.automaton.hash != before.automaton.hash {
      run = try AutomatonRun(spec.automaton, continuing: run)
      settled = nil
      connect(outgoing)
      memoryOrigin = nil
    }
    shared = SharedSpec(spec)
    try follow(before)
  }

  /// Applies what has changed in the inputs and the suspension since an earlier specification.
  private func follow(_ before: HostedSpec) throws(EngineError) {
    try setDeclaredInputs(after: before)
    let wasSuspended = before.isSuspended
    if spec.isSuspended, !wasSuspended, engine.execution == .running { try run.apply(.pause) }
    if !spec.isSuspended, wasSuspended, engine.execution == .paused { try run.apply(.resume) }
    if run.trace.lineCount != lineCount { collect() }
  }

  // MARK: Time

  /// The latest tick time at or before `now`, on the automaton's clock.
  private func grid(_ now: Int64) -> Int64 { max(0, now - origin) / length * length }

  /// After an edit of the tick length, the last tick may lie between two tick times.
  private var nextTick: Int64 { (run.time / length + 1) * length }

  /// When the next tick is due; `nil` if it is not running or waits for an input.
  var deadline: Int64? {
    guard engine.execution == .running, stepsLeft == 0 else { return nil }
    let next = nextTick
    guard held.isEmpty else { return origin + next }
    var rest = engine.restsUntil
    if let settled, settled.lineCount == run.trace.lineCount { rest = max(rest, settled.until) }
    guard rest > next else { return origin + next }
    guard rest < .max / 4 else { return nil }
    return origin + (rest + length - 1) / length * length
  }

  /// Executes the tick that was due at `deadline`.
  func tick(dueAt deadline: Int64, at now: Int64) {
    let lateness = max(0, now - deadline)
    latenessSum += lateness
    if lateness > latenessMax { latenessMax = lateness }
    skippedTicks += UInt64(lateness / length)
    let errorCount = engine.errorCount
    let isUneventful = !run.tick(at: max(nextTick, grid(now))) && engine.errorCount == errorCount
    settled = isUneventful ? (engine.restAfterUneventfulTick(), run.trace.lineCount) : nil
    slowness = max(0, min(HostedAutomaton.slownessMax, slowness + (isHeldBack && lateness >= length ? 1 : -1)))
    if slowness == 0 || slowness == HostedAutomaton.slownessMax { isSlowed = slowness > 0 }
    if !held.isEmpty { deliverHeld() }
    if run.trace.lineCount != lineCount { collect() }
  }

  /// Advances its clock before a command, as if no ticks had been skipped.
  func catchUp(to now: Int64) {
    guard stepsLeft == 0, !isHalted else { return }
    let moment = grid(now)
    if moment > run.time { run.tick(at: moment) }
    if run.trace.lineCount != lineCount { collect() }
  }

  /// Releases memory that is only needed during ticks.
  func rest() { run.rest() }

  // MARK: Commands

  func perform(_ command: LiveCommand, at now: Int64) throws(HostError) {
    switch command {
    case .set(let inputs), .receive(let inputs, _):
      for input in inputs where !input.name.isEmpty {
        guard let index = engine.automaton.variable(named: input.name),
          input.value.converted(to: engine.automaton.variables[index].type) != nil
        else { throw .refused("an edit has just changed \(String(decoding: input.name, as: UTF8.self))") }
      }
    case .raise: break
    case .start where spec.isStopped: throw .refused("the automaton has spec.stopped; remove the field to start it")
    default: endSteps()
    }
    catchUp(to: now)
    defer { if run.trace.lineCount != lineCount { collect() } }
    do throws(EngineError) {
      switch command {
      case .set(let inputs):
        for input in inputs {
          try run.apply(.set(variable: index(of: input.name, or: input.variable), input.value))
        }
      case .receive(let inputs, let isNews):
        for input in inputs { try receive(input.value, at: index(of: input.name, or: input.variable), isNews: isNews) }
      case .raise(let name): try run.apply(.raise(name))
      case .pause: try run.apply(.pause)
      case .resume: try run.apply(.resume)
      case .step(let count): try step(count)
      case .stop: try run.apply(.stop)
      case .start:
        failedAt = nil
        try run.apply(.start)
        beganAt = now
      case .reset:
        failedAt = nil
        // A reset also starts an automaton that has stopped.
        try run.apply(.reset)
        if engine.execution == .loaded, !spec.isStopped { try run.apply(.start) }
        beganAt = now
      case .force(let state): try run.apply(.force(state))
      }
    } catch {
      throw HostError(error)
    }
  }

  private func receive(_ value: AutomatonValue, at input: Int, isNews: Bool) throws(EngineError) {
    let present = engine.value(input)
    if !isNews, value.converted(to: present.type)?.isSame(present) == true { return }
    // Extra ticks, at the time of the last one.
    for _ in 0..<Engine.ticksPerEventMax where !isHalted && engine.isUnread(input) { run.tick(at: run.time) }
    // A level that has changed in the meantime must be followed, but an old press of a button must not be repeated.
    let isEvent = isNews || !engine.automaton.hearsWrites(to: input)
    try run.apply(isEvent ? .set(variable: input, value) : .keep(variable: input, value))
  }

  /// -1 if there is no such variable.
  private func index(of name: Name, or index: Int) -> Int {
    name.isEmpty ? index : engine.automaton.variable(named: name) ?? -1
  }

  /// Puts its outputs to their safe values.
  func secure() {
    try? run.apply(.safe)
    if run.trace.lineCount != lineCount { collect() }
  }

  private func step(_ count: Int) throws(EngineError) {
    try run.apply(.resume)
    stepsLeft = count
  }

  /// Executes the next tick of a `step`; after the last one, the automaton is paused again.
  func takeStep() {
    stepsLeft -= 1
    if engine.execution == .running { run.tick(at: run.time + length) }
    if stepsLeft == 0 || engine.execution != .running {
      stepsLeft = 1
      endSteps()
    }
    if run.trace.lineCount != lineCount { collect() }
  }

  /// Aborts a `step` and pauses again.
  func endSteps() {
    guard stepsLeft > 0 else { return }
    stepsLeft = 0
    if engine.execution == .running { try? run.apply(.pause) }
  }

  /// - Returns: whether the value matches the type of the input.
  func take(_ delivery: Delivery, at now: Int64) -> Bool {
    // In lockstep, every connection takes exactly one tick.
    if delivery.isDelayed, spec.lockstepSince == nil, engine.execution == .running, !isHalted {
      held.append(delivery)
      return true
    }
    catchUp(to: now)
    defer { if run.trace.lineCount != lineCount { collect() } }
    return apply(delivery)
  }

  private func apply(_ delivery: Delivery) -> Bool {
    do throws(EngineError) {
      try run.apply(.set(variable: index(of: delivery.inputName, or: delivery.input), delivery.value))
      return true
    } catch {
      return false
    }
  }

  private func deliverHeld() {
    let values = held
    held = []
    for value in values { _ = apply(value) }
  }

  // MARK: Trace

  /// Passes new trace lines to the buffer and to all readers.
  private func collect() {
    if engine.execution == .error, failedAt == nil {
      for command in engine.switchingOff { try? run.apply(command) }
    }
    lineCount = run.trace.lineCount
    let lines = run.takeTrace()
    guard !lines.isEmpty else { return }
    if engine.errorCount > 0 { noteErrors(lines) }
    if engine.execution != .error {
      failedAt = nil
    } else if failedAt == nil {
      failedAt = origin + max(0, engine.now)
    }
    keep(lines)
    isReportDue = true
    guard !feeds.isEmpty else { return }
    feeds.removeAll { $0.isFinished }
    for feed in feeds { feed.offer(lines[...]) }
  }

  private func keep(_ lines: [UInt8]) {
    defer { isAtHeader = false }
    guard keepsFiles else {
      // The header is by far the longest line and can be regenerated.
      let start = isAtHeader ? (lines.firstIndex(of: 10) ?? -1) + 1 : 0
      return buffer.append(lines[start...], bytesMax: HostedAutomaton.bufferMax)
    }
    if hasGap { return }
    if !buffer.isEmpty, buffer.bytes.count > HostedAutomaton.bufferMax { return loseTrace() }
    buffer.append(lines[...], bytesMax: .max)
  }

  private func noteErrors(_ lines: [UInt8]) {
    TraceLine.forEach(lines[...]) { line in
      if TraceLine.kind(line).elementsEqual("error".utf8) { lastError = Array(line.prefix(2048)) }
    }
  }

  // MARK: Files of the trace

  /// Whether the trace is written to files: the host has files and the specification requests them.
  var keepsFiles: Bool {
    didSet {
      guard keepsFiles != oldValue else { return }
      place = nil
      // Lines so far are missing, so the first file must begin with a snapshot.
      hasGap = keepsFiles
      memoryOrigin = nil
      if !keepsFiles {
        _ = buffer.take()
        firstLine = lineCount
        isAtHeader = false
        restoredFrom = nil
      }
    }
  }

  /// Whether lines wait for a file, or a new file must begin.
  var hasLinesToWrite: Bool { keepsFiles && (hasGap || !buffer.isEmpty) }

  /// Drops the buffered lines because the file cannot be written; the next file begins a new run.
  func loseTrace() {
    guard keepsFiles else { return }
    _ = buffer.take()
    hasGap = true
  }

  /// Returns the unwritten lines for its files, and begins the next file if the current one is full.
  func takeTraceWrites() -> [TraceWrite] {
    unwrittenSince = nil
    guard keepsFiles, let keeping = spec.trace else { return [] }
    var writes: [TraceWrite] = []
    let isFrequent = wroteAt.map { run.time - $0 < HostedAutomaton.frequentInterval } ?? false
    wroteAt = run.time
    func write(_ bytes: [UInt8], isNew: Bool) {
      guard let place else { return }
      writes.append(
        TraceWrite(
          id: spec.id, place: place, bytes: bytes, isNew: isNew, isFrequent: isFrequent, filesMax: keeping.filesMax))
    }
    let lines = buffer.take()
    if !hasGap {
      if place == nil {
        // Unless it was restored, the first buffered line is the header.
        let header = restoredFrom.map { run.header(line: $0.lineCount, from: $0) } ?? []
        beginFile()
        write(header + lines, isNew: true)
        fileSize = header.count
      } else if !lines.isEmpty {
        write(lines, isNew: false)
      }
      fileSize += lines.count
      restoredFrom = nil
    }
    guard hasGap || fileSize >= keeping.fileSize else { return writes }
    if hasGap { place = nil }
    run.beginTrace(from: try? run.snapshot(afterHash: snapshotHash))
    beginFile()
    write(run.takeTrace(), isNew: true)
    fileSize = 0
    hasGap = false
    restoredFrom = nil
    return writes
  }

  /// Begins the next part of this run, or the first part of a new run.
  private func beginFile() {
    if let place {
      self.place = TracePlace(run: place.run, part: place.part + 1)
    } else {
      lastRun += 1
      place = TracePlace(run: lastRun, part: 1)
    }
    fileSize = 0
  }

  func connect(_ outgoing: [Outgoing]) {
    self.outgoing = outgoing
    run.keepsEvents = !outgoing.isEmpty
    engine.notesRewrites = outgoing.contains { $0.hearsRewrites }
  }

  /// The values of connected outputs since the last call, in order, and the present values for new connections.
  func takeDeliveries() -> [Delivery] {
    var deliveries: [Delivery] = []
    func send(_ value: AutomatonValue, over index: Int) {
      outgoing[index].last = value
      let connection = outgoing[index]
      guard let sent = connection.transform.apply(value) else { return }
      deliveries.append(
        Delivery(
          target: connection.target, input: connection.input, value: sent, isDelayed: connection.isDelayed,
          inputName: connection.inputName))
    }
    for case .output(let output, let value) in run.takeEvents() {
      for index in outgoing.indices where outgoing[index].output == output && outgoing[index].last != nil {
        send(value, over: index)
      }
    }
    let rewrites = engine.notesRewrites ? engine.takeRewrites() : []
    for index in outgoing.indices {
      let value = engine.value(outgoing[index].output)
      let isNews = outgoing[index].hearsRewrites && rewrites.contains(outgoing[index].output)
      if outgoing[index].last == nil, spec.lockstepSince != nil, run.tickCount == 0 {
        // As in a simulation, the default comes before what the start has written.
        send(engine.automaton.variables[outgoing[index].output].initial, over: index)
      }
      if isNews || outgoing[index].last?.isSame(value) != true { send(value, over: index) }
    }
    return deliveries
  }

  /// Adds a reader of its trace. The feed starts with the lines in memory; the caller reads earlier lines from files.
  func feed(_ filter: TraceFilter, tail: Int?, follows: Bool) -> TraceFeed {
    feeds.removeAll { $0.isFinished }
    let feed = TraceFeed(filter)
    if !keepsFiles {
      if filter.hasHeader, tail == nil {
        feed.offer(run.header(line: missingBeginning, from: buffer.lostLines == 0 ? memoryOrigin : nil)[...])
      }
      feed.offer(buffer.tail(tail))
    }
    if follows {
      feeds.append(feed)
    } else {
      feed.finish()
    }
    return feed
  }

  /// Number of the first line in memory if earlier lines were dropped, otherwise 0.
  private var missingBeginning: UInt64 {
    let line = firstLine + buffer.lostLines
    return line > 1 ? line : 0
  }

  func record() throws(EngineError) -> SnapshotRecord {
    let snapshot = try run.snapshot(afterHash: snapshotHash)
    snapshotHash = snapshot.hash
    return SnapshotRecord(
      revision: spec.revision, origin: run.options.epoch, beganAt: beganAt, failedAt: failedAt, snapshot: snapshot,
      lastError: lastError, definition: RunDefinition(spec))
  }

  var counters: Counters {
    var counters = Counters()
    counters.ticks = engine.tickCount
    counters.transitions = engine.transitionCount
    counters.errors = engine.errorCount
    counters.skippedTicks = skippedTicks
    counters.latenessMax = latenessMax
    counters.latenessSum = latenessSum
    return counters
  }

  var status: AutomatonStatus {
    func text(_ name: Name) -> String { String(decoding: name, as: UTF8.self) }
    let model = engine.model
    return AutomatonStatus(
      id: spec.id, owner: spec.owner, name: spec.name, revision: spec.revision, liveRevision: spec.liveRevision,
      execution: engine.execution,
      isSuspended: spec.isSuspended, states: engine.leaves.map { text(model.states[$0.index].name) },
      variables: model.variables.enumerated().map { index, variable in
        AutomatonStatus.Variable(
          name: text(variable.name), direction: variable.direction, type: variable.type, value: engine.value(index))
      }, counters: counters, lastError: ScriptFailure(traceLine: lastError), failedAt: failedAt,
      beganAt: beganAt, linkProblems: linkProblems, startedAt: origin, time: run.time,
      isResting: engine.execution == .running && deadline == nil, isSlowed: isSlowed,
      safeReason: engine.safeReason.map { "\($0.name)" },
      silentInputs: model.variables.indices.filter { engine.isSilent($0) }.map { text(model.variables[$0].name) })
  }
}
