import CommonSchema
import Model

extension APIClient {
  /// Returns the relations of a resource, or `nil` if it is gone or the daemon is too old to know them.
  func relations(of kind: KindDescription, _ name: String) async throws -> V1.Relations? {
    do {
      return V1.Relations(try await call("GET", kind.path(name) + "/relations"))
    } catch let error as APIError where error.code == .notFound {
      return nil
    }
  }

  /// Describes a user of a resource that is not being deleted itself, or returns `nil` if there is none.
  func remainingUser(of kind: KindDescription, _ name: String) async throws -> String? {
    guard let relations = try await relations(of: kind, name) else { return nil }
    for user in relations.usedBy {
      let userKind = try await self.kind(user.kind.lowercased())
      do {
        let resource = V1.Resource(try await call("GET", userKind.path(user.name)))
        if resource.metadata.deletedAt == nil { return "\(userKind.singular) \(user.name)" }
      } catch let error as APIError where error.code == .notFound {
        continue
      }
    }
    return relations.hiddenUsers > 0 ? "a resource that you may not read" : nil
  }
}

extension V1.Relations {
  /// The number of users that `describe` names.
  private static let namedUsersMax = 50

  /// The resources that are used, each named once.
  var usesSummary: String {
    var seen: Set<String> = []
    let labels = uses.map { V1.Reference(kind: $0.kind, name: $0.name).label }
    return labels.filter { seen.insert($0).inserted }.joined(separator: ", ")
  }

  /// The first users by name, and the number of the others.
  var usersSummary: String {
    var parts = usedBy.prefix(Self.namedUsersMax).map { V1.Reference(kind: $0.kind, name: $0.name).label }
    if usedBy.count > parts.count { parts.append("\(usedBy.count - parts.count) more") }
    if hiddenUsers > 0 { parts.append("\(hiddenUsers) that you may not read") }
    return parts.joined(separator: ", ")
  }
}
