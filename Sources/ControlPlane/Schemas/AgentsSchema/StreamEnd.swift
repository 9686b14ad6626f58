/// The close code and reason with which the node ends the WebSockets of an agent.
///
/// Several share a code, so the reasons are part of the protocol: released clients compare them. Do not reword them.
public struct StreamEnd: Equatable, Sendable {
  public var code: UInt16
  public var reason: String

  public init(code: UInt16, reason: String) {
    self.code = code
    self.reason = reason
  }

  public static let closed = StreamEnd(code: 1000, reason: "the session has been closed")
  public static let hibernated = StreamEnd(code: 1001, reason: "the agent hibernates")
  public static let stopped = StreamEnd(code: 1001, reason: "the agent is being stopped")
  public static let deleted = StreamEnd(code: 1001, reason: "the agent is being deleted")
  public static let rolledBack = StreamEnd(code: 1001, reason: "the agent has been rolled back")
  /// The code is not 1012, because wslay and other libraries take that for a protocol error.
  public static let restart = StreamEnd(code: 4012, reason: "the agent or its daemon is restarting; reconnect")
}
