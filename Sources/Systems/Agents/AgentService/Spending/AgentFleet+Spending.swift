import Async
import ClusterAPI
import Gateway
import JSON
import Model
import System

extension AgentFleet {
  /// Lets the leader answer other nodes. It must be called before the cluster's service serves.
  func answerNodesAboutSpending(_ gateway: Gateway) {
    guard let relay = gateway.relay else { return }
    accounting.exchange.answerNodes(over: relay, gateway) { [accounting] owners, node in
      accounting.allowances(of: owners, for: node, gateway)
    }
  }

  /// Keeps the ledger on the disk and in step with the leader, and ends the work of removed users, until the task is
  /// cancelled.
  func superviseSpending(_ gateway: Gateway) async {
    await withDiscardingTaskGroup { group in
      if let relay = gateway.relay, let node = membership.node {
        group.addTask { [self] in
          await accounting.exchange.followLeader(over: relay, as: node) { Array(self.agentsByOwner.keys) }
        }
      }
      group.addTask { [self] in
        while (try? await Task.sleep(for: .seconds(2))) != nil { await endWorkOfRemovedUsers(gateway) }
      }
      while (try? await Task.sleep(for: .seconds(1))) != nil {
        guard accounting.ledger.needsSync else { continue }
        await Thread.run(name: "spending") { [accounting] in accounting.ledger.sync() }
      }
    }
  }

  private var agentsByOwner: [String: [Agent]] { Dictionary(grouping: all(), by: \.key.owner) }

  /// Removing a user stops their agents at once. This catches what that has missed, for example by a crash, and
  /// ends their turns and processes in their team's agents.
  private func endWorkOfRemovedUsers(_ gateway: Gateway) async {
    let agents = agentsByOwner
    for allowance in accounting.allowances(of: Array(agents.keys), gateway)
    where allowance.isRemoved || !allowance.removedMembers.isEmpty {
      for agent in agents[allowance.account.owner.text] ?? [] {
        // The next round tries again.
        try? await within(.seconds(5)) {
          if !allowance.isRemoved {
            try await agent.endWork(of: allowance.removedMembers)
          } else if await agent.desired.state == .running {
            try await agent.request(.stop)
          }
        }
      }
    }
  }
}

extension AgentService: SpendingMeter {
  public func spending(of owner: String) -> QuotaAmounts {
    let spending = fleet.accounting.spending(of: owner)
    var amounts = QuotaAmounts()
    amounts[.tokens] = spending.tokens.total
    amounts[.cost] = spending.quotaCost
    return amounts
  }
}
