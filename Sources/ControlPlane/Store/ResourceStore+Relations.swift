import Model
import RocksDB

/// How stored resources belong together. The time of each call depends on its answer, not on the size of the store.
extension ResourceStore {
  /// The kinds whose relations this store knows.
  public var kinds: KindRegistry { options.kinds ?? KindRegistry([]) }

  /// Returns the resources that refer to a resource, ordered by kind and name.
  ///
  /// They include the parts of replicas, and users that are being deleted. The resource itself need not exist.
  public func users(of key: ResourceKey) async throws(StoreError) -> [Resource] {
    let engine = engine
    guard let index = engine.references else { throw .unavailable("the store was opened without its kinds") }
    return try await pool.run(for: key.owner) { () throws(StoreError) in
      let snapshot = try stored { () throws(RocksError) in try engine.database.snapshot() }
      return try index.users(of: key, engine.database, at: snapshot).map { userKey throws(StoreError) in
        guard let user = try engine.resource(userKey, at: snapshot) else {
          throw .corrupted("an index refers to \(userKey), which does not exist")
        }
        return user
      }
    }
  }

  /// Returns the keys of the users of a resource as their owner declared them, in order: a pod, deployment or job stands
  /// for the parts that it has made.
  public func declaredUsers(of key: ResourceKey) async throws(StoreError) -> [ResourceKey] {
    let declared = try await users(of: key).map { kinds.maker(of: $0) ?? $0.key }
    return Set(declared).subtracting([key]).sorted()
  }

  /// Returns what a resource is part of, nearest first.
  public func ancestors(of key: ResourceKey) async throws(StoreError) -> [ResourceKey] {
    try kinds.ancestors(of: key) { key throws(StoreError) in try engine.resource(key) }
  }

  /// Returns the outermost resource that this one is part of, or its own key if it is part of none.
  public func workload(of key: ResourceKey) async throws(StoreError) -> ResourceKey {
    try await ancestors(of: key).last ?? key
  }
}
