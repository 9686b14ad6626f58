// The model of an automaton: plain data, identical on every target. Names, scripts and descriptions are UTF-8 bytes.

/// A name or a text, as UTF-8.
public typealias Name = [UInt8]

/// A state machine as its author wrote it. References between its parts are indexes into its lists.
public struct Automaton: Sendable, Equatable {
  public var name: Name
  public var version: Name = []
  public var description: Name = []
  public var author: Name = []
  public var tags: [Name] = []
  public var layout: Layout = .inline
  /// Folder of the scripts, relative to the document; `.` by default.
  public var location: Name = [0x2E]
  public var target = Target()
  /// Execution semantics; `nil` leaves the choice to the host (default `strict`).
  public var semantics: Semantics?
  public var errorPolicy: ErrorPolicy = .continue
  /// In order of declaration, parents before their children.
  public var states: [State] = []
  /// In order of declaration.
  public var transitions: [Transition] = []
  public var variables: [Variable] = []
  /// The initial state; in a hierarchy, one without a parent.
  public var initialState: StateIndex = .none
  public var blackBox: BlackBox?
  /// Needed by calendar timers and by the functions for local time.
  public var site: Site?

  public init(name: Name) { self.name = name }
}

/// Index of a state in `Automaton.states`. As in the device protocol, 0xFFFF means none.
public struct StateIndex: Sendable, Hashable, Comparable {
  public var raw: UInt16
  @inline(__always) public init(_ index: Int) { raw = UInt16(truncatingIfNeeded: index) }
  @inline(__always) public init(raw: UInt16) { self.raw = raw }
  @inline(__always) public var index: Int { Int(raw) }
  @inline(__always) public static var none: StateIndex { StateIndex(raw: 0xFFFF) }
  @inline(__always) public var isNone: Bool { raw == 0xFFFF }
  @inline(__always) public static func < (left: StateIndex, right: StateIndex) -> Bool { left.raw < right.raw }
}

/// Where scripts are stored: in the document, or in a folder with a file for each state and transition.
public enum Layout: UInt8, Sendable {
  case inline = 1
  case folder = 2
}

/// Execution semantics; recorded in the header of a trace.
public enum Semantics: UInt8, Sendable {
  /// Every option has its effect; see docs/reference/automata-compat.md.
  case strict = 1
  /// Compatible with Aetherium Automata, where automata rely on its rules.
  case compat = 2
}

/// What happens after a script error.
public enum ErrorPolicy: Sendable, Equatable {
  /// The error is counted and traced; the rest of the script is skipped.
  case `continue`
  /// The automaton enters this state as if by a transition.
  case faultState(StateIndex)
  /// The automaton stops with execution state `error`.
  case stop
}

public struct Target: Sendable, Equatable {
  /// For example `desktop_v1`; empty if none is specified.
  public var profile: Name = []
  public var resources: [HardwareResource] = []
  public var components: [HardwareComponent] = []
  public init() {}
}

/// A pin, converter or bus that the automaton uses on its device.
public struct HardwareResource: Sendable, Equatable {
  public var kind: Name
  public var name: Name
  public var pins: [Int32]
  public init(kind: Name, name: Name, pins: [Int32]) {
    self.kind = kind
    self.name = name
    self.pins = pins
  }
}

/// A driver that scripts access with `component(name)`.
public struct HardwareComponent: Sendable, Equatable {
  public var name: Name
  public var manifest: Name = []
  public var registration: Name = []
  public init(name: Name) { self.name = name }
}

// MARK: States

public struct State: Sendable, Equatable {
  public var name: Name
  public var description: Name = []
  /// Variables listed for the state, by index.
  public var inputs: [UInt16] = []
  public var outputs: [UInt16] = []
  public var variables: [UInt16] = []
  public var onEnter: Name = []
  /// Runs in every tick in which no transition leaves the state.
  public var body: Name = []
  public var onExit: Name = []
  /// In the folder layout, the contents of its script file, which may define the functions `on_enter`, `body` and
  /// `on_exit`. They are used where the scripts above are empty.
  public var file: Name = []
  /// The state that contains it.
  public var parent: StateIndex = .none
  /// For states with children that are not parallel: the child that is entered by default.
  public var initialChild: StateIndex = .none
  /// Whether all children are active at once, each as a separate region.
  public var isParallel = false
  public var history: History = .none
  /// Position in a diagram, if specified.
  public var position: Position?

  public init(name: Name) { self.name = name }
}

/// Which child is restored when a state is entered again.
public enum History: UInt8, Sendable {
  /// The initial child.
  case none = 0
  /// The last active child, with its own initial children.
  case shallow = 1
  /// The last active child, recursively.
  case deep = 2
}

public struct Position: Sendable, Equatable {
  public var x: Double
  public var y: Double
  public init(x: Double, y: Double) {
    self.x = x
    self.y = y
  }
}

// MARK: Transitions

public struct Transition: Sendable, Equatable {
  public var name: Name
  public var description: Name = []
  public var from: StateIndex
  public var to: StateIndex
  public var trigger: Trigger
  /// Runs between the `on_exit` and `on_enter` scripts.
  public var body: Name = []
  /// Runs right after the body.
  public var triggered: Name = []
  /// In the folder layout, the contents of its script file, which may define the functions `condition`, `body` and
  /// `triggered`. They are used where the scripts of this transition are empty.
  public var file: Name = []
  /// From 0 to 255; lower numbers are evaluated first.
  public var priority: UInt8 = 0
  /// In hundredths: 100 is a weight of 1.00.
  public var weight: UInt32 = Transition.weightDefault
  public var isEnabled = true
  /// Whether this self-transition only runs its scripts, without exit and entry.
  public var isInternal = false

  public static var weightDefault: UInt32 { 100 }
  /// Computed weights are at most 100.00, as in Aetherium Automata.
  public static var dynamicWeightMax: UInt32 { 10_000 }

  public init(name: Name, from: StateIndex, to: StateIndex, trigger: Trigger) {
    self.name = name
    self.from = from
    self.to = to
    self.trigger = trigger
  }
}

/// What triggers a transition.
public enum Trigger: Sendable, Equatable {
  case classic(Classic)
  case timed(Timed)
  case event(Event)
  case probabilistic(Probabilistic)
  case immediate
}

/// A condition over variables.
public struct Classic: Sendable, Equatable {
  /// An expression; empty is true.
  public var condition: Name = []
  /// Whether it is taken only when the condition becomes true. The first evaluation after entry only records the level.
  public var isRisingEdge = false
  public init(condition: Name = [], isRisingEdge: Bool = false) {
    self.condition = condition
    self.isRisingEdge = isRisingEdge
  }
}

public struct Timed: Sendable, Equatable {
  public enum Mode: UInt8, Sendable {
    /// `delay` after entry of the state.
    case after = 1
    /// At `absoluteTime` of the wall clock.
    case at = 2
    /// Every `delay`.
    case every = 3
    /// Like `after`, but only if no other transition of the same priority may be taken.
    case timeout = 4
    /// From `delay` to `windowEnd` after entry.
    case window = 5
    /// By `schedule`.
    case calendar = 6
  }

  public var mode: Mode
  /// In milliseconds.
  public var delay: Int32 = 0
  /// In milliseconds after entry; 0 is open-ended.
  public var windowEnd: Int32 = 0
  /// Maximum deviation of the deadline in milliseconds, uniformly distributed in both directions.
  public var jitter: Int32 = 0
  /// How many times `every` fires before its state is left for another one; 0 is unlimited.
  public var repeatCount: UInt32 = 0
  /// In milliseconds since 1970.
  public var absoluteTime: Int64 = 0
  /// An additional condition, as an expression; empty is true.
  public var condition: Name = []
  /// Whether transitions of lower priority are not evaluated while the timer runs.
  public var isBlocking = false
  /// For mode `calendar`, and only for it.
  public var schedule: Schedule?
  public init(mode: Mode, delay: Int32 = 0) {
    self.mode = mode
    self.delay = delay
  }
}

public struct Event: Sendable, Equatable {
  public var signals: [SignalTrigger] = []
  /// Whether all signals must trigger in the same tick, instead of any.
  public var requiresAll = false
  /// Debounce time in milliseconds: how long the signals must be stable.
  public var debounce: Int32 = 0
  /// An additional condition, as an expression; empty is true.
  public var condition: Name = []
  public init(signals: [SignalTrigger] = []) { self.signals = signals }
}

/// The trigger condition for a signal, which is a variable or an event that is raised by name.
public struct SignalTrigger: Sendable, Equatable {
  public enum Kind: UInt8, Sendable {
    case onChange = 1
    case onRise = 2
    case onFall = 3
    case onThreshold = 4
    case onMatch = 5
    /// An input is written, even with the value that it has.
    case onWrite = 6
    /// An input falls silent, or is silent when the state is entered.
    case onSilence = 7
  }

  public enum Comparison: UInt8, Sendable {
    case equal = 1
    case notEqual = 2
    case less = 3
    case lessOrEqual = 4
    case greater = 5
    case greaterOrEqual = 6
  }

  public var signal: Name
  /// As specified in the file; the variable's own direction takes precedence.
  public var direction: Variable.Direction
  public var kind: Kind
  public var comparison: Comparison = .greater
  public var threshold: AutomatonValue = .void
  /// Whether it triggers once per crossing, instead of at every change beyond the threshold.
  public var isOneShot = false
  /// For `onMatch`: the text or, in strict semantics, a pattern in which `*` matches any bytes and `?` exactly one.
  public var pattern: Name = []
  public init(signal: Name, direction: Variable.Direction = .input, kind: Kind = .onChange) {
    self.signal = signal
    self.direction = direction
    self.kind = kind
  }
}

/// A random choice between several transitions.
public struct Probabilistic: Sendable, Equatable {
  /// An expression for the weight; if empty, the weight of the transition is used.
  public var weightExpression: Name = []
  /// Lower limit of computed weights, in hundredths.
  public var weightMin: UInt32 = 0
  public init(weightExpression: Name = [], weightMin: UInt32 = 0) {
    self.weightExpression = weightExpression
    self.weightMin = weightMin
  }
}

// MARK: Variables

public struct Variable: Sendable, Equatable {
  public enum Direction: UInt8, Sendable {
    case input = 1
    case output = 2
    case `internal` = 3
  }

  public var name: Name
  public var description: Name = []
  public var type: ValueType
  public var direction: Direction
  /// The initial value, which has the variable's type.
  public var initial: AutomatonValue
  /// What an output shows after a script error, while an input is silent, and while the automaton is not run.
  public var safe: AutomatonValue?
  /// An input is silent when it has not been written for this many milliseconds; 0 is never.
  public var silentAfter: Int32 = 0

  public init(name: Name, type: ValueType, direction: Direction, initial: AutomatonValue? = nil) {
    self.name = name
    self.type = type
    self.direction = direction
    self.initial = initial ?? .zero(of: type)
  }
}

/// Types of variables; the numbers are those of the device protocol.
public enum ValueType: UInt8, Sendable, CaseIterable {
  case void = 0
  case bool = 1
  case int32 = 2
  case int64 = 3
  case float32 = 4
  case float64 = 5
  case string = 6
  case binary = 7
  /// Reserved by the device protocol; there are no values of this type.
  case table = 8

  /// The name in files.
  public var word: String {
    switch self {
    case .void: "void"
    case .bool: "bool"
    case .int32: "int"
    case .int64: "int64"
    case .float32: "float"
    case .float64: "double"
    case .string: "string"
    case .binary: "binary"
    case .table: "table"
    }
  }
}

public enum AutomatonValue: Sendable, Equatable {
  case void
  case bool(Bool)
  case int32(Int32)
  case int64(Int64)
  case float32(Float)
  case float64(Double)
  case string([UInt8])
  case binary([UInt8])

  public var type: ValueType {
    switch self {
    case .void: .void
    case .bool: .bool
    case .int32: .int32
    case .int64: .int64
    case .float32: .float32
    case .float64: .float64
    case .string: .string
    case .binary: .binary
    }
  }

  public static func zero(of type: ValueType) -> AutomatonValue {
    switch type {
    case .void, .table: .void
    case .bool: .bool(false)
    case .int32: .int32(0)
    case .int64: .int64(0)
    case .float32: .float32(0)
    case .float64: .float64(0)
    case .string: .string([])
    case .binary: .binary([])
    }
  }

  /// Bitwise equality, which determines what counts as a change. A NaN equals itself.
  public func isSame(_ other: AutomatonValue) -> Bool {
    switch (self, other) {
    case (.float32(let left), .float32(let right)): left.bitPattern == right.bitPattern
    case (.float64(let left), .float64(let right)): left.bitPattern == right.bitPattern
    default: self == other
    }
  }
}

// MARK: Black box

/// The external interface of the automaton, which hides its implementation.
public struct BlackBox: Sendable, Equatable {
  /// Inputs and outputs that are not listed are also ports, with the defaults below.
  public var ports: [Port] = []
  public var emittedEvents: [Name] = []
  public var observableStates: [StateIndex] = []
  public var resources: [SharedResource] = []
  public init() {}
}

public struct Port: Sendable, Equatable {
  public var name: Name
  public var direction: Variable.Direction = .internal
  /// `void` accepts any type.
  public var type: ValueType = .void
  public var isObservable = true
  public var isFaultInjectable = true
  public var isLatencyCritical = false
  public var description: Name = []
  public init(name: Name) { self.name = name }
}

public struct SharedResource: Sendable, Equatable {
  public var name: Name
  public var kind: Name = []
  /// At least 1.
  public var capacity: UInt32 = 1
  public var isShared = true
  public var isLatencySensitive = false
  public var description: Name = []
  public init(name: Name) { self.name = name }
}

// MARK: Lookup

extension Automaton {
  public func state(named name: Name) -> StateIndex? {
    states.firstIndex { $0.name == name }.map { StateIndex($0) }
  }

  public func variable(named name: Name) -> Int? { variables.firstIndex { $0.name == name } }

  /// The ports of the contract, including those derived from inputs and outputs.
  public var ports: [Port] {
    var ports = blackBox?.ports ?? []
    for variable in variables where variable.direction != .internal {
      if ports.contains(where: { $0.name == variable.name }) { continue }
      var port = Port(name: variable.name)
      port.direction = variable.direction
      port.type = variable.type
      ports.append(port)
    }
    return ports
  }

  /// Whether there are nested states.
  public var isHierarchical: Bool { states.contains { !$0.parent.isNone } }
}
