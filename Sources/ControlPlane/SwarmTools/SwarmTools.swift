import JSON
import Model

/// What swarms offer to agents. The node says which agent asks; nothing in a sandbox can.
public protocol SwarmTools: Sendable {
  /// The tools of the agent's roles, each with `name`, `description` and `inputSchema`.
  func tools(of agent: Resource, in swarm: String) async throws -> [JSON]
  /// - Returns: the result for the model.
  func call(_ tool: String, _ arguments: JSON, by agent: Resource, in swarm: String) async throws -> String
  /// Proposes a tool call, and waits a while for the vote. A proposal that is not asked for again is withdrawn.
  ///
  /// - Returns: the initiative while the vote goes on, the first time at once; `nil` once for each approval.
  /// - Throws: if the swarm has refused the call.
  func openVote(on tool: String, _ arguments: JSON, of agent: Resource, in swarm: String) async throws -> UInt64?
}
