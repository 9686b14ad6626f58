import Model
import Synchronization

/// Maintains the entries of one agent in the fleet's index, by which requests and sandbox events find it.
final class IndexEntries: Sendable {
  private struct Reference {
    weak var agent: Agent?
  }

  private let context: AgentContext
  private let reference = Mutex(Reference())

  init(_ context: AgentContext) { self.context = context }

  /// Sets the agent that the entries lead to. Its initializer calls this.
  func attach(_ agent: Agent) { reference.withLock { $0.agent = agent } }

  func replaceSandbox(_ old: String?, with new: String?) {
    update { index, agent in
      if let old { index.bySandbox[old] = nil }
      if let new { index.bySandbox[new] = agent }
    }
  }

  func addSession(_ id: String) { update { index, agent in index.bySession[id] = agent } }

  func removeSession(_ id: String) { update { index, _ in index.bySession[id] = nil } }

  /// Lists the agent under its name as a sandbox of E2B's API, or removes that entry if it is this agent's.
  func setIsE2BSandbox(_ isSandbox: Bool) {
    let name = context.key.name
    update { index, agent in
      if isSandbox {
        index.byE2BID[name] = agent
      } else if index.byE2BID[name] === agent {
        index.byE2BID[name] = nil
      }
    }
  }

  /// Removes the entries of an agent whose data has been erased.
  func removeErased(sandboxes: [String], sessions: [String]) {
    update { index, _ in
      index.byUID[context.uid] = nil
      index.byID[context.id] = nil
      for id in sandboxes { index.bySandbox[id] = nil }
      for id in sessions { index.bySession[id] = nil }
    }
  }

  /// Removes the entries of a retired agent. Those by UID, id and name stay if a successor has taken them over.
  func removeRetired(sandboxes: [String], sessions: [String]) {
    update { index, agent in
      if index.byUID[context.uid] === agent {
        index.byUID[context.uid] = nil
        index.byID[context.id] = nil
      }
      if index.byE2BID[context.key.name] === agent { index.byE2BID[context.key.name] = nil }
      for id in sandboxes { index.bySandbox[id] = nil }
      for id in sessions { index.bySession[id] = nil }
    }
  }

  private func update(_ change: (inout AgentFleet.Index, Agent) -> Void) {
    guard let agent = reference.withLock({ $0.agent }) else { return assertionFailure("the agent is not attached") }
    context.fleet.index.withLock { change(&$0, agent) }
  }
}
