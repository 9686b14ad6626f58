import Automata
import AutomataHost
import AutomatonRuns
import JSON
import Model

extension AutomatonStatus {
  /// The full state, for `GET /v1/automata/{name}/state`.
  func json(of automaton: Resource) -> JSON {
    func values(_ direction: Automata.Variable.Direction) -> JSON {
      .object(JSONObject(variables.filter { $0.direction == direction }.map { ($0.name, $0.value.json) }))
    }
    var state: JSONObject = [
      "name": .string(name), "execution": .string(execution.word), "state": .string(states.joined(separator: ",")),
      "states": .array(states.map { .string($0) }), "inputs": values(.input), "outputs": values(.output),
      "variables": values(.internal), "ticks": .integer(Int64(clamping: counters.ticks)),
      "transitions": .integer(Int64(clamping: counters.transitions)),
      "errors": .integer(Int64(clamping: counters.errors)),
      "skippedTicks": .integer(Int64(clamping: counters.skippedTicks)),
      "latenessMaxMilliseconds": .integer(counters.latenessMax),
      "startedAt": .string(Timestamp(milliseconds: startedAt).description), "clockMilliseconds": .integer(time),
      "resting": .bool(isResting), "slowed": .bool(isSlowed),
    ]
    if let lastError {
      let place = try? AutomatonSpec(automaton.spec).place(of: lastError)
      state["lastError"] = .string(place.map { "\($0): \(lastError.text)" } ?? lastError.text)
    }
    if let safeReason { state["safe"] = .string(safeReason) }
    if !silentInputs.isEmpty { state["silent"] = .array(silentInputs.map { .string($0) }) }
    if !linkProblems.isEmpty { state["connectionProblems"] = .array(linkProblems.map { .string($0) }) }
    return .object(state)
  }
}

extension ValueType {
  /// The accepted values, for messages.
  var accepted: String {
    switch self {
    case .bool: "true or false"
    case .int32, .int64: "a \(self == .int32 ? 32 : 64)-bit whole number"
    case .float32, .float64: "a number"
    case .string: "text"
    case .binary: "bytes in Base64"
    case .void, .table: "none: this type has no values"
    }
  }
}

extension ExecutionState {
  fileprivate var word: String {
    switch self {
    case .unloaded, .loaded: "loaded"
    case .running: "running"
    case .paused: "paused"
    case .stopped: "stopped"
    case .error: "error"
    }
  }
}
