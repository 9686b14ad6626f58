import CommonSchema
import Control
import JSON
import Logging
import Model
import Store
import System

/// Keeps a copy of each resource that has data on this node, outside the store. When the store is lost or restored from
/// an older backup, these records say whose data the node has, so that it can be declared again.
///
/// The files `declared/UID` mirror the store. The files `orphaned/UID` are the records that the store lacked at the
/// last ``reconcile(_:trash:)``.
public actor DataRecords {
  /// Data on this node whose resource is not in the store.
  public struct Orphan: Sendable {
    public var uid: String
    /// The recorded resource, or `nil` if the record cannot be read.
    public var resource: Resource?
  }

  private let declared: String
  private let orphaned: String
  private let kinds: [String: KindDefinition]
  private let node: String?
  /// The hashes of the files in `declared`, by uid.
  private var writtenHashes: [String: Int] = [:]
  private let logger = Logger("data")

  private nonisolated let executor = QueueExecutor("aether.records")
  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  /// - Parameter node: The name of this node, or `nil` outside a cluster.
  public init(state: String, kinds: [KindDefinition], node: String?) {
    declared = state + "/records/declared"
    orphaned = state + "/records/orphaned"
    let withData = kinds.filter { kind in
      let mayHaveOwnFiles = kind.site.isNode && kind.hasOwnFiles != nil
      return mayHaveOwnFiles || kind.keepsData(Resource(kind: kind.kind, metadata: Metadata(name: "", owner: "")))
    }
    self.kinds = Dictionary(uniqueKeysWithValues: withData.map { ($0.kind, $0) })
    self.node = node
  }

  /// Returns the number of resources with data that the store had when a daemon last ran.
  public func declaredCount() throws -> Int { try uids(in: declared).count }

  /// Returns the records of data whose resource is not in the store.
  ///
  /// - Parameter withoutStore: Whether the store is lost, which makes every record an orphan.
  public func orphans(withoutStore: Bool = false) throws -> [Orphan] {
    try ([orphaned] + (withoutStore ? [declared] : [])).flatMap { folder in
      try uids(in: folder).map { uid in
        Orphan(uid: uid, resource: try? Resource(json: JSON.parse(Files.read("\(folder)/\(uid)", limit: .max))))
      }
    }
  }

  /// Compares all records with the store, and updates them. It also trashes or erases the data of resources whose
  /// deletion this node has missed.
  ///
  /// - Parameter trash: The trash that finishes the deletions that this node has missed. Without it, their records
  ///   stay.
  public func reconcile(_ store: ResourceStore, trash: (any DataTrash)? = nil) async throws {
    for folder in [declared, orphaned] { try Files.makeDirectories(folder, mode: 0o700) }
    var unknown = Set(try uids(in: declared))
    let recorded = unknown.union(try uids(in: orphaned))
    for kind in kinds.keys {
      for resource in try await store.sharedList(kind: kind) {
        // A leader has many of these, and each would cost system calls.
        if isElsewhere(resource), !recorded.contains(resource.metadata.uid) { continue }
        unknown.remove(resource.metadata.uid)
        try Files.removeTree("\(orphaned)/\(resource.metadata.uid)")
        try updateRecord(of: resource, isDeleted: false)
      }
    }
    guard !unknown.isEmpty else { return }
    // A daemon may have been killed between a deletion and the removal of its record.
    let deleted = try await store.lastRemovals(of: unknown)
    for uid in unknown {
      guard let last = deleted[uid], last.hasUnfinishedDeletion, !isElsewhere(last) else {
        // A resource that moved and was then deleted, both while this daemon was down, has left its old copy here.
        let isOrphan = deleted[uid].map { $0.isDeleting && isElsewhere($0) } ?? true
        try removeRecord(uid, asOrphan: isOrphan)
        continue
      }
      guard let trash else { continue }
      let isFinished = await trash.finishDeletion(of: last)
      try removeRecord(uid, asOrphan: !isFinished)
    }
  }

  /// Keeps the records up to date until the task is cancelled.
  public func follow(_ store: ResourceStore, trash: (any DataTrash)?) async {
    await store.follow(logger: logger) {
      try await reconcile(store, trash: trash)
      for orphan in try orphans() {
        logger.warning(
          "the store does not know this data; it is kept, see `aetherd data list`",
          ["resource": orphan.resource.map { .init($0.key) } ?? "unknown", "uid": .string(orphan.uid)])
      }
    } take: { changes in
      for change in changes { try updateRecord(of: change.resource, isDeleted: change.type == .deleted) }
    }
  }

  /// Returns whether a resource is placed on another node.
  private func isElsewhere(_ resource: Resource) -> Bool { node != nil && resource.metadata.node ?? node != node }

  /// Writes the record of a resource, or removes it if the resource no longer has data on this node.
  private func updateRecord(of resource: Resource, isDeleted: Bool) throws {
    guard let kind = kinds[resource.kind] else { return }
    let uid = resource.metadata.uid
    let path = "\(declared)/\(uid)"
    if isDeleted || resource.isDeleting || !kind.hasData(resource) || isElsewhere(resource) {
      // Data that is missing cannot be erased, and its disk may come back.
      try removeRecord(uid, asOrphan: resource.commonStatus.reason ?? "" == DataLocation.missingReason)
    } else {
      var record = resource
      record.metadata.revision = 0
      // The record keeps whether the data exists, so that an adoption does not create it empty.
      record.status = resource.status.members(DataLocation.statusField)
      let bytes = record.json.bytes(.canonical)
      let hash = bytes.withUnsafeBytes { buffer in
        var hasher = Hasher()
        hasher.combine(bytes: buffer)
        return hasher.finalize()
      }
      guard writtenHashes[uid] != hash else { return }
      // The file is not synced, because the next reconciliation writes it again after a power cut.
      if (try? Files.read(path, limit: .max)) != bytes {
        try Files.replace(path, with: bytes, mode: 0o600, durable: false)
      }
      writtenHashes[uid] = hash
      try Files.removeTree("\(orphaned)/\(uid)")
    }
  }

  /// Removes a record from `declared`. With `asOrphan`, it is kept in `orphaned`.
  private func removeRecord(_ uid: String, asOrphan: Bool) throws {
    let path = "\(declared)/\(uid)"
    if asOrphan, let bytes = try Files.readIfPresent(path, limit: .max) {
      try Files.replace("\(orphaned)/\(uid)", with: bytes, mode: 0o600, durable: true)
    }
    try Files.removeTree(path)
    writtenHashes[uid] = nil
  }

  /// Returns the uids of the records in a folder, without the temporary files of interrupted writes.
  private func uids(in folder: String) throws -> [String] {
    Files.exists(folder) ? try Files.names(in: folder).filter { !$0.hasSuffix(".new") }.sorted() : []
  }
}
