import CommonSchema
import HTTP
import HTTPServer
import Model
import Store

/// The relations of a resource, as far as the caller may read the other resources.
extension Gateway {
  /// The number of users that the answer to a deletion names.
  private static let namedUsersMax = 5

  /// Answers `GET /v1/{kinds}/{name}/relations`.
  @Sendable func relations(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try key(context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    let resource = try await find(key)
    let ancestors = try await store.ancestors(of: key)
    let users = try await store.declaredUsers(of: key)
    let visibleUsers = readable(users, by: caller)
    let relations = V1.Relations(
      partOf: readable(ancestors, by: caller).map { V1.Reference(kind: $0.kind, name: $0.name) },
      uses: kinds.references(of: resource).map { .init(kind: $0.target.kind, name: $0.target.name, field: $0.field) },
      usedBy: visibleUsers.map { V1.Reference(kind: $0.kind, name: $0.name) },
      hiddenUsers: Int64(users.count - visibleUsers.count))
    return .json(relations.json)
  }

  /// Returns a text that names the remaining users of a deleted resource, or `nil` if it has none.
  func remainingUsers(ofDeleted key: ResourceKey, for caller: Caller) async throws -> String? {
    var users: [ResourceKey] = []
    for user in try await store.declaredUsers(of: key) where try await present(user)?.isDeleting == false {
      users.append(user)
    }
    guard !users.isEmpty else { return nil }
    let visibleUsers = readable(users, by: caller)
    var parts = visibleUsers.isEmpty ? [] : [visibleUsers.summary(naming: Self.namedUsersMax)]
    if visibleUsers.count < users.count { parts.append("resources that you may not read") }
    return parts.joined(separator: ", and ")
  }

  private func readable(_ keys: [ResourceKey], by caller: Caller) -> [ResourceKey] {
    keys.filter { allows(.get, kind: $0.kind, name: $0.name, by: caller) }
  }
}
