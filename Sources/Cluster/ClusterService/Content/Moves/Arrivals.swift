import JSON
import Model
import Store
import System

/// What has moved to a control plane with its data. A restored store may still place it on the node that it came from, and
/// the control loop would delete the only copy.
struct Arrivals {
  private let path: String
  /// By uid: a revision at which the resource was placed here.
  private var revisions: [String: Int64] = [:]

  private static func path(in state: String) -> String { state + "/arrivals.json" }
  static func exist(in state: String) -> Bool { Files.exists(path(in: state)) }

  init(in state: String) throws {
    path = Self.path(in: state)
    guard Files.exists(path) else { return }
    for member in try JSON.parse(Files.read(path, limit: 256 << 20)).objectValue?.members ?? [] {
      revisions[member.name] = member.value.integerValue
    }
  }

  /// - Parameter changes: `nil` for one that has left.
  mutating func record(_ changes: [String: Int64?]) throws {
    var new = revisions
    for (uid, revision) in changes { new[uid] = revision }
    guard new != revisions else { return }
    let json = JSON.object(JSONObject(new.map { ($0.key, .integer($0.value)) }))
    try Files.replace(path, with: json.bytes(), mode: 0o600, durable: true)
    revisions = new
  }

  /// Places those here again of which the store has an older revision, and forgets those that are gone.
  mutating func reclaim(kinds: [String], for node: String, in store: ResourceStore) async throws {
    guard !revisions.isEmpty else { return }
    var (changes, writes) = (revisions.mapValues { _ in Int64?.none }, [Write]())
    for kind in kinds {
      for resource in try await store.all(kind: kind) {
        let metadata = resource.metadata
        guard let arrived = revisions[metadata.uid], metadata.node == node || metadata.revision < arrived else {
          continue
        }
        changes.removeValue(forKey: metadata.uid)
        if metadata.node != node {
          writes.append(.place(resource.key, uid: metadata.uid, node: node, status: resource.status))
        }
      }
    }
    if let refused = try await store.writeEach(writes).first { throw refused.error }
    // Revisions start again from those of the backup.
    for write in writes {
      if let metadata = try await store.find(write.key)?.metadata { changes[metadata.uid] = metadata.revision }
    }
    try record(changes)
  }
}
