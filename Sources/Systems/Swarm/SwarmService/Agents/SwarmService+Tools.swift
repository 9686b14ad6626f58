import Gateway
import JSON
import Model
import SwarmSchema
import SwarmTools

/// Passes the requests of agents on to the swarm that they name.
extension SwarmService: SwarmTools {
  public func tools(of agent: Resource, in swarm: String) async throws -> [JSON] {
    try await runningSwarm(swarm, of: agent).tools.available(to: agent).map(\.definition)
  }

  public func call(_ tool: String, _ arguments: JSON, by agent: Resource, in swarm: String) async throws -> String {
    try await runningSwarm(swarm, of: agent).tools.call(tool, arguments, by: agent)
  }

  public func openVote(on tool: String, _ arguments: JSON, of agent: Resource, in swarm: String) async throws -> UInt64?
  {
    try await runningSwarm(swarm, of: agent).heldCalls.openVote(on: tool, arguments, of: agent)
  }

  /// Returns the swarm with this name that belongs to the agent's owner, and starts it if necessary.
  private func runningSwarm(_ name: String, of agent: Resource) async throws -> LocalSwarm {
    guard let gateway = swarms.gateway else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    let key = ResourceKey(owner: agent.metadata.owner, kind: V1.Swarm.kind, name: name)
    guard let swarm = try await gateway.store.find(key) else {
      throw APIError(.failedPrecondition, "swarm \(name) does not exist on the agent's node")
    }
    return try await swarms.running(swarm)
  }
}
