import Async
import ClusterAPI
import Gateway
import JSON
import Model
import Synchronization
import System

extension AgentFleet {
  private static let requestTimeout = Duration.seconds(5)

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
          await accounting.exchange.followLeader(over: relay, as: node) {
            let owners = Array(self.agentsByOwner.keys)
            return self.sandboxUsers.withLock { Array($0.union(owners)) }
          }
        }
      }
      group.addTask { [self] in
        while (try? await Task.sleep(for: .seconds(2))) != nil {
          await stopAgentsOfRemovedOwners(gateway)
          await endWorkOfRemovedUsers(gateway)
        }
      }
      while (try? await Task.sleep(for: .seconds(1))) != nil {
        guard accounting.ledger.needsSync else { continue }
        await Thread.run(name: "spending") { [accounting] in accounting.ledger.sync() }
      }
    }
  }

  private var agentsByOwner: [String: [Agent]] { Dictionary(grouping: all(), by: \.key.owner) }

  /// Removing a user stops their agents at once. This catches what that has missed, for example by a crash.
  private func stopAgentsOfRemovedOwners(_ gateway: Gateway) async {
    let agents = agentsByOwner
    for allowance in accounting.allowances(of: Array(agents.keys), gateway) where allowance.isRemoved {
      for agent in agents[allowance.account.owner.text] ?? [] where await agent.desired.state == .running {
        // The next round tries again.
        _ = try? await within(Self.requestTimeout) { try await agent.request(.stop) }
      }
    }
  }

  /// Ends the turns and processes of removed users in the agents of their teams, and of other owners.
  private func endWorkOfRemovedUsers(_ gateway: Gateway) async {
    let allowances = accounting.allowances(of: sandboxUsers.withLock { Array($0) }, gateway)
    let removed = allowances.filter(\.isRemovedUser).map(\.account.owner.text)
    guard !removed.isEmpty else { return }
    sandboxUsers.withLock { $0.subtract(removed) }
    for agent in all() {
      do { try await within(Self.requestTimeout) { try await agent.endWork(of: removed) } } catch {
        // The next round tries again.
        sandboxUsers.withLock { $0.formUnion(removed) }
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
