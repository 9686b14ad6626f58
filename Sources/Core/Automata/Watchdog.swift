import Bytes

/// Why outputs show their safe values.
public enum SafeReason: UInt8, Sendable {
  /// The host requested it, since it will not run the automaton for a while.
  case asked = 1
  /// The automaton was stopped.
  case stopped = 2
  /// A script has failed.
  case error = 3
  /// An input is silent.
  case silence = 4

  public var name: StaticString {
    switch self {
    case .asked: "asked"
    case .stopped: "stopped"
    case .error: "error"
    case .silence: "silence"
    }
  }
}

/// What an engine knows about silent inputs and failed scripts, and whether its outputs show their safe values.
///
/// Safe values cover the outputs and do not overwrite them: scripts go on with their own values, which show again when the
/// reason is gone.
final class Watchdog {
  struct Input {
    /// When it was last written, or when the automaton started.
    var heardAt: Int64 = 0
    var isSilent = false
  }

  struct Failure {
    var place: ScriptPlace
    /// Whether it happened in the current call.
    var isNew: Bool
  }

  /// By variable.
  var inputs: [Input]
  /// At most one for each script.
  var failures: [Failure] = []
  /// `asked` or `stopped`, until the automaton runs again.
  var parking: SafeReason?
  /// `nil` while outputs show their own values.
  var reason: SafeReason?

  init(variableCount: Int) { inputs = [Input](repeating: Input(), count: variableCount) }

  func scriptBegins(_ place: ScriptPlace) {
    if !failures.isEmpty { failures.removeAll { $0.place == place } }
  }

  func scriptFailed(_ place: ScriptPlace) {
    scriptBegins(place)
    failures.append(Failure(place: place, isNew: true))
  }

  // MARK: Snapshots

  func save(to writer: inout ByteWriter) {
    for input in inputs {
      writer.put(input.heardAt)
      writer.put(input.isSilent)
    }
    writer.put(parking?.rawValue ?? 0)
    writer.put(reason?.rawValue ?? 0)
    writer.put(UInt32(truncatingIfNeeded: failures.count))
    for failure in failures {
      writer.put(failure.place.part.rawValue)
      switch failure.place.owner {
      case .state(let index): writer.put(Int32(truncatingIfNeeded: index))
      case .transition(let index): writer.put(~Int32(truncatingIfNeeded: index))
      }
    }
  }

  /// - Returns: `nil` if the state does not match the automaton.
  static func read(_ reader: inout ByteReader, _ automaton: CompiledAutomaton) throws(ByteReader.EndOfBytes)
    -> Watchdog?
  {
    let watchdog = Watchdog(variableCount: automaton.variables.count)
    for index in watchdog.inputs.indices {
      watchdog.inputs[index] = Input(heardAt: try reader.i64(), isSilent: try reader.u8() != 0)
    }
    watchdog.parking = SafeReason(rawValue: try reader.u8())
    watchdog.reason = SafeReason(rawValue: try reader.u8())
    for _ in 0..<(try reader.u32()) {
      let part = ScriptPlace.Part(rawValue: try reader.u8())
      let number = Int(try reader.i32())
      guard let part, number < automaton.states.count, ~number < automaton.transitions.count else { return nil }
      let place = ScriptPlace(part: part, owner: number < 0 ? .transition(~number) : .state(number))
      watchdog.failures.append(Failure(place: place, isNew: false))
    }
    return watchdog
  }
}

extension Engine {
  /// Why outputs show their safe values; `nil` if they show their own.
  public var safeReason: SafeReason? { watchdog?.reason }

  /// Whether an input has not been written for its `silentAfter`.
  public func isSilent(_ index: Int) -> Bool { watchdog?.inputs[index].isSilent ?? false }

  /// Shows the safe values of the outputs until the next tick. A host calls it before it stops running the automaton.
  public func makeSafe(at time: Int64) {
    guard let watchdog, automaton.extensions?.model.hasSafeValues == true else { return }
    advance(to: time)
    // A replay finds the command by its line.
    if watchdog.reason == .asked { emit(.lifecycle, .safe(.asked)) }
    watchdog.parking = .asked
    quietUntil = .min
    updateOutputs()
  }

  /// The value that covers an output now.
  @inline(__always) func cover(_ index: Int) -> AutomatonValue? {
    watchdog?.reason == nil ? nil : automaton.extensions?.model.safeValues[index]
  }

  /// Covers or uncovers the outputs at the end of a call.
  func updateOutputs() {
    guard let watchdog, let model = automaton.extensions?.model else { return }
    for index in watchdog.failures.indices { watchdog.failures[index].isNew = false }
    var reason = watchdog.parking
    if reason == nil, execution == .error || !watchdog.failures.isEmpty { reason = .error }
    if reason == nil, watchdog.inputs.contains(where: { $0.isSilent }) { reason = .silence }
    guard reason != watchdog.reason, model.hasSafeValues else { return }
    let wasCovered = watchdog.reason != nil
    watchdog.reason = reason
    emit(.lifecycle, reason.map { .safe($0) } ?? .live)
    guard wasCovered != (reason != nil) else { return }
    for index in model.safeValues.indices where model.safeValues[index]?.isSame(ownValue(index)) == false {
      emit(.outputs, .output(variable: index, value(index)))
    }
  }

  func startWatching() {
    guard let watchdog else { return }
    for index in watchdog.inputs.indices { watchdog.inputs[index] = Watchdog.Input(heardAt: now) }
    watchdog.failures = []
    watchdog.parking = nil
  }

  /// Forgets earlier failures in states that are no longer active, unless the fault state is active.
  func forgetFailures() {
    guard let watchdog, !watchdog.failures.isEmpty else { return }
    if case .faultState(let state) = automaton.errorPolicy, activity[state.index].isActive { return }
    watchdog.failures.removeAll { failure in
      switch failure.place.owner {
      case .state(let index): !failure.isNew && !activity[index].isActive
      case .transition(let index): !failure.isNew && !activity[Int(automaton.transitions[index].from)].isActive
      }
    }
  }

  /// Takes over from the engine of an edited automaton, by the names of inputs, states and transitions. Emits no events:
  /// `value` tells what outputs show afterwards.
  func carryWatchdog(from old: Engine) {
    startWatching()
    guard let watchdog, let earlier = old.watchdog, let model = automaton.extensions?.model else { return }
    for index in watchdog.inputs.indices where model.silenceLimits[index] > 0 {
      guard let before = old.automaton.variable(named: automaton.variables[index].name),
        old.automaton.variables[before].direction == .input
      else { continue }
      watchdog.inputs[index] = earlier.inputs[before]
      if now &- earlier.inputs[before].heardAt < model.silenceLimits[index] { watchdog.inputs[index].isSilent = false }
    }
    for failure in earlier.failures {
      let name = old.automaton.name(of: failure.place.owner)
      for index in automaton.programs.indices {
        let place = automaton.programs[index].place
        guard place.part == failure.place.part, automaton.name(of: place.owner) == name else { continue }
        watchdog.failures.append(Watchdog.Failure(place: place, isNew: false))
      }
    }
    watchdog.parking = earlier.parking
    watchdog.reason = model.hasSafeValues ? earlier.reason : nil
    quietUntil = .min
  }

  // MARK: Silence

  /// Notes a write of an input, whether or not it changes the value.
  func hear(_ index: Int, _ extensions: CompiledExtensions) {
    trigger(extensions.writeSignals[index])
    guard let watchdog else { return }
    if watchdog.inputs[index].isSilent {
      let signal = extensions.silenceSignals[index]
      raised.removeAll { $0 == signal }
      waitingEvents.removeAll { $0 == signal }
      quietUntil = .min
    }
    watchdog.inputs[index] = Watchdog.Input(heardAt: now)
  }

  /// Before a tick chooses transitions: notices inputs that have fallen silent.
  func watchInputs() {
    guard let watchdog, let extensions = automaton.extensions else { return }
    watchdog.parking = nil
    var hasFallenSilent = false
    for index in watchdog.inputs.indices where silenceDeadline(index, watchdog, extensions) <= now {
      watchdog.inputs[index].isSilent = true
      hasFallenSilent = true
      emit(.lifecycle, .silent(variable: index))
      trigger(extensions.silenceSignals[index])
    }
    if hasFallenSilent { updateOutputs() }
  }

  /// After a tick: updates the outputs, and wakes the engine when the next input would fall silent.
  func watchOutputs() {
    guard let watchdog, let extensions = automaton.extensions else { return }
    updateOutputs()
    for index in watchdog.inputs.indices { quietUntil = min(quietUntil, silenceDeadline(index, watchdog, extensions)) }
  }

  /// A state that is entered while an input is silent learns of it, if it has a transition that waits for that.
  func repeatSilence(for state: Int) {
    guard let watchdog, let extensions = automaton.extensions, state != keepsRhythm else { return }
    for index in watchdog.inputs.indices where watchdog.inputs[index].isSilent && extensions.silenceSignals[index] >= 0
    {
      let first = extensions.silenceSignals[index]
      for place in automaton.states[state].outgoing.range {
        let signals = automaton.transitions[Int(automaton.lists[place])].signals.range
        if signals.contains(where: { automaton.event(Int32($0)) == automaton.event(first) }) { trigger(first) }
      }
    }
  }

  func silenceDeadline(_ index: Int, _ watchdog: Watchdog, _ extensions: CompiledExtensions) -> Int64 {
    let limit = Int64(extensions.model.silenceLimits[index])
    return limit <= 0 || watchdog.inputs[index].isSilent ? .max : watchdog.inputs[index].heardAt &+ limit
  }
}
