import Async
import Automata

/// Passes the values that one input or output takes into the stream of one reader.
struct PortFeed: Sendable {
  private let name: Name
  private let isInput: Bool
  private let yield: @Sendable (AutomatonValue) -> Void
  private let finishStream: @Sendable () -> Void
  private let ended = Latch()

  /// - Parameter convert: turns a value into the reader's type. It runs on the automaton's thread.
  init<Element: Sendable>(
    name: Name, isInput: Bool, into stream: AsyncStream<Element>.Continuation,
    convert: @escaping @Sendable (AutomatonValue) -> Element
  ) {
    self.name = name
    self.isInput = isInput
    yield = { stream.yield(convert($0)) }
    finishStream = { stream.finish() }
    stream.onTermination = { [ended] _ in ended.open() }
  }

  /// Whether the stream was finished, or its reader has gone.
  var isFinished: Bool { ended.isOpen }

  /// Passes on the value of an event that concerns this port: each write of an input, or each change of an output. The
  /// port is matched by name, because an edit may change its index.
  func offer(_ event: EngineEvent, of automaton: CompiledAutomaton) {
    switch event {
    case .input(let variable, let value), .kept(let variable, let value):
      if isInput, automaton.variables[variable].name == name { yield(value) }
    case .output(let variable, let value):
      if !isInput, automaton.variables[variable].name == name { yield(value) }
    default:
      break
    }
  }

  /// Ends the stream after the values that are already in it.
  func finish() { finishStream() }
}
