import Script

/// Options of an engine.
public struct EngineOptions: Sendable {
  /// The seed of all random streams.
  public var seed: UInt64
  public var budget: Budget
  /// Wall-clock time when the engine's clock is 0, in milliseconds since 1970.
  public var epoch: Int64
  /// Without it, `epoch` means nothing: calendar timers wait, and a script that asks for the time of day fails.
  public var hasTimeOfDay = true
  public var observed: Observation
  /// Instruction limit for all scripts of a tick or other call; 0 is unlimited.
  public var tickInstructions: Int64
  /// Whether several signals of a transition are debounced separately. Traces of the first release were recorded
  /// without this.
  public var debouncesEachSignal: Bool

  public init(
    seed: UInt64 = 0, budget: Budget = Budget(instructions: 100_000, memory: 256 << 10), epoch: Int64 = 0,
    observed: Observation = .all, tickInstructions: Int64 = 0, debouncesEachSignal: Bool = true
  ) {
    self.seed = seed
    self.budget = budget
    self.tickInstructions = tickInstructions
    self.debouncesEachSignal = debouncesEachSignal
    self.epoch = epoch
    self.observed = observed
  }
}

/// The events that an engine records for its host.
public struct Observation: OptionSet, Sendable {
  public let rawValue: UInt8
  public init(rawValue: UInt8) { self.rawValue = rawValue }

  public static var lifecycle: Observation { Observation(rawValue: 1) }
  public static var transitions: Observation { Observation(rawValue: 2) }
  public static var outputs: Observation { Observation(rawValue: 4) }
  public static var variables: Observation { Observation(rawValue: 8) }
  public static var logs: Observation { Observation(rawValue: 16) }
  public static var errors: Observation { Observation(rawValue: 32) }
  public static var inputs: Observation { Observation(rawValue: 64) }
  public static var all: Observation { Observation(rawValue: 127) }
}

public enum ExecutionState: UInt8, Sendable {
  case unloaded = 0
  case loaded = 1
  case running = 2
  case paused = 3
  case stopped = 4
  case error = 5
}

/// The state of activity that an engine keeps for each state.
struct StateActivity {
  var enteredAt: Int64 = 0
  /// The tick in which it was entered; thresholds are evaluated in the first tick after it.
  var enteredInTick: UInt64 = 0
  /// For history: the last active child, -1 for none.
  var lastChild: Int32 = -1
  var isActive = false
  /// Scratch flag while states are entered and bodies are run.
  var isEntering = false
  var isResting = false
}

public enum LogLevel: UInt8, Sendable {
  case trace = 0
  case debug = 1
  case info = 2
  case warning = 3
  case error = 4
}

/// An event in an engine.
public enum EngineEvent: Sendable, Equatable {
  case started(StateIndex)
  case stopped(StopReason)
  case paused
  case resumed
  case reset
  case restored
  /// The host forced a state.
  case forced(StateIndex)
  /// The error policy entered the fault state.
  case faulted(StateIndex)
  case transition(index: Int, from: StateIndex, to: StateIndex)
  case input(variable: Int, AutomatonValue)
  /// A variable received its value from an earlier run. This does not count as a change.
  case kept(variable: Int, AutomatonValue)
  case output(variable: Int, AutomatonValue)
  case variable(index: Int, AutomatonValue)
  /// The host raised an event that has no variable.
  case raised(Name)
  /// Outputs show their safe values from now on, or for another reason than before.
  case safe(SafeReason)
  /// Outputs show their own values again.
  case live
  /// An input has fallen silent.
  case silent(variable: Int)
  case log(LogLevel, [UInt8])
  case printed([UInt8])
  case error(EngineFault)
}

public enum StopReason: UInt8, Sendable {
  /// The host requested it.
  case asked = 1
  /// The current state has no enabled outgoing transitions.
  case terminalState = 2
  /// A script failed, and the error policy is `stop`.
  case error = 3
}

/// A script error at run time.
public struct EngineFault: Error, Sendable, Equatable {
  public var place: ScriptPlace
  public var fault: ScriptFault
}

/// An error of a refused call. The engine is unchanged.
public enum EngineError: Error, Sendable, Equatable {
  case notRunning
  case alreadyRunning
  case notPaused
  case unknownVariable
  case unknownState
  /// `setInput` is for inputs, `setVariable` for outputs and internal variables.
  case wrongDirection
  /// The value cannot be converted to the variable's type.
  case typeMismatch
  case notASnapshot
  /// The snapshot belongs to another model, semantics or seed.
  case foreignSnapshot
  /// The snapshot belongs to this automaton, but its state is impossible, such as two active states that exclude each
  /// other.
  case inconsistentSnapshot
  /// The script interpreter cannot be saved or restored, for the given reason.
  case script(ScriptFault)
}
