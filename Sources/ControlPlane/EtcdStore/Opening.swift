import Etcd
import Logging
import Model
import Store
import System

extension ResourceStore {
  /// Opens the store in etcd, and creates it there if there is none and the cache knows of none. While etcd is down, a
  /// daemon opens what its cache has.
  ///
  /// - Parameters:
  ///   - cache: a directory of its own, which can be deleted while the store is closed.
  ///   - name: what a migration calls this daemon; `nil` for a command, which creates nothing and does not follow.
  /// - Throws: ``EtcdError`` `unavailable` if a later attempt may succeed.
  public static func open(
    etcd settings: EtcdSettings, cache: String, name: String?, options: StoreOptions = StoreOptions()
  ) async throws -> ResourceStore {
    let etcd: EtcdStore
    do { etcd = try EtcdStore(settings) } catch { throw APIError(etcd: error) }
    var opened: ResourceStore?
    do {
      let store: ResourceStore
      do { store = try ResourceStore(path: cache, options: options, shared: etcd) } catch {
        guard case .corrupted = error else { throw error }
        try Files.removeTree(cache)
        store = try ResourceStore(path: cache, options: options, shared: etcd)
      }
      opened = store
      etcd.state.withLock { $0.queue = store.cacheQueue }
      do {
        if try await etcd.client.get(etcd.log.head) == nil {
          try await etcd.log.create(isExpected: try await store.hasResources() || name == nil)
        }
        try await store.catchUp()
      } catch {
        switch error {
        case EtcdError.unavailable, StoreError.unavailable: break
        case EtcdError.refused(let reason) where reason.contains("permission denied"):
          throw APIError(
            .forbidden,
            "the etcd user of store.etcd.certificate may not use \(settings.prefix); grant it that prefix. After the "
              + "removal of this control plane, run `aetherd end-work` and delete its state directory, which has keys")
        default: throw error
        }
        guard name != nil, try await store.hasResources() else { throw error }
        etcd.logger.warning("starting from the cache; changes are refused until etcd answers", ["error": .init(error)])
        etcd.state.withLock { $0.isDown = true }
      }
      if let name { await etcd.startUpkeep(name: name, settings.retention) }
      return store
    } catch {
      opened?.close()
      etcd.close()
      throw error
    }
  }

  /// A cache as it is, without etcd; only for reading.
  public convenience init(cache: String) throws(StoreError) { try self.init(path: cache, shared: Offline()) }

  func hasResources() async throws(StoreError) -> Bool { try await !contents(limit: 1).resources.isEmpty }
}

private final class Offline: SharedStore {
  var isDown: Bool { true }
  func commit(_ cache: any StoreCache, plan: () -> [EncodedChange]) throws(StoreError) { throw .closed }
  func catchUp() async throws(StoreError) { throw .closed }
  func close() {}
}

extension EtcdLog {
  /// - Parameter isExpected: whether there should have been a store already.
  fileprivate func create(isExpected: Bool) async throws {
    if try await client.get(migration) != nil {
      throw APIError(
        .failedPrecondition,
        "a migration to etcd has not finished; run `aetherd migrate --to etcd` again where it began")
    }
    guard !isExpected else {
      throw APIError(
        .failedPrecondition,
        "etcd has no store under \(prefix), where one is expected; check store.etcd, or restore the store "
          + "(docs/reference/etcd.md, Backup)")
    }
    let start = LogPosition(revision: 0).bytes
    try await client.txn(
      if: [.absent(.key(head)), .absent(.key(base)), .absent(.key(migration)), .absent(resources)],
      then: [.put(head, start), .put(base, start)])
  }
}

/// Where the resources of a daemon are: in a directory of its state, or in etcd with a cache in another.
public struct StoreLocation: Sendable {
  let state: String
  let etcd: EtcdSettings?

  public init(state: String, etcd: EtcdSettings?) { (self.state, self.etcd) = (state, etcd) }

  public var own: String { state + "/store" }
  public var cache: String { state + "/store-cache" }

  /// Refuses if the resources are in the other place: with an empty store, all work would be removed as undeclared.
  ///
  /// - Parameter name: see ``ResourceStore/open(etcd:cache:name:options:)``.
  public func open(name: String?, options: StoreOptions = StoreOptions()) async throws -> ResourceStore {
    if let etcd {
      guard try await !ownHasResources() else {
        throw APIError(
          .failedPrecondition,
          "store.etcd is set, but \(own) holds resources: run `aetherd migrate --to etcd`, remove the setting, "
            + "or move that directory away to discard them")
      }
      try Files.makeDirectories(state, mode: 0o711)
      return try await ResourceStore.open(etcd: etcd, cache: cache, name: name, options: options)
    }
    if Files.isDirectory(cache), try await !ownHasResources(), try await holdsResources(ResourceStore(cache: cache)) {
      throw APIError(
        .failedPrecondition,
        "store.etcd is not set, but the resources of this daemon are in etcd: set it again (and leave etcd with "
          + "`aetherd migrate --to rocksdb`), or remove \(cache) to discard them")
    }
    return try ResourceStore(path: own, options: options)
  }

  /// Returns whether there is a store in ``own`` that is not empty.
  public func ownHasResources() async throws -> Bool {
    Files.isDirectory(own) ? try await holdsResources(ResourceStore(path: own)) : false
  }

  private func holdsResources(_ store: ResourceStore) async throws -> Bool {
    defer { store.close() }
    return try await store.hasResources()
  }
}
