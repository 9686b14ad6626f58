import Control
import Egress
import Gateway
import Model
import Telemetry

/// Admits the requests of a node's agents to models, by the owners' quotas and the operator's list, and counts them.
final class Accounting: Sendable {
  let ledger: LedgerStore
  let exchange: LedgerExchange
  let catalog: ModelCatalog
  private let membership: Membership

  init(path: String, catalog: ModelCatalog, _ context: ServiceContext) throws {
    ledger = try LedgerStore(path: path)
    exchange = LedgerExchange(ledger)
    membership = context.membership
    self.catalog = catalog
    registerMetrics(in: context.metrics)
  }

  private var isLeader: Bool { membership.node == nil || membership.isLeader }

  /// Returns what an owner has spent this month on all nodes, as far as this one knows.
  func spending(of owner: String) -> Spending {
    let account = Ledger.Account(owner: ExactString(owner), month: .current)
    guard !isLeader, let allowance = ledger.allowance(of: owner), allowance.account == account else {
      return ledger.read { $0.total(of: account) }
    }
    return ledger.read { $0.total(of: account) { $0 == nil } } + allowance.elsewhere
  }

  /// Returns the limits of owners. A node that has not heard from its leader goes by its configuration.
  func allowances(of owners: [String], _ gateway: Gateway) -> [Allowance] {
    owners.map { owner in
      if !isLeader, var heard = ledger.allowance(of: owner) {
        heard.account.month = .current
        return heard
      }
      let limits = gateway.limits(of: owner)
      return Allowance(
        account: Ledger.Account(owner: ExactString(owner), month: .current), tokensMax: limits[.tokens],
        costMax: limits[.cost], isRemoved: gateway.access.isOrphaned(owner),
        isRemovedUser: gateway.access.isRemoved(owner)
      )
    }
  }

  /// Returns the allowances that the leader sends to a node.
  func allowances(of owners: [String], for node: String, _ gateway: Gateway) -> [Allowance] {
    allowances(of: owners, gateway).map { allowance in
      var allowance = allowance
      allowance.elsewhere = ledger.read { $0.total(of: allowance.account) { $0 != node } }
      return allowance
    }
  }

  /// Throws unless the owner may send a request that names these models.
  func admit(_ models: [String], through rule: EgressRule, for owner: String, _ gateway: Gateway) async throws {
    try Self.require(models, in: catalog.allowed, "agents.allowedModels")
    try Self.require(models, in: rule.model?.allowed, rule.isShared ? "agents.model.allowed" : "spec.model.allowed")
    await exchange.catchUp()
    let allowance = allowances(of: [owner], gateway)[0]
    try allowance.requireRoom(after: spending(of: owner))
    // The operator pays for it, and the quota would not see that.
    guard rule.isShared, allowance.costMax != .max else { return }
    if let model = (models.isEmpty ? [""] : models).first(where: { catalog.price(of: $0) == nil }) {
      throw APIError(
        .forbidden, "\(owner) has a quota of cost, and this node's agents.prices has no price for \"\(model)\"")
    }
  }

  private static func require(_ models: [String], in allowed: [String]?, _ setting: String) throws(APIError) {
    guard let allowed else { return }
    let accepted = "\(setting) has \(allowed.isEmpty ? "none" : allowed.joined(separator: ", "))"
    guard !models.isEmpty else { throw APIError(.forbidden, "the request names no model; \(accepted)") }
    for model in models where !allowed.contains(where: { ModelCatalog.matches(model, $0) }) {
      throw APIError(.forbidden, "the model \"\(model)\" is not allowed; \(accepted)")
    }
  }

  // MARK: Metrics

  /// Each node reports only its own counters, so that their sum is that of the cluster.
  private func registerMetrics(in registry: MetricsRegistry) {
    registry.observe(
      "aether_model_tokens_total", help: "Tokens of models that this node's agents have used.", kind: .counter,
      labels: ["owner", "model", "direction"], isBounded: true
    ) { [ledger] in
      Self.ownTotals(ledger).flatMap { labels, spending in
        [
          MetricsRegistry.Observation(Double(spending.tokens.input), labels: labels + ["input"]),
          MetricsRegistry.Observation(Double(spending.tokens.output), labels: labels + ["output"]),
        ]
      }
    }
    registry.observe(
      "aether_model_cost_total", help: "Cost of those tokens, by agents.prices.", kind: .counter,
      labels: ["owner", "model"], isBounded: true
    ) { [ledger] in Self.ownTotals(ledger).map { MetricsRegistry.Observation($0.value.cost, labels: $0.key) } }
  }

  /// Returns this node's spending in all months, by owner and model.
  private static func ownTotals(_ ledger: LedgerStore) -> [[String]: Spending] {
    ledger.read(\.counters).reduce(into: [:]) { totals, counter in
      guard counter.key.source.node == nil else { return }
      totals[[counter.key.account.owner.text, counter.key.source.model], default: Spending()] += counter.spending
    }
  }
}
