import System
import Automata

/// An error of the host. The failed operation has not changed anything.
public enum HostError: Error, Sendable, Equatable, CustomStringConvertible {
  case noSuchAutomaton(String)
  /// An unknown variable, state or other name, with the accepted names.
  case unknown(what: String, name: String, accepted: [String])
  /// A value that cannot be converted to the variable's type.
  case value(name: String, given: String, type: String)
  /// The current state of the automaton does not allow the operation.
  case refused(String)
  case cycle([String])
  case tooMany(Int)
  case storage(SystemError)
  /// The snapshot file is intact, but the automaton cannot continue from it.
  case unusableSnapshot

  /// A stable code in CamelCase, for programs.
  public var code: String {
    switch self {
    case .noSuchAutomaton: "NoSuchAutomaton"
    case .unknown: "UnknownName"
    case .value: "WrongType"
    case .refused: "WrongState"
    case .cycle: "Cycle"
    case .tooMany: "TooMany"
    case .storage: "Storage"
    case .unusableSnapshot: "UnusableSnapshot"
    }
  }

  public var description: String {
    switch self {
    case .noSuchAutomaton(let id): "automaton \(id) is not on this node"
    case .unknown(let what, let name, let accepted):
      "there is no \(what) \"\(name)\"; accepted: \(accepted.isEmpty ? "none" : accepted.joined(separator: ", "))"
    case .value(let name, let given, let type): "\(name) is \(given), which is not a value of type \(type)"
    case .refused(let reason): reason
    case .cycle(let path): "the connections form a cycle without a delayed one: \(path.joined(separator: " -> "))"
    case .tooMany(let limit): "this node already runs the maximum of \(limit) automata"
    case .storage(let error): "the snapshot could not be written: \(error)"
    case .unusableSnapshot: "the snapshot was written by another version of Aether, or for another automaton"
    }
  }

  init(_ error: EngineError) {
    switch error {
    case .notRunning: self = .refused("the automaton is not running")
    case .alreadyRunning: self = .refused("the automaton is already running")
    case .notPaused: self = .refused("the automaton is not paused")
    case .unknownVariable: self = .unknown(what: "variable", name: "", accepted: [])
    case .unknownState: self = .unknown(what: "state", name: "", accepted: [])
    case .wrongDirection: self = .refused("the direction of the variable does not allow this")
    case .typeMismatch: self = .refused("the value does not match the variable's type")
    case .notASnapshot: self = .refused("the snapshot is damaged")
    case .foreignSnapshot: self = .refused("the snapshot belongs to another automaton")
    case .inconsistentSnapshot: self = .refused("the snapshot is inconsistent")
    case .script(let fault): self = .refused("script: \(String(decoding: fault.message, as: UTF8.self))")
    }
  }
}
