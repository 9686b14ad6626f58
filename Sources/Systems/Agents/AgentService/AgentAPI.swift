import AgentsSchema
import Bytes
import Gateway
import HTTPServer
import Model
import Synchronization

/// What the routes of agents share (schemas/agents.yaml).
package struct AgentAPI: Sendable {
  package let gateway: Gateway
  package let fleet: AgentFleet

  /// The agent of the path, by its id or its name.
  ///
  /// - Parameter expectsID: an unknown name is a malformed id, as for Aura Swarm.
  package func find(_ context: HTTPContext, for action: AccessAction, expectsID: Bool = false) async throws -> Agent {
    let (text, caller) = (context.parameter("name"), try context.caller())
    if let id = Self.id(text) {
      guard let agent = try await agent(id: id), await !agent.isLeaving else {
        throw APIError(.notFound, "agent \(id)")
      }
      return try await authorized(agent, for: action, by: caller)
    }
    try gateway.authorize(action, kind: V1.Agent.kind, name: text, by: caller)
    let agent: Agent
    do {
      agent = try await fleet.agent(gateway.store.get(gateway.key(kind: V1.Agent.kind, context)))
    } catch  where expectsID {
      throw APIError(.invalid, "invalid agent ID: \(text.prefix(200))")
    }
    return try await authorized(agent, for: action, by: caller)
  }

  /// On any node.
  package func agent(id: String) async throws -> Agent? {
    if let agent = fleet.index.withLock({ $0.byID[id] }) { return agent }
    guard let resource = try await fleet.everywhere.agent(id: id) else { return nil }
    return try await fleet.agent(resource)
  }

  package static func id(_ text: String) -> String? { (try? Hex.decode(text))?.count == 32 ? text.lowercased() : nil }

  /// Ids cannot be guessed, so a refusal tells nobody anything.
  ///
  /// - Parameter needsNode: `false`: the resource is enough, as it is to change or delete it.
  /// - Throws: ``Elsewhere``.
  package func authorized(_ agent: Agent, for action: AccessAction, by caller: Caller, needsNode: Bool = true)
    async throws
    -> Agent
  {
    guard agent.key.owner.isExactly(caller.user) else {
      throw APIError(.forbidden, "the agent belongs to another user")
    }
    try gateway.authorize(action, kind: V1.Agent.kind, name: agent.key.name, by: caller)
    if action == .exec || action == .control { try await gateway.requireApproval(toAccess: agent.key, by: caller) }
    if needsNode, action != .apply, action != .delete, await !agent.isHere {
      throw Elsewhere(agent: await agent.resource.untyped)
    }
    if action == .exec { try await agent.noteUse(by: caller.account) }
    return agent
  }
}
