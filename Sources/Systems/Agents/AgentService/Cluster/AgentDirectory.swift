import AgentsSchema
import JSON
import Logging
import Model
import Store
import Synchronization

/// Finds any agent of a cluster by what requests name it with instead of its owner and name. Empty on a single machine.
package final class AgentDirectory: Sendable {
  /// In a cluster, the id of a session begins with this many bytes of its agent's.
  static let prefixBytes = 6

  private struct Keys {
    var byPrefix: [String: ResourceKey] = [:]
    var byE2BID: [String: ResourceKey] = [:]

    mutating func take(_ agent: Resource, exists: Bool) {
      byPrefix[AgentDirectory.prefix(of: PlatformID.agent(agent))] = exists ? agent.key : nil
      // Other owners may have an ordinary agent of the same name.
      if Typed<V1.Agent>(agent)?.spec.e2b != nil { byE2BID[agent.metadata.name] = exists ? agent.key : nil }
    }
  }

  private let store: ResourceStore
  private let keys = Mutex(Keys())

  init(_ store: ResourceStore) { self.store = store }

  private static func prefix(of id: String) -> String { String(id.filter { $0 != "-" }.prefix(2 * prefixBytes)) }

  package func agent(id: String) async throws(StoreError) -> Resource? {
    try await agent(ofSession: id).flatMap { PlatformID.agent($0) == id ? $0 : nil }
  }

  package func agent(ofSession id: String) async throws(StoreError) -> Resource? {
    try await find(keys.withLock { $0.byPrefix[Self.prefix(of: id)] })
  }

  package func sandbox(id: String) async throws(StoreError) -> Resource? {
    try await find(keys.withLock { $0.byE2BID[id] }).flatMap(E2BSandbox.init)?.resource.untyped
  }

  private func find(_ key: ResourceKey?) async throws(StoreError) -> Resource? {
    guard let key, let agent = try await store.find(key), !agent.isDeleting else { return nil }
    return agent
  }

  /// Until the task is cancelled.
  func follow() async {
    await store.follow(ChangeFilter(kind: V1.Agent.kind), logger: Logger("agents")) {
      let all = try await store.all(kind: V1.Agent.kind).reduce(into: Keys()) { $0.take($1, exists: true) }
      keys.withLock { $0 = all }
    } take: { changes in
      for change in changes { keys.withLock { $0.take(change.resource, exists: change.type != .deleted) } }
    }
  }
}
