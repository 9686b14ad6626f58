import JSON

/// The states of Aura Swarm.
package enum AgentState: String, CaseIterable {
  case provisioning, running, idle, hibernating, stopping, stopped, error

  /// schemas/agent-lifecycle.json; a test reads every cell.
  fileprivate static let table = (try? JSON.parse(PackageResources.agent_lifecycle_json)) ?? [:]

  /// As `status.phase`.
  package var phase: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }

  func canBecome(_ next: AgentState) -> Bool { (Self.table["transitions"]?[rawValue]).words.contains(next.rawValue) }
}

/// What a client can ask of an agent.
package enum Operation: String, CaseIterable {
  case start, stop, restart, hibernate, wake, delete, session

  /// What Aura Swarm's API answers; `nil`: it refuses. Aether's own API takes every operation in every state.
  package func result(in state: AgentState) -> String? {
    zip(AgentState.table["states"].words, (AgentState.table["operations"]?[rawValue]).items).first {
      $0.0 == state.rawValue
    }?.1.stringValue
  }

  /// The state that a refusal names.
  var target: AgentState {
    switch self {
    case .start: .provisioning
    case .stop, .restart: .stopping
    case .hibernate: .hibernating
    case .wake, .session: .running
    case .delete: .stopped
    }
  }

  /// The value of `spec.state` that the operation asks for.
  var desiredState: DesiredState.RunState {
    switch self {
    case .stop: .stopped
    case .hibernate: .hibernated
    case .start, .restart, .wake, .delete, .session: .running
    }
  }

  /// Whether it gives up the agent's memory and processes.
  func reboots(in state: AgentState) -> Bool { self == .restart || (self == .start && state == .error) }
}
