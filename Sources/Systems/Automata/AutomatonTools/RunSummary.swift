import Automata
import AutomatonRuns
import JSON

/// The state of the automata at the end of a run.
public struct RunSummary {
  public let engines: [(name: String, engine: Engine)]
  public let ticks: UInt64
  public let last: String?

  /// - Parameter last: the last transition of any automaton.
  public init(_ engines: [(name: String, engine: Engine)], ticks: UInt64, last: String? = nil) {
    self.engines = engines
    self.ticks = ticks
    self.last = last
  }

  public func states(_ engine: Engine) -> [String] {
    engine.leaves.map { String(decoding: engine.model.states[$0.index].name, as: UTF8.self) }
  }

  public var json: JSON {
    let automata = engines.map { name, engine -> JSON in
      var variables = JSONObject()
      for (index, variable) in engine.model.variables.enumerated() {
        variables[String(decoding: variable.name, as: UTF8.self)] = engine.value(index).json
      }
      return [
        "name": .string(name.isEmpty ? String(decoding: engine.model.name, as: UTF8.self) : name),
        "execution": .string("\(engine.execution.name)"), "states": .array(states(engine).map { .string($0) }),
        "transitions": .integer(Int64(clamping: engine.transitionCount)),
        "errors": .integer(Int64(clamping: engine.errorCount)), "variables": .object(variables),
      ]
    }
    return ["ticks": .integer(Int64(clamping: ticks)), "automata": .array(automata)]
  }
}
