import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import SwarmSchema

extension SwarmRoutes {
  /// The routes that list a swarm's agents and their messages.
  var agentRoutes: [Route] {
    [
      Route(.get, "/v1/swarms/{name}/agents") { request, context in
        .json(try await find(request, context).hostedAgents.report().json)
      },
      Route(.get, "/v1/swarms/{name}/messages") { request, context in
        let local = try await find(request, context).client.localState()
        let items = local.state.messages.map { message in
          message.json.with([
            "from": .string(message.sender), "to": .string(message.recipient), "text": .string(message.text),
          ])
        }
        return list(items, local)
      },
    ]
  }
}

extension V1.SwarmAgents {
  /// Describes the agents and groups in a swarm's state.
  ///
  /// - Parameters:
  ///   - currentRequest: returns the request that an agent on this node is being prompted with.
  ///   - problem: returns what keeps an agent on this node from working.
  init(
    _ state: Governance.SwarmState, currentRequest: (Governance.SwarmAgent) -> AgentRequest?,
    problem: (Governance.SwarmAgent) -> String?
  ) {
    let queues = state.taskQueues
    let agents = state.agents.map { agent in
      let request = currentRequest(agent) ?? state.assignedRequest(of: agent, in: queues[agent.group])
      return V1.SwarmAgent(
        name: agent.name, group: agent.group, member: agent.member,
        roles: state.charter.group(agent.group)?.fields.roles.map(\.rawValue) ?? [],
        state: agent.stateName(hasRequest: request != nil), activity: request?.name ?? "", key: agent.key?.hex,
        problem: problem(agent))
    }
    let groups = state.charter.agents.map { group in
      V1.SwarmAgentGroup(
        name: group.name, spec: group.json, min: Int64(group.minimum), max: Int64(group.maximum),
        awake: Int64(state.agents.count { $0.group == group.name && $0.isAwake }),
        waiting: Int64(queues[group.name]?.waiting.count ?? 0), running: Int64(queues[group.name]?.running.count ?? 0))
    }
    self.init(items: agents, groups: groups, height: Int64(clamping: state.height))
  }
}

extension SwarmState {
  /// Returns the task that the agent holds, or else the first ballot that it owes. The agent may run on any node.
  fileprivate func assignedRequest(of agent: SwarmAgent, in queue: TaskQueue?) -> AgentRequest? {
    if let position = queue?.running[agent.name] {
      let initiative = open[position.initiative]
      return .task(initiative.tasks[position.task], initiative: initiative.id)
    }
    return open.first { awaited(for: $0).contains(agent.name) }.map(AgentRequest.ballot(on:))
  }
}

extension SwarmAgent {
  fileprivate func stateName(hasRequest: Bool) -> String {
    if !isAwake { return "hibernated" }
    if key == nil { return "starting" }
    return hasRequest ? "working" : "idle"
  }
}
