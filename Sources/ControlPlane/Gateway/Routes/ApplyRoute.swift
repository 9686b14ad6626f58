import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Answers `POST /v1/apply`, which writes several resources at once, or tells what that would do.
struct ApplyRoute: Sendable {
  /// The query parameters of an apply.
  private struct Options {
    let isDryRun: Bool
    let prunes: Bool
    let set: ResourceSet?
    let prunesData: Bool

    init(_ request: HTTPRequest) throws(APIError) {
      try request.checkQuery(["dryRun", "set", "prune", "withData"])
      try request.requireAccept("application/json")
      isDryRun = try request.queryFlag("dryRun")
      prunes = try request.queryFlag("prune")
      set = try request.query("set").first.map { name throws(APIError) in try ResourceSet(name) }
      if prunes, set == nil { throw .invalid("prune", "needs the parameter set") }
      prunesData = try request.queryFlag("withData")
      if prunesData, !prunes { throw .invalid("withData", "needs the parameter prune") }
    }
  }

  let admission: BatchAdmission
  let preview: ChangePreview
  let writer: ResourceWriter
  let approvals: ApprovalGate
  let pruner: Pruner

  var route: Route { Route(.post, "/v1/apply", apply) }

  /// Validates all documents, writes them in one transaction, and then prunes.
  @Sendable private func apply(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let options = try Options(request)
    let isDryRun = options.isDryRun
    let caller = try context.caller()
    let (resources, order) = try await request.withDocuments { documents in
      try await admission.admit(documents.flatMap { $0.arrayValue ?? [$0] }, into: options.set, by: caller)
    }
    var plan = PruningPlan()
    if let set = options.set, options.prunes {
      plan = try await pruner.plan(set, keeping: resources, withData: options.prunesData, by: caller)
    }
    let prunedKeys = Set(plan.removed.map(\.key))
    let requestBytes = Int(request.headers["content-length"] ?? "") ?? .max
    let effects = try await Share.work(on: requestBytes) {
      try await preview.effects(of: resources, without: prunedKeys, isDryRun: isDryRun, by: caller)
    }
    let warnings = try await admission.warnings(about: resources)

    let outcomes: [WriteOutcome]
    if isDryRun {
      outcomes = resources.map { WriteOutcome(.unchanged, $0) }
    } else {
      outcomes = try await commit(resources, beforePruning: !prunedKeys.isEmpty, by: caller)
    }
    let notices = isDryRun ? [:] : try await approvals.supersedeChanges(after: outcomes, by: caller)
    let pruned = await pruner.prune(plan, isDryRun: isDryRun, by: caller)
    let approvers = isDryRun ? try await requiredApprovers(for: resources, by: caller) : []

    // The response is about as long as the request.
    let text = try await Share.work(on: requestBytes) {
      var results = [JSON](repeating: .null, count: order.count)
      for (position, index) in order.enumerated() {
        var result = effects[position]
        result.action = outcomes[position].action.rawValue
        result.resource = V1.Resource((outcomes[position].resource ?? resources[position]).json)
        if let notice = notices[resources[position].key] { result.notice = notice }
        result.warning = warnings[resources[position].key]
        results[index] = result.json
      }
      let answer: JSON = ["results": .array(results)]
      return answer.with([
        "pruned": options.prunes ? .array(pruned) : .none,
        "approvals": approvers.isEmpty ? .none : .array(approvers.map(JSON.string)),
      ]).bytes()
    }
    return try .json(text: text)
  }

  /// Writes the resources in one transaction. If that waits for approval and `beforePruning` is set, the error also
  /// says that nothing is pruned.
  private func commit(_ resources: [Resource], beforePruning: Bool, by caller: Caller) async throws -> [WriteOutcome] {
    do {
      return try await writer.commit(resources.map { .apply($0) }, by: caller)
    } catch var error as APIError where error.code == .approvalPending && beforePruning {
      error.message = "nothing is pruned until you apply this again after its approval; " + error.message
      throw error
    }
  }

  private func requiredApprovers(for resources: [Resource], by caller: Caller) async throws -> [String] {
    guard approvals.hasApprovals(caller.user) else { return [] }
    return try await approvals.approvals(toApply: resources).keys.sorted()
  }
}
