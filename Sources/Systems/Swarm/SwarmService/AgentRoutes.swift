import AgentsSchema
import CommonSchema
import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import SwarmSchema

extension SwarmRoutes {
  var agents: [Route] {
    [
      Route(.get, "/v1/swarms/{name}/agents") { request, context in
        .json(try await find(request, context).agentReport().json)
      },
      Route(.get, "/v1/swarms/{name}/messages") { request, context in
        let state = try await find(request, context).newest().state
        let items = state.messages.map { message in
          message.json.with([
            "from": .string(message.sender), "to": .string(message.recipient), "text": .string(message.text),
          ])
        }
        return list(items, state)
      },
    ]
  }
}

extension LocalSwarm {
  fileprivate func agentReport() async throws -> V1.SwarmAgents {
    let state = try await newest().state
    let queues = state.queues
    var troubles: [String: String] = [:]
    for stored in try await gateway().store.agents(ofSwarm: resource.withLock(\.metadata.uid), owner: key.owner)
    where stored.commonStatus.conditions[type: "Ready"]?.isTrue == false && stored.agentSpec.state == .running {
      troubles[stored.metadata.name] = stored.commonStatus.message
    }
    let agents = state.agents.map { agent in
      let trouble = crew.failures[agent.name] ?? troubles[AgentManifest.resourceName(agent.name, in: key.name)]
      let task = queues[agent.group]?.running[agent.name].map { index, number in
        Matter.task(state.open[index].tasks[number], initiative: state.open[index].id)
      }
      let ballot = state.open.first { state.awaited(for: $0).contains(agent.name) }.map { initiative in
        Matter.ballot(initiative.phase == .voting ? .voter : .validator, initiative)
      }
      let activity = (crew.turns[agent.name]?.matter ?? task ?? ballot)?.name
      return V1.SwarmAgent(
        name: agent.name, group: agent.group, member: agent.member,
        roles: state.charter.group(agent.group)?.fields.roles.map(\.rawValue) ?? [],
        state: !agent.isAwake ? "hibernated" : agent.key == nil ? "starting" : activity == nil ? "idle" : "working",
        activity: activity ?? "", key: agent.key?.hex, problem: trouble ?? problems["agent \(agent.name)"])
    }
    let groups = state.charter.agents.map { group in
      V1.SwarmAgentGroup(
        name: group.name, spec: group.json, min: Int64(group.minimum), max: Int64(group.maximum),
        awake: Int64(state.agents.count { $0.group == group.name && $0.isAwake }),
        waiting: Int64(queues[group.name]?.waiting.count ?? 0), running: Int64(queues[group.name]?.running.count ?? 0))
    }
    return V1.SwarmAgents(items: agents, groups: groups, height: Int64(clamping: state.height))
  }
}
