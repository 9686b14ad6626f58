import JSON
import Model

/// An input or output of a running automaton.
public struct PortState: Sendable, Equatable {
  public enum ValueType: Sendable { case bool, integer, number, text }

  public var type: ValueType
  public var value: JSON
  /// What an output becomes when its automaton cannot go on; `nil` if it declares nothing.
  public var safe: JSON?
  /// The input falls silent without readings, so an old one must not pass for a new one.
  public var notesSilence = false

  public init(type: ValueType, value: JSON, safe: JSON?) {
    self.type = type
    self.value = value
    self.safe = safe
  }
}

/// Names a port.
public struct PortAddress: Sendable, Equatable {
  public var owner: String
  public var automaton: String
  public var name: String
  public var isInput: Bool

  public init(owner: String, automaton: String, name: String, isInput: Bool) {
    self.owner = owner
    self.automaton = automaton
    self.name = name
    self.isInput = isInput
  }
}

/// The ports of the node's automata, for other systems. Callers check access rules.
public protocol AutomatonPorts: Sendable {
  /// - Throws: `notFound` unless the automaton runs and has such a port.
  func port(_ address: PortAddress) async throws(APIError) -> PortState
  /// Writes an input, also with the value that it has. The automaton sees each write, however soon the next one follows.
  ///
  /// - Parameter isNews: `false` for a value that may be old, such as a retained message.
  /// - Throws: `invalid` for a value that does not fit.
  func write(_ value: JSON, to address: PortAddress, isNews: Bool) async throws(APIError)
  /// The values that a port takes from now on, until the automaton is removed or halted. Of more than `buffered`
  /// unread values the oldest are dropped.
  func changes(of address: PortAddress, buffered: Int) async throws(APIError) -> AsyncStream<JSON>
  /// Signals from now on whenever ``port(_:)`` may have another answer that ``changes(of:buffered:)`` does not report:
  /// the automaton, which need not exist yet, has been started, edited, reset or removed. Unread signals are merged.
  func edits(of address: PortAddress) async -> AsyncStream<Void>
  /// Ends the ticks of all automata for good and puts their outputs to safe values, which can still be read.
  func halt() async
}
