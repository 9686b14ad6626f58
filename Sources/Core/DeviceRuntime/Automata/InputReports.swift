import Automata
import DataItems
import DeviceProtocol

/// What the server is told about the inputs of one automaton: which sensors are silent, and the values that wires need.
final class InputReports {
  /// Beyond this many changes between two reports, only the last value of each input is sent.
  private static var changesMax: Int { 64 }

  /// The indexes of the inputs that have `silent_after` or are bound to hardware.
  private var sensors: [Int] = []
  /// By variable: whether it has had a reading since the automaton started.
  private var hasReading: [Bool]
  /// The sensors without a current reading.
  fileprivate var silent: [Name] = []
  /// The inputs whose changes the server has asked for, with the values that it was sent last.
  fileprivate var watched: [NamedValue] = []
  /// The values that watched inputs have had since the last report, so that a short press of a button is not lost.
  fileprivate var changes: [NamedValue] = []

  init(of automaton: CompiledAutomaton, bindings: [PortBinding]) {
    hasReading = [Bool](repeating: false, count: automaton.variables.count)
    for index in automaton.variables.indices where automaton.variables[index].direction == .input {
      guard automaton.variables[index].silentAfter > 0 || bindings.contains(where: { $0.variable == index }) else {
        continue
      }
      sensors.append(index)
      silent.append(automaton.variables[index].name)
    }
  }

  func forgetReadings() { for index in sensors { hasReading[index] = false } }
  func noteReading(of input: Int) { hasReading[input] = true }

  func noteChange(_ change: NamedValue) {
    guard changes.count < Self.changesMax, watched.contains(where: { $0.name == change.name }) else { return }
    changes.append(change)
  }

  /// Takes over which sensors have a reading from an earlier version, so that an edit does not show them as silent.
  func keepReadings(of earlier: LoadedAutomaton, for automaton: CompiledAutomaton) {
    for before in earlier.inputReports.sensors where earlier.inputReports.hasReading[before] {
      let name = earlier.engine.automaton.variables[before].name
      if let index = automaton.variable(named: name) { hasReading[index] = true }
    }
  }

  /// Updates the list of silent sensors, and returns whether it has changed.
  fileprivate func updateSilence(of automaton: LoadedAutomaton) -> Bool {
    guard !sensors.isEmpty else { return false }
    let failing = automaton.bound.inputs.failing
    let before = silent
    silent = []
    for index in sensors {
      let name = automaton.engine.automaton.variables[index].name
      if !hasReading[index] || automaton.engine.isSilent(index) || failing.contains(name) { silent.append(name) }
    }
    return silent != before
  }

  /// Sends the values of the watched inputs that have changed.
  fileprivate func postChanges(of automaton: LoadedAutomaton, from device: Device) {
    for position in watched.indices {
      guard let index = automaton.engine.automaton.variable(named: watched[position].name) else { continue }
      func post(_ value: AutomatonValue) {
        guard !value.isSame(watched[position].value) else { return }
        watched[position].value = value
        let number = UInt16(truncatingIfNeeded: index + 1)
        device.post(.variable(run: automaton.run, variable: number, watched[position], time: device.timestamp))
      }
      for change in changes where change.name == watched[position].name { post(change.value) }
      post(automaton.engine.value(index))
    }
  }
}

extension AutomataPart {
  /// The member `silentInputs` of the device's description.
  var silentInputs: DataItem.Member {
    var members: [DataItem.Member] = []
    for automaton in automata where !automaton.inputReports.silent.isEmpty {
      members.append(DataItem.Member(automaton.name, .list(automaton.inputReports.silent.map { .text($0) })))
    }
    return DataItem.Member(named: "silentInputs", .map(members))
  }

  func watchInputs(_ names: DataItem, of automaton: LoadedAutomaton) {
    automaton.inputReports.watched = []
    for name in names.list ?? [] { automaton.inputReports.watched.append(NamedValue(name.text ?? [], .void)) }
  }

  /// Tells the server what has changed. Silence goes first, so that the server does not take a default for a reading.
  func reportInputs() {
    for automaton in automata {
      if automaton.inputReports.updateSilence(of: automaton) { device.describedChanged(self) }
      if device.isOnline { automaton.inputReports.postChanges(of: automaton, from: device) }
      if !automaton.inputReports.changes.isEmpty { automaton.inputReports.changes = [] }
    }
  }
}
