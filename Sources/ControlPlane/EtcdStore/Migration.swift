import Etcd
import Glibc
import Model
import Store
import System

/// Moves all resources between RocksDB and etcd, byte for byte. The target becomes a store in one last step, so an
/// interrupted migration is simply run again.
extension StoreLocation {
  public typealias Progress = (String) -> Void

  public func migrateToEtcd(progress: Progress) async throws {
    let settings = try settings()
    guard Files.isDirectory(own) else { throw APIError(.notFound, "there is no store at \(own) to migrate") }
    let source = try stopped { try ResourceStore(path: own) }
    defer { source.close() }
    if let fault = try await source.verifyIndexes().faults.first { throw StoreError.corrupted(fault) }
    let contents = try await source.contents()
    let etcd = try EtcdStore(settings)
    defer { etcd.close() }
    try await etcd.log.refuseDaemons()
    let head = try await etcd.log.position(etcd.log.head)
    if let head, head.revision > 0 {
      guard try await etcd.log.snapshot().resolved().contents == contents else {
        throw APIError(
          .failedPrecondition,
          "etcd already has a store under \(settings.prefix), at revision \(head.revision): choose another "
            + "store.etcd.prefix, or discard it with `etcdctl del --prefix \(settings.prefix)`")
      }
    } else {
      try await etcd.log.fill(contents, replacing: head, progress)
    }
    let target = try await ResourceStore.open(etcd: settings, cache: cache, name: nil)
    defer { target.close() }
    try await verify(target, contents, progress)
    let kept = "\(own).migrated-\(Timestamp.now().milliseconds)"
    source.close()
    try move(own, to: kept)
    progress("the resources are in etcd under \(settings.prefix); the old store is kept as \(kept)")
  }

  public func migrateToRocksDB(progress: Progress) async throws {
    let settings = try settings()
    try Files.makeDirectories(state, mode: 0o711)
    let source: ResourceStore
    do { source = try await ResourceStore.open(etcd: settings, cache: cache, name: nil) } catch StoreError.locked {
      throw Self.running
    }
    defer { source.close() }
    guard let log = source.etcd?.log else { throw StoreError.closed }
    try await log.refuseDaemons()
    let work = state + "/store-migration"
    if Files.exists(work) { try Files.removeTree(work) }
    try Files.makeDirectory(work, mode: 0o700)
    defer { try? Files.removeTree(work) }
    let contents = try await log.snapshot().resolved().contents
    let present = Files.isDirectory(own) ? try await stopped { try ResourceStore(path: own) }.contents() : nil
    if present != contents {
      guard present?.resources.isEmpty != false else {
        throw APIError(.failedPrecondition, "\(own) already holds resources: move it away first")
      }
      progress("copying \(contents.resources.count) resources")
      try await source.backup(to: work + "/backup")
      try ResourceStore.restore(from: work + "/backup", to: work + "/store")
      if present != nil { try move(own, to: work + "/empty") }
    }
    let copy = present == contents ? own : work + "/store"
    let target = try ResourceStore(path: copy)
    defer { target.close() }
    try await verify(target, contents, progress)
    guard try await log.position(log.head)?.revision == contents.revision else { throw Self.running }
    target.close()
    source.close()
    try move(copy, to: own)
    try move(cache, to: work + "/cache")
    progress(
      "the resources are in \(own); remove store.etcd from the configuration. etcd keeps its copy under \(settings.prefix)"
    )
  }

  private static let running = APIError(.failedPrecondition, "a daemon is using the store; stop it first")

  private func settings() throws(APIError) -> EtcdSettings {
    guard let etcd else { throw .invalid("store.etcd", "is missing", accepted: "the etcd to migrate to or from") }
    return etcd
  }

  private func stopped(_ open: () throws -> ResourceStore) throws -> ResourceStore {
    do { return try open() } catch StoreError.locked { throw Self.running }
  }

  private func verify(_ store: ResourceStore, _ contents: StoreContents, _ progress: Progress) async throws {
    guard try await store.contents() == contents, try await store.verifyIndexes().isSound else { throw differs }
    progress("verified \(contents.resources.count) resources at revision \(contents.revision)")
  }

  private func move(_ path: String, to target: String) throws {
    guard rename(path, target) == 0 else {
      throw APIError(.unavailable, "cannot rename \(path) to \(target): \(String(cString: strerror(errno)))")
    }
    try Files.sync(directory: state)
  }
}

private let differs = APIError(
  .internal, "the copy differs from the source, which is unchanged; was it written to meanwhile?")

extension EtcdLog {
  fileprivate func refuseDaemons() async throws {
    let names = try await read(daemons).map { String(decoding: $0.value, as: UTF8.self) }
    guard names.isEmpty else {
      throw APIError(
        .failedPrecondition,
        "stop the daemons that use etcd first: \(names.sorted().joined(separator: ", ")) "
          + "(one that was killed counts for 10 more seconds)")
    }
  }

  /// - Parameter unused: the head of a store that was never written to.
  fileprivate func fill(
    _ contents: StoreContents, replacing unused: LogPosition?, _ progress: StoreLocation.Progress
  ) async throws {
    let start = LogPosition(revision: contents.revision).bytes
    let isOurs = [EtcdV3.Compare.holds(migration, start)]
    let disturbed = APIError(.conflict, "another migration or a daemon is writing to etcd under \(prefix)")
    if let unused { try await client.txn(if: [.holds(head, unused.bytes)], then: [.delete(.key(head))]) }
    // What an interrupted migration has left may be from another state of the source.
    let clear = [resources, entries, parts, .key(base)].map(EtcdV3.RequestOp.delete)
    guard try await client.txn(if: [.absent(.key(head))], then: clear + [.put(migration, start)]).succeeded else {
      throw disturbed
    }
    let total = contents.resources.count
    var count = 0
    for writes in batches(contents.resources.lazy.map { ($0.key, $0.value) }) {
      guard try await client.txn(if: isOurs, then: writes).succeeded else { throw disturbed }
      let tenths = count * 10 / total
      count += writes.count
      if count * 10 / total > tenths { progress("copied \(count) of \(total) resources") }
    }
    guard try await storedResources() == contents.resources else { throw differs }
    try await client.txn(if: isOurs, then: [.put(head, start), .put(base, start), .delete(.key(migration))])
    guard try await client.get(head)?.value == start else { throw disturbed }
  }
}
