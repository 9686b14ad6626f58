import CommonSchema
import Control
import JSON
import Logging
import Model
import Store
import System

/// A copy of each resource that has data on this node, outside of the store. When the store is lost or an older backup,
/// these say whose data the node has, and it can be declared again.
///
/// `declared/UID` follows the store; `orphaned/UID` is what the store lacked at the last ``review(_:)``.
public actor DataRecords {
  public struct Orphan: Sendable {
    public var uid: String
    /// `nil`: its record cannot be read.
    public var resource: Resource?
  }

  private let declared: String
  private let orphaned: String
  private let kinds: [String: KindDefinition]
  private let node: String?
  /// Hashes of what the files in `declared` have, by uid.
  private var written: [String: Int] = [:]
  private let logger = Logger("data")

  private nonisolated let executor = QueueExecutor("aether.records")
  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  /// - Parameter node: `nil` for a daemon that is in no cluster.
  public init(state: String, kinds: [KindDefinition], node: String?) {
    declared = state + "/records/declared"
    orphaned = state + "/records/orphaned"
    let withData = kinds.filter {
      $0.site.isNode && $0.hasOwnFiles != nil
        || $0.keepsData(Resource(kind: $0.kind, metadata: Metadata(name: "", owner: "")))
    }
    self.kinds = Dictionary(uniqueKeysWithValues: withData.map { ($0.kind, $0) })
    self.node = node
  }

  /// How many resources with data the store had when a daemon last ran.
  public func declaredCount() throws -> Int { try uids(in: declared).count }

  /// - Parameter withoutStore: the store is lost, so that all are orphans.
  public func orphans(withoutStore: Bool = false) throws -> [Orphan] {
    try ([orphaned] + (withoutStore ? [declared] : [])).flatMap { folder in
      try uids(in: folder).map { uid in
        Orphan(uid: uid, resource: try? Resource(json: JSON.parse(Files.read("\(folder)/\(uid)", limit: .max))))
      }
    }
  }

  /// Compares all records with the store.
  ///
  /// - Parameter trash: finishes the deletions that this node has missed. Without it, their records stay.
  public func review(_ store: ResourceStore, trash: (any DataTrash)? = nil) async throws {
    for folder in [declared, orphaned] { try Files.makeDirectories(folder, mode: 0o700) }
    var unknown = Set(try uids(in: declared))
    let recorded = unknown.union(try uids(in: orphaned))
    for kind in kinds.keys {
      for resource in try await store.all(kind: kind) {
        // A leader has many of these, and each would cost system calls.
        if isElsewhere(resource), !recorded.contains(resource.metadata.uid) { continue }
        unknown.remove(resource.metadata.uid)
        try Files.removeTree("\(orphaned)/\(resource.metadata.uid)")
        try take(resource, isDeleted: false)
      }
    }
    guard !unknown.isEmpty else { return }
    // A daemon may have been killed between a deletion and the removal of its record.
    let deleted = try await store.lastRemovals(of: unknown)
    for uid in unknown {
      guard let last = deleted[uid], last.hasUnfinishedDeletion, !isElsewhere(last) else {
        // What has moved and was then deleted, both in this daemon's absence, has left its old copy here.
        try forget(uid, asOrphan: deleted[uid].map { $0.isDeleting && isElsewhere($0) } ?? true)
        continue
      }
      guard let trash else { continue }
      try forget(uid, asOrphan: await !trash.finishDeletion(of: last))
    }
  }

  /// Keeps the records up to date until the task is cancelled.
  public func follow(_ store: ResourceStore, trash: (any DataTrash)?) async {
    await store.follow(logger: logger) {
      try await review(store, trash: trash)
      for orphan in try orphans() {
        logger.warning(
          "the store does not know this data; it is kept, see `aetherd data list`",
          ["resource": orphan.resource.map { .init($0.key) } ?? "unknown", "uid": .string(orphan.uid)])
      }
    } take: { changes in
      for change in changes { try take(change.resource, isDeleted: change.type == .deleted) }
    }
  }

  private func isElsewhere(_ resource: Resource) -> Bool { node != nil && resource.metadata.node ?? node != node }

  private func take(_ resource: Resource, isDeleted: Bool) throws {
    guard let kind = kinds[resource.kind] else { return }
    let uid = resource.metadata.uid
    let path = "\(declared)/\(uid)"
    if isDeleted || resource.isDeleting || !kind.hasData(resource) || isElsewhere(resource) {
      // Data that is missing cannot be erased, and its disk may come back.
      try forget(uid, asOrphan: resource.commonStatus.reason ?? "" == DataLocation.missingReason)
    } else {
      var record = resource
      record.metadata.revision = 0
      // Whether its data exists, so that an adoption does not create it empty.
      record.status = resource.status.members(DataLocation.statusField)
      let bytes = record.json.bytes(.canonical)
      let hash = bytes.withUnsafeBytes { buffer in
        var hasher = Hasher()
        hasher.combine(bytes: buffer)
        return hasher.finalize()
      }
      guard written[uid] != hash else { return }
      // Not synced: after a power cut the next review writes it again.
      if (try? Files.read(path, limit: .max)) != bytes {
        try Files.replace(path, with: bytes, mode: 0o600, durable: false)
      }
      written[uid] = hash
      try Files.removeTree("\(orphaned)/\(uid)")
    }
  }

  private func forget(_ uid: String, asOrphan: Bool) throws {
    let path = "\(declared)/\(uid)"
    if asOrphan, let bytes = try Files.readIfPresent(path, limit: .max) {
      try Files.replace("\(orphaned)/\(uid)", with: bytes, mode: 0o600, durable: true)
    }
    try Files.removeTree(path)
    written[uid] = nil
  }

  /// Without the files of writes that were interrupted.
  private func uids(in folder: String) throws -> [String] {
    Files.exists(folder) ? try Files.names(in: folder).filter { !$0.hasSuffix(".new") }.sorted() : []
  }
}
