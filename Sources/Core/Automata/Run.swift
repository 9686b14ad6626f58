import Script

/// The options that determine a run, in addition to the model and the inputs.
public struct RunOptions: Sendable, Equatable {
  public enum Clock: UInt8, Sendable {
    /// Tick k is at k tick lengths.
    case virtual = 1
    /// The host passes the time of each tick, and the trace records it.
    case real = 2
  }

  public var semantics: Semantics?
  public var seed: UInt64 = 0
  public var clock = Clock.virtual
  /// Tick length in milliseconds, at least 1.
  public var tickLength: Int64 = 10
  /// Wall-clock time at the start, in milliseconds since 1970.
  public var epoch: Int64 = 0
  public var instructions: Int64 = 100_000
  public var memory = 256 << 10
  /// Instruction limit for all scripts of a tick or command; 0 is unlimited.
  public var tickInstructions: Int64 = 0
  /// See ``EngineOptions/debouncesEachSignal``.
  public var debouncesEachSignal = true
  public var faults = FaultSchedule()
  /// Whether the trace header contains the model, so that the trace can be replayed without the file.
  public var holdsModel = true

  public init() {}

  func engine(seed: UInt64) -> EngineOptions {
    EngineOptions(
      seed: seed, budget: Budget(instructions: instructions, memory: memory), epoch: epoch,
      tickInstructions: tickInstructions, debouncesEachSignal: debouncesEachSignal)
  }
}

/// A host's command to a running automaton.
public enum RunCommand: Sendable, Equatable {
  /// Sets an input, an output or an internal variable.
  case set(variable: Int, AutomatonValue)
  /// Restores a value from an earlier run, which does not count as a change.
  case keep(variable: Int, AutomatonValue)
  case raise(Name)
  case pause
  case resume
  case stop
  case start
  case reset
  case force(StateIndex)
  /// See ``Engine/makeSafe(at:)``.
  case safe
}

extension Engine {
  /// Executes a command.
  public func apply(_ command: RunCommand, at time: Int64) throws(EngineError) {
    switch command {
    case .set(let index, let value):
      guard index >= 0, index < automaton.variables.count else { throw .unknownVariable }
      if automaton.variables[index].direction == .input {
        try setInput(index, value, at: time)
      } else {
        try setVariable(index, value, at: time)
      }
    case .keep(let index, let value): try keep(index, value, at: time)
    case .raise(let name): raise(name, at: time)
    case .pause: try pause(at: time)
    case .resume: try resume(at: time)
    case .stop: try stop(at: time)
    case .start: try start(at: time)
    case .reset: reset(at: time)
    case .force(let state): try force(state, at: time)
    case .safe: makeSafe(at: time)
    }
  }
}

/// A run of one automaton with its trace: equal options, commands and times give equal bytes on every target.
public final class AutomatonRun {
  public let engine: Engine
  public let options: RunOptions
  public internal(set) var trace = TraceWriter()
  public internal(set) var isFinished = false
  /// Number of ticks in the run, including those while the engine was paused or stopped.
  public internal(set) var tickCount: UInt64 = 0
  /// Time on the host's clock, in milliseconds since the start.
  public internal(set) var time: Int64 = 0
  var injector: FaultInjector
  /// Values delayed by faults.
  var messages = MessageQueue()
  /// Whether the events that the trace records are also kept as values, for `takeEvents`.
  public var keepsEvents = false
  private var keptEvents: [EngineEvent] = []

  public init(_ automaton: CompiledAutomaton, options: RunOptions = RunOptions(), hardware: Hardware = Hardware()) {
    self.options = options
    engine = Engine(automaton, options: options.engine(seed: options.seed), hardware: hardware)
    injector = FaultInjector(options.faults, seed: options.seed)
    trace.header(automaton, options)
  }

  // MARK: Steps

  /// Starts the automaton; must be called first.
  public func start() throws(EngineError) {
    try engine.start(at: clock(time))
    flush()
  }

  /// Executes the next tick of a virtual clock.
  @discardableResult
  public func tick() -> Bool { tick(at: time &+ options.tickLength) }

  /// Executes the next tick at the given time of the host's clock.
  @discardableResult
  public func tick(at moment: Int64) -> Bool {
    guard !isFinished else { return false }
    if moment != time &+ options.tickLength {
      trace.begin("clock", tick: tickCount, time: max(time, moment))
      trace.end()
    }
    time = max(time, moment)
    tickCount &+= 1
    deliverDelayed()
    let hasFired = engine.tick(at: clock(time))
    if !engine.events.isEmpty { flush() }
    return hasFired
  }

  /// Executes a command between two ticks.
  public func apply(_ command: RunCommand) throws(EngineError) {
    if case .set(let variable, let value) = command, !injector.schedule.isEmpty {
      try send(variable, value)
    } else {
      try engine.apply(command, at: clock(time))
    }
    flush()
  }

  /// Ends the trace with the final state and the hash of all previous lines.
  public func finish() {
    guard !isFinished else { return }
    isFinished = true
    trace.finish(engine, tick: tickCount, time: time)
  }

  /// Releases memory that is only needed during ticks, without any other effect. Hosts with many automata call it when
  /// nothing is due soon.
  public func rest() {
    trace.releaseLine()
    engine.releaseMemory()
  }

  /// Returns the bytes of the trace written since the last call.
  public func takeTrace() -> [UInt8] { trace.takeOutput() }

  /// Returns the engine's events since the last call, in order. There are none unless `keepsEvents` is set.
  public func takeEvents() -> [EngineEvent] {
    defer { keptEvents = [] }
    return keptEvents
  }

  // MARK: Helpers

  private func clock(_ time: Int64) -> Int64 { injector.schedule.isEmpty ? time : injector.clock(time) }

  /// Sets a variable; faults apply to inputs.
  private func send(_ index: Int, _ value: AutomatonValue) throws(EngineError) {
    guard index >= 0, index < engine.automaton.variables.count else { throw .unknownVariable }
    let variable = engine.automaton.variables[index]
    guard variable.direction == .input else {
      return try engine.apply(.set(variable: index, value), at: clock(time))
    }
    guard let converted = value.converted(to: variable.type) else { throw .typeMismatch }
    // With faults, sent and received values may differ, so both are traced.
    trace.begin("stimulus", tick: tickCount, time: time)
    trace.member("name", variable.name)
    trace.member("value", converted)
    trace.end()
    let (deliveries, actions) = injector.inject(variable.name, converted, at: time)
    if !actions.isEmpty {
      trace.begin("fault", tick: tickCount, time: time)
      trace.member("name", variable.name)
      trace.member("actions", names: actions)
      trace.end()
    }
    for delivery in deliveries {
      if delivery.time <= time {
        try engine.apply(.set(variable: index, delivery.value), at: clock(time))
      } else {
        messages.insert(Message(time: delivery.time, target: 0, input: index, value: delivery.value))
      }
    }
  }

  private func deliverDelayed() {
    while let next = messages.next(until: time) {
      // Cannot fail, since type and direction were checked when it was sent.
      do throws(EngineError) { try engine.setInput(next.input, next.value, at: clock(time)) } catch { continue }
    }
  }

  private func flush() {
    guard !engine.events.isEmpty else { return }
    for event in engine.events {
      trace.write(event, of: engine.automaton, instance: [], tick: tickCount, time: engine.now)
      if keepsEvents { keptEvents.append(event) }
    }
    engine.forgetEvents()
  }
}

/// A value in transit to an input.
struct Message: Sendable {
  var time: Int64
  /// Index of the automaton, 0 in the run of a single one.
  var target: Int
  var input: Int
  var value: AutomatonValue
}

/// Messages ordered by time and then by order of sending.
struct MessageQueue: Sendable {
  private(set) var all: [Message] = []

  mutating func insert(_ message: Message) {
    all.insert(message, at: all.firstIndex { $0.time > message.time } ?? all.count)
  }

  /// Removes and returns the first message that is due at the given time.
  mutating func next(until time: Int64) -> Message? {
    guard let first = all.first, first.time <= time else { return nil }
    return all.removeFirst()
  }
}

extension TraceWriter {
  /// - Parameters:
  ///   - line: number of the first line after the header, if that is not the second line of the run.
  ///   - snapshot: state of the run at that line.
  mutating func header(
    _ automaton: CompiledAutomaton, _ options: RunOptions, line: UInt64 = 0, from snapshot: RunSnapshot? = nil
  ) {
    begin()
    member("trace", "aether/v1")
    member("name", automaton.name)
    member("artifact", hexadecimal: automaton.hash)
    member("semantics", automaton.semantics.name)
    header(options)
    if options.debouncesEachSignal, automaton.debouncesSeveral { member("debounce", "signal") }
    if options.holdsModel { member("model", hexadecimal: ModelCodec.encode(automaton.model)) }
    if line > 0 { member("seq", Int64(truncatingIfNeeded: line)) }
    if let snapshot {
      member("tick", Int64(truncatingIfNeeded: snapshot.tick))
      member("t", snapshot.time)
      member("snapshot", hexadecimal: snapshot.bytes)
    }
    end()
    // The header is far longer than any other line.
    releaseLine()
  }

  mutating func header(_ options: RunOptions) {
    var seed: [UInt8] = []
    // The seed is written as a string, since many JSON parsers do not preserve 64-bit numbers.
    NumberText.append(Int64(bitPattern: options.seed), to: &seed)
    member("seed", seed)
    member("clock", options.clock == .virtual ? "virtual" : "real")
    member("tick_ms", options.tickLength)
    member("epoch", options.epoch)
    member("instructions", options.instructions)
    member("memory", Int64(options.memory))
    if options.tickInstructions > 0 { member("tick_instructions", options.tickInstructions) }
    if !options.faults.isEmpty { member("faults", hexadecimal: options.faults.encode()) }
  }

  mutating func finish(_ engine: Engine, tick: UInt64, time: Int64) {
    let digest = digest
    begin("end", tick: tick, time: time)
    standing(engine)
    member("hash", hexadecimal: digest)
    end()
  }

  /// Writes the state of an engine.
  mutating func standing(_ engine: Engine) {
    member("execution", engine.execution.name)
    member("states", names: engine.leaves.map { engine.automaton.name(of: $0) })
    member("transitions", Int64(truncatingIfNeeded: engine.transitionCount))
    member("errors", Int64(truncatingIfNeeded: engine.errorCount))
  }
}
