import JSON
import Model

/// The tools that swarms offer to agents. The node identifies the calling agent, so code in a sandbox cannot choose it.
public protocol SwarmTools: Sendable {
  /// Returns the tools of the agent's roles, each with `name`, `description` and `inputSchema`.
  func tools(of agent: Resource, in swarm: String) async throws -> [JSON]
  /// Calls a tool and returns its result as text for the model.
  func call(_ tool: String, _ arguments: JSON, by agent: Resource, in swarm: String) async throws -> String
  /// Proposes a tool call, and waits a while for the vote. A proposal that is not asked for again is withdrawn.
  ///
  /// - Returns: The id of the initiative while the vote is open, or `nil` once for each approval. The first call
  ///   returns without waiting.
  /// - Throws: An error if the swarm has rejected the call.
  func openVote(on tool: String, _ arguments: JSON, of agent: Resource, in swarm: String) async throws -> UInt64?
}
