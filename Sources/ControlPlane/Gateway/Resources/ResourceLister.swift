import CommonSchema
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// Answers requests for a page of the resources of one kind.
final class ResourceLister: Sendable {
  /// The largest number of items in a page of any list of the API.
  static let pageSizeMax: Int64 = 1000
  private static let defaultPageSize: Int64 = 500

  /// The query parameters of a list.
  struct Query {
    let selector: LabelSelector?
    let limit: Int
    let continuation: String?

    init(_ request: HTTPRequest) throws(APIError) {
      try request.checkQuery(["selector", "limit", "continue"])
      try request.requireAccept("application/json")
      selector = try request.query("selector").first.map { text throws(APIError) in try LabelSelector(text) }
      limit = Int(try request.queryInteger("limit", 1...pageSizeMax) ?? defaultPageSize)
      continuation = request.query("continue").first
    }
  }

  private let store: ResourceStore
  private let kinds: KindRegistry
  private let controller: Controller
  private let authorizer: Authorizer

  init(store: ResourceStore, kinds: KindRegistry, controller: Controller, authorizer: Authorizer) {
    self.store = store
    self.kinds = kinds
    self.controller = controller
    self.authorizer = authorizer
  }

  /// Returns a page for a caller whom no rules limit.
  func page(of kind: KindDefinition, _ query: Query, for caller: Caller) async throws -> HTTPResponse {
    let owner = caller.seesAllOwners ? nil : caller.owner(of: kind)
    let page = try await store.list(
      kind: kind.kind, owner: owner, selector: query.selector, limit: query.limit, continue: query.continuation)
    let text = try await Share.work(on: page.byteCount) { await self.encode(page.items, of: page) }
    return try .json(text: text)
  }

  /// Returns a page without the resources that the caller may not read.
  func readablePage(of kind: KindDefinition, _ query: Query, for caller: Caller) async throws -> HTTPResponse {
    func endsWithReadableItem(_ page: ResourcePage) -> Bool {
      guard let last = page.items.last else { return false }
      return authorizer.allows(.get, kind: kind.kind, name: last.metadata.name, by: caller)
    }
    var page = try await store.list(
      kind: kind.kind, owner: caller.user, selector: query.selector, limit: query.limit, continue: query.continuation)
    // The token for the next page names the last resource of this one, so the caller must be allowed to read that.
    while let token = page.continue, !endsWithReadableItem(page) {
      let next = try await store.list(
        kind: kind.kind, owner: caller.user, selector: query.selector, limit: 1, continue: token)
      if !next.items.isEmpty { page.items = page.items.dropLast() + next.items }
      page.continue = next.continue
    }
    let text = try await Share.work(on: page.byteCount) { [self, page] in
      let rights = authorizer.rights(of: caller)
      let readable = page.items.filter {
        rights.allows(.get, kind: kind.kind, .one($0.metadata.name), owner: caller.user)
      }
      return await encode(readable, of: page)
    }
    return try .json(text: text)
  }

  /// Returns the JSON of a list of resources with their live statuses, and with the revision and continuation token of
  /// `page`.
  private func encode(_ resources: [Resource], of page: ResourcePage) async -> [UInt8] {
    let items = await controller.withLiveStatus(resources).map { V1.Resource(kinds.withImpliedStatus($0).json) }
    return V1.ResourceList(items: items, revision: page.revision, continue: page.continue).json.bytes()
  }
}
