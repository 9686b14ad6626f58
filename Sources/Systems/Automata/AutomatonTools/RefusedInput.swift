import Automata
import AutomatonFiles
import AutomatonRuns

/// Invalid input of a command; the text says what is wrong and where.
public struct RefusedInput: Error {
  public enum Kind: Sendable {
    case input
    /// An option is wrong.
    case usage
    /// The text quotes a file, so it may be long or hold control characters.
    case quotation
  }

  public var text: String
  public var kind: Kind
  /// If a file was refused, why.
  public var problems: [FileProblem] = []

  public init(_ kind: Kind = .input, text: String) {
    self.kind = kind
    self.text = text
  }

  public init(_ refused: RefusedFile) {
    self.init(text: refused.description)
    problems = refused.problems
  }

  public init(_ unwritable: UnwritableModel) { self.init(text: unwritable.description) }
  public init(_ problem: TraceProblem) { self.init(text: "the trace cannot be replayed: \(problem)") }
  public init(_ failure: Replay.Failure) { self.init(text: failure.description) }
  public init(_ invalid: RunInput.Invalid) { self.init(text: "--input \(invalid)") }
  public init(_ failure: CompiledAutomaton.Failure) { self.init(text: "the automaton cannot be run: \(failure)") }
  public init(_ error: EngineError) { self.init(text: "the automaton refused the command: \(error)") }
}

/// Reads a file by the path that the user gave; `sizeMax` replaces the usual limit.
public typealias FileReader = (_ path: String, _ sizeMax: Int?) throws(RefusedInput) -> [UInt8]
