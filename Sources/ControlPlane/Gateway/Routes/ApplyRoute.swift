import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// `POST /v1/apply`: several resources at once, or what that would do.
extension Gateway {
  public static let madeBy = Metadata.madeBy
  /// Other resources named in one result.
  private static let affectedCountMax = 256

  /// All documents are validated first, then written in one transaction. Pruning follows.
  @Sendable func apply(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["dryRun", "set", "prune", "withData"])
    try request.requireAccept("application/json")
    let (isDryRun, prunes) = (try request.queryFlag("dryRun"), try request.queryFlag("prune"))
    let set = try request.query("set").first.map { name throws(APIError) in try ResourceSet(name) }
    guard set != nil || !prunes else { throw APIError.invalid("prune", "needs the parameter set") }
    let withData = try request.queryFlag("withData")
    guard prunes || !withData else { throw APIError.invalid("withData", "needs the parameter prune") }
    let caller = try context.caller()
    let (resources, order) = try await request.withDocuments { [self] documents in
      try await checked(documents.flatMap { $0.arrayValue ?? [$0] }, into: set, by: caller)
    }
    let pruning =
      if let set, prunes { try await self.pruning(set, keeping: resources, withData: withData, by: caller) } else {
        Pruning()
      }
    let size = Int(request.headers["content-length"] ?? "") ?? .max
    let effects = try await Share.work(on: size) { [self] in
      try await self.effects(of: resources, without: Set(pruning.removed.map(\.key)), isDryRun: isDryRun, by: caller)
    }
    let outcomes: [WriteOutcome]
    do {
      outcomes =
        isDryRun
        ? resources.map { WriteOutcome(.unchanged, $0) }
        : try await commit(resources.map { .apply($0) }, by: caller)
    } catch var error as APIError where error.code == .approvalPending && !pruning.removed.isEmpty {
      error.message = "nothing is pruned until you apply this again after its approval; " + error.message
      throw error
    }
    let notices = try await supersedeChanges(after: isDryRun ? [] : outcomes, by: caller)
    let pruned = await prune(pruning, isDryRun: isDryRun, by: caller)
    let approvals: [String] =
      isDryRun && hasApprovals(caller.user) ? try await guards(toApply: resources).keys.sorted() : []
    // The response is about as long as the request.
    return try .json(
      text: try await Share.work(on: size) {
        var results = [JSON](repeating: .null, count: order.count)
        for (place, index) in order.enumerated() {
          var result = effects[place]
          result.action = outcomes[place].action.rawValue
          result.resource = V1.Resource((outcomes[place].resource ?? resources[place]).json)
          if let notice = notices[resources[place].key] { result.notice = notice }
          results[index] = result.json
        }
        let answer: JSON = ["results": .array(results)]
        return answer.with([
          "pruned": prunes ? .array(pruned) : .none,
          "approvals": approvals.isEmpty ? .none : .array(approvals.map(JSON.string)),
        ]).bytes()
      })
  }

  /// For each resource, what writing it does to what is there.
  private func effects(
    of resources: [Resource], without pruned: Set<ResourceKey>, isDryRun: Bool, by caller: Caller
  ) async throws -> [V1.ApplyResults.Result] {
    var effects: [V1.ApplyResults.Result] = []
    func named(_ keys: [ResourceKey]) -> [V1.Reference]? {
      let shown = keys.filter { !pruned.contains($0) && allows(.get, kind: $0.kind, name: $0.name, by: caller) }
      return shown.isEmpty ? nil : shown.prefix(Gateway.affectedCountMax).map { .init(kind: $0.kind, name: $0.name) }
    }
    for resource in resources {
      let (kind, previous) = (try kinds.require(resource.kind), try await present(resource.key))
      var effect = V1.ApplyResults.Result.empty
      if let previous, isDryRun || kind.nests,
        let notice = kind.consequence(resource, isDryRun ? await controller.withLiveStatus([previous])[0] : previous)
      {
        if isDryRun { effect.notice = notice }
        if let restarts = named(try await active(inside: resource.key)) { effect.restarts = restarts }
      }
      if isDryRun {
        if previous?.isDeleting == true { throw StoreError.deleting(resource.key) }
        let changes = FieldChange.between(previous, resource, isConfidential: kind.isConfidential)
        effect.planned = previous == nil ? "created" : changes.isEmpty ? "unchanged" : "updated"
        if allows(.get, kind: kind.kind, name: resource.metadata.name, by: caller) {
          effect.changes = changes.map { .init($0.json) }
        }
      }
      if kind.isOnlyStored, let previous, previous.spec != resource.spec {
        if let usedBy = named(try await activeUsers(of: resource.key)) { effect.usedBy = usedBy }
      }
      effects.append(effect)
    }
    return effects
  }

  /// The resources inside one, at every depth, except those being deleted.
  public func keys(inside outer: ResourceKey) async throws -> [ResourceKey] {
    var keys: [ResourceKey] = []
    for kind in kinds.kinds where kind.containerKind == outer.kind {
      keys += try await store.keys(of: kind.kind, inside: outer)
    }
    return keys
  }

  private func active(inside outer: ResourceKey) async throws -> [ResourceKey] {
    var active: [ResourceKey] = []
    for key in try await keys(inside: outer) where try await present(key)?.isActive == true { active.append(key) }
    return active
  }

  /// Returns the running workloads that a change of a resource affects: its users, and what runs inside them.
  private func activeUsers(of key: ResourceKey) async throws -> [ResourceKey] {
    var affected: [ResourceKey] = []
    for user in try await store.users(of: key) where user.isActive && kinds.maker(of: user) == nil {
      // A workload is not affected by a change of the swarm that only approves it.
      guard let kind = kinds[user.kind], !kind.isOnlyStored,
        kind.references(inSpecOf: user).contains(where: { $0.target == key })
      else { continue }
      affected.append(user.key)
      if kind.nests { affected += try await active(inside: user.key) }
    }
    return affected
  }
}

extension Resource {
  /// Whether it has work on the node that a change elsewhere can disturb.
  fileprivate var isActive: Bool {
    !isDeleting
      && ["Running", "Idle", "Starting", "Paused", "Degraded", "BackOff", "Unready", "Progressing"].contains(phase)
  }
}
