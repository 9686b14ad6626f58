import Automata
import Script

// The qualified names accept the conformance where the modules are compiled without a package.
extension Automata.EngineError: Swift.CustomStringConvertible {
  public var description: String {
    switch self {
    case .notRunning: "it is not running"
    case .alreadyRunning: "it is already running"
    case .notPaused: "it is not paused"
    case .unknownVariable: "it has no such variable"
    case .unknownState: "it has no such state"
    case .wrongDirection: "inputs are set as inputs, all other variables as variables"
    case .typeMismatch: "the value does not fit the type of the variable"
    case .notASnapshot: "the bytes are damaged, or not a snapshot"
    case .foreignSnapshot: "the snapshot belongs to another automaton, seed or other semantics"
    case .inconsistentSnapshot: "the snapshot contains an impossible state"
    case .script(let fault): "script: \(String(decoding: fault.message, as: UTF8.self))"
    }
  }
}

#if hasFeature(Embedded)
  // Elsewhere, messages show the failure by reflection.
  extension Automata.CompiledAutomaton.Failure: Swift.CustomStringConvertible {
    public var description: String {
      switch self {
      case .model: "it has structural problems"
      case .script: "a script has a syntax error"
      }
    }
  }
#endif
