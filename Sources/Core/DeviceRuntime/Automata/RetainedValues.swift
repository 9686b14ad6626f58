import Automata
import Bytes
import DeviceProtocol
import Flash

/// Keeps variables of one automaton in flash, so that set points and counters survive a reset.
///
/// To spare the flash, token buckets limit the writes. Set points have one of their own, so that a busy counter does not
/// make them wait.
struct RetainedValues {
  /// Allows a few writes at once, then one in each interval. Times are the board's, in milliseconds.
  private struct Bucket {
    private static var interval: UInt64 { 600_000 }
    private static var burst: UInt64 { 5 }
    /// Changes within this time are written together.
    private static var delay: UInt64 { 1000 }

    private var fullAt: UInt64 = 0
    private(set) var deadline = UInt64.max

    mutating func noteChange(at now: UInt64) {
      let credit = Self.interval * (Self.burst - 1)
      deadline = min(deadline, max(now + Self.delay, fullAt > credit ? fullAt - credit : 0))
    }

    mutating func noteWrite(at now: UInt64) {
      if now >= deadline { fullAt = max(fullAt, now) + Self.interval }
      deadline = .max
    }
  }

  private let device: Device
  private let file: [UInt8]
  private let run: UInt32
  private let variables: [Int]
  /// What a reset would bring back.
  private var stored: [AutomatonValue] = []
  private var setPoints = Bucket()
  private var others = Bucket()

  init(_ variables: [Int], of engine: Engine, run: UInt32, file: [UInt8], on device: Device) {
    self.device = device
    self.file = file
    self.run = run
    self.variables = variables.filter { $0 < engine.automaton.variables.count }
    stored = self.variables.map { engine.ownValue($0) }
  }

  /// All but readings, events, flags and what may switch something, since the automaton starts in its initial state.
  static func defaults(of automaton: CompiledAutomaton, besides bound: BoundPorts) -> [Int] {
    (0..<automaton.variables.count).filter { index in
      let variable = automaton.variables[index]
      switch variable.direction {
      case .input: return !bound.contains(index) && !automaton.hearsWrites(to: index)
      case .output: return !bound.contains(index) && variable.safe == nil && variable.type != .bool
      case .internal: return variable.type != .bool
      }
    }
  }

  /// - Returns: the engine's time when they were written; `nil` if there are none.
  mutating func restore(into engine: Engine, except skipped: [Name]) -> Int64? {
    var reader = ByteReader((try? device.files.read(file)) ?? [])
    guard (try? reader.u32()) == run, let time = try? reader.i64() else { return nil }
    for variable in variables {
      guard let value = try? reader.longValue() else { break }
      if skipped.contains(engine.automaton.variables[variable].name) { continue }
      try? engine.apply(.keep(variable: variable, value), at: time)
    }
    stored = variables.map { engine.ownValue($0) }
    return time
  }

  /// When changed values are to be written.
  var deadline: UInt64 { min(setPoints.deadline, others.deadline) }

  /// Writes changed values when that is due.
  mutating func follow(_ engine: Engine, connections: [LocalConnection]) {
    if device.now >= deadline { save(engine) }
    for (index, value) in zip(variables, stored) where !value.isSame(engine.ownValue(index)) {
      let variable = engine.automaton.variables[index]
      if variable.direction == .input, !connections.contains(where: { $0.input == variable.name }) {
        setPoints.noteChange(at: device.now)
      } else {
        others.noteChange(at: device.now)
      }
    }
  }

  mutating func save(_ engine: Engine) {
    setPoints.noteWrite(at: device.now)
    others.noteWrite(at: device.now)
    guard zip(variables, stored).contains(where: { !$1.isSame(engine.ownValue($0)) }) else { return }
    let values = variables.map { engine.ownValue($0) }
    var writer = ByteWriter()
    writer.put(run)
    writer.put(engine.now)
    for value in values { writer.put(long: value) }
    if case .failed(_, let reason) = device.writeFile(file, writer.bytes) {
      device.log(.error, source: engine.automaton.name, .text("cannot store the retained values: %", reason))
    } else {
      stored = values
    }
  }
}
