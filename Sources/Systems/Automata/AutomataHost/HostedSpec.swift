import Automata

/// The specification of an automaton for the host.
public struct HostedSpec: Sendable {
  /// Id on the node and of its snapshot; letters, digits and `-`.
  public var id: String
  public var owner: String
  /// Name that is unique for the owner; connections refer to it.
  public var name: String
  public var automaton: CompiledAutomaton
  /// Identifies everything that requires a new run when it changes: source, semantics, seed, tick, budgets.
  public var revision: String
  /// Identifies the part of the revision that affects behaviour, without descriptions and positions in diagrams. If
  /// empty, the whole revision counts.
  public var behaviour = ""
  /// Identifies what can change while the automaton runs: inputs, connections, whether it is suspended or stopped.
  public var liveRevision: String
  /// Seed, tick length and budgets; the host sets clock and epoch.
  public var options: RunOptions
  /// Inputs that are set before the start.
  public var inputs: [Input]
  public var isSuspended: Bool
  /// It is stopped, and no command starts it.
  public var isStopped = false
  public var links: [Link]
  /// Retention of its trace on disk; `nil` to keep only the latest lines, in memory.
  public var trace: TraceKeeping?
  public var onChange = ChangeRule.restart
  /// For automata that run in lockstep: when they were declared, in milliseconds since 1970.
  public var lockstepSince: Int64?
  /// For each port whose value comes from sensors, the inputs of those sensors.
  public var sensorsByPort: [Name: Set<Name>] = [:]
  /// It has run before, but there is no snapshot to continue from. The status repeats this.
  public var isStartedOver = false

  public struct Input: Sendable, Equatable {
    public var variable: Int
    public var value: AutomatonValue
    /// If not empty, it counts instead of the index, which an edit may change while the value is on its way.
    public var name: Name
    public init(variable: Int, value: AutomatonValue, name: Name = []) {
      self.variable = variable
      self.name = name
      self.value = value
    }
  }

  public init(
    id: String, owner: String, name: String, automaton: CompiledAutomaton, revision: String,
    liveRevision: String = "", options: RunOptions = RunOptions(), inputs: [Input] = [], isSuspended: Bool = false,
    links: [Link] = [], trace: TraceKeeping? = TraceKeeping()
  ) {
    self.id = id
    self.owner = owner
    self.name = name
    self.automaton = automaton
    self.revision = revision
    self.liveRevision = liveRevision
    self.options = options
    self.inputs = inputs
    self.isSuspended = isSuspended
    self.links = links
    self.trace = trace
  }
}

/// What an automaton keeps when an edit changes its behaviour.
public enum ChangeRule: String, Sendable {
  /// States, timers and variables.
  case keep
  /// Variables.
  case restart
  /// Inputs.
  case reset
}

extension HostedSpec {
  /// How long automata in lockstep wait for each other after they were declared, in milliseconds.
  static let lockstepDelay: Int64 = 500

  /// When the clock of a run that begins now is 0. In lockstep, ticks are at multiples of their length since 1970, and
  /// automata that were declared together take their first tick together, once they are connected.
  func origin(at now: Int64) -> Int64 {
    guard let lockstepSince else { return now }
    let length = max(1, options.tickLength)
    return max(now, min(now, lockstepSince) + HostedSpec.lockstepDelay) / length * length
  }

  /// The latest origin of a run that has reached `time`.
  func latestOrigin(for time: Int64, at now: Int64) -> Int64 {
    now - time + (lockstepSince == nil ? 0 : HostedSpec.lockstepDelay)
  }

  /// Whether both specifications give the same behaviour.
  func behaves(like other: HostedSpec) -> Bool { !behaviour.isEmpty && behaviour == other.behaviour }
}

/// A user's command to a running automaton.
public enum LiveCommand: Sendable, Equatable {
  /// Sets values atomically.
  case set([HostedSpec.Input])
  /// Sets inputs from a message, after the automaton has seen the previous one. One that is not news is no event.
  case receive([HostedSpec.Input], isNews: Bool)
  case raise(Name)
  case pause
  case resume
  /// Executes this many ticks of a paused automaton.
  case step(Int)
  case stop
  case start
  case reset
  case force(StateIndex)
}

/// The state of an automaton.
public struct AutomatonStatus: Sendable, Equatable {
  public struct Variable: Sendable, Equatable {
    public var name: String
    public var direction: Automata.Variable.Direction
    public var type: ValueType
    public var value: AutomatonValue
  }

  public var id: String
  public var owner: String
  public var name: String
  public var revision: String
  public var liveRevision: String
  public var execution: ExecutionState
  /// Whether the specification suspends it; `execution` may differ after a user has paused or resumed it.
  public var isSuspended: Bool
  /// Innermost active states.
  public var states: [String]
  public var variables: [Variable]
  public var counters: Counters
  /// The latest script error.
  public var lastError: ScriptFailure?
  /// When a script error stopped it, in milliseconds since 1970; `nil` if it is not stopped by one.
  public var failedAt: Int64?
  /// When it was last started, by its creation, a start or a reset.
  public var beganAt: Int64
  /// Inactive connections from and to it, with the reasons.
  public var linkProblems: [String]
  /// When its clock was 0, in milliseconds since 1970.
  public var startedAt: Int64
  /// Time on its clock at the last tick, in milliseconds.
  public var time: Int64
  /// Whether it is idle until its next deadline or input.
  public var isResting: Bool
  /// Whether ticks are skipped because the automata of its owner exceed their share of CPU time.
  public var isSlowed = false
  /// Why outputs show their safe values; `nil` if they do not.
  public var safeReason: String?
  public var silentInputs: [String] = []
  /// See ``HostedSpec/isStartedOver``.
  public var isStartedOver = false

  public var outputs: [Variable] { variables.filter { $0.direction == .output } }
}

/// Counters of one automaton or of all automata of a node.
public struct Counters: Sendable, Equatable {
  public var ticks: UInt64 = 0
  public var transitions: UInt64 = 0
  public var errors: UInt64 = 0
  /// Ticks skipped because the next one was already due.
  public var skippedTicks: UInt64 = 0
  /// Maximum lateness of a tick, in milliseconds.
  public var latenessMax: Int64 = 0
  public var latenessSum: Int64 = 0

  public init() {}

  mutating func add(_ other: Counters) {
    ticks += other.ticks
    transitions += other.transitions
    errors += other.errors
    skippedTicks += other.skippedTicks
    latenessMax = max(latenessMax, other.latenessMax)
    latenessSum += other.latenessSum
  }
}

/// A shared specification, to avoid copies: specifications are large, and there are many.
final class SharedSpec: Sendable {
  let spec: HostedSpec

  init(_ spec: HostedSpec) { self.spec = spec }
}
