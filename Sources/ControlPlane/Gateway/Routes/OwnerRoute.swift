import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Answers `GET /v1/other-owners`, by which a client can tell an administrator that a list leaves something out.
struct OwnerRoute: Sendable {
  let store: ResourceStore
  let kinds: KindRegistry
  let catalog: WorkloadCatalog

  var route: Route { Route(.get, "/v1/other-owners", list) }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["kinds", "selector"])
    try request.requireAccept("application/json")
    let wanted = try wantedKinds(request.query("kinds").first)
    let selector = try LabelSelector(request.query("selector").first ?? "")
    let caller = try context.caller()
    // Clients ask after every list, so others get an empty answer instead of a refusal.
    guard caller.isAdministrator else { return .json(V1.OwnerList(items: []).json) }
    var owners: [String] = []
    for owner in try await store.owners(of: wanted) where !owner.isExactly(caller.user) {
      if try await has(owner, wanted, matching: selector) { owners.append(owner) }
    }
    return .json(V1.OwnerList(items: owners).json)
  }

  /// Returns the kinds that a list of plurals names, without those that belong to no user.
  private func wantedKinds(_ plurals: String?) throws(APIError) -> [String] {
    guard let plurals else { return catalog.listedKinds }
    var wanted: [String] = []
    for plural in Set(plurals.split(separator: ",")) {
      guard let kind = kinds[plural: String(plural)] else {
        throw .invalid(
          "kinds", "has \"\(plural.prefix(80))\"", accepted: kinds.kinds.map(\.plural).joined(separator: ","))
      }
      if kind.fixedOwner == nil { wanted.append(kind.kind) }
    }
    return wanted
  }

  private func has(_ owner: String, _ kinds: [String], matching selector: LabelSelector) async throws -> Bool {
    if selector.terms.isEmpty { return true }
    for kind in kinds {
      var next: String?
      repeat {
        let page = try await store.list(kind: kind, owner: owner, selector: selector, limit: 1, continue: next)
        if !page.items.isEmpty { return true }
        next = page.continue
      } while next != nil
    }
    return false
  }
}

extension WorkloadCatalog {
  /// The kinds that have rows in the list of workloads.
  var listedKinds: [String] { workloads.filter { $0.describe != nil }.map(\.kind) }
}
