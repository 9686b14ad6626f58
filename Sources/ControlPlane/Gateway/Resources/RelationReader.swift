import CommonSchema
import Model
import Store

/// Reads the relations of a resource, and names only the other resources that the caller may read.
final class RelationReader: Sendable {
  /// The number of users that the answer to a deletion names.
  private static let namedUsersMax = 5

  private let store: ResourceStore
  private let kinds: KindRegistry
  private let authorizer: Authorizer

  init(store: ResourceStore, kinds: KindRegistry, authorizer: Authorizer) {
    self.store = store
    self.kinds = kinds
    self.authorizer = authorizer
  }

  /// Returns what a resource is part of, what it uses and what uses it.
  func relations(of key: ResourceKey, for caller: Caller) async throws -> V1.Relations {
    let resource = try await store.get(key)
    let ancestors = try await store.ancestors(of: key)
    let users = try await store.declaredUsers(of: key)
    let visibleUsers = readable(users, by: caller)
    var usedBy: [V1.Relations.UsedByItem] = []
    for user in visibleUsers {
      let references = try await store.find(user).map(kinds.references) ?? []
      usedBy.append(
        .init(kind: user.kind, name: user.name, fields: references.filter { $0.target == key }.map(\.field)))
    }
    return V1.Relations(
      partOf: readable(ancestors, by: caller).map { V1.Reference(kind: $0.kind, name: $0.name) },
      uses: kinds.references(of: resource).map { .init(kind: $0.target.kind, name: $0.target.name, field: $0.field) },
      usedBy: usedBy,
      hiddenUsers: Int64(users.count - visibleUsers.count))
  }

  /// Returns a text that names the remaining users of a deleted resource, or `nil` if it has none.
  func remainingUsers(ofDeleted key: ResourceKey, for caller: Caller) async throws -> String? {
    var users: [ResourceKey] = []
    for user in try await store.declaredUsers(of: key) where try await store.find(user)?.isDeleting == false {
      users.append(user)
    }
    guard !users.isEmpty else { return nil }
    let visibleUsers = readable(users, by: caller)
    var parts = visibleUsers.isEmpty ? [] : [visibleUsers.summary(naming: Self.namedUsersMax)]
    if visibleUsers.count < users.count { parts.append("resources that you may not read") }
    return parts.joined(separator: ", and ")
  }

  private func readable(_ keys: [ResourceKey], by caller: Caller) -> [ResourceKey] {
    keys.filter { authorizer.allowsReading($0, by: caller) }
  }
}
