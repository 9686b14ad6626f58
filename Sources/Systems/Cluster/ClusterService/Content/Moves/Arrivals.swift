import ClusterAPI
import ClusterSchema
import JSON
import Model
import Store
import System

/// What has moved to a control plane with its data. A restored store may still place it on the node that it came from, and
/// the control loop would delete the only copy.
///
/// A restored store gives out the same revisions again, so those of a resource soon hide that it has gone back. The mark in
/// the Node's status does not: only this daemon raises it, to the revision of its last arrival.
struct Arrivals {
  private let path: String
  /// By uid: a revision at which the resource was placed here.
  private var revisions: [String: Int64] = [:]

  private static func path(in state: String) -> String { state + "/arrivals.json" }
  static func exist(in state: String) -> Bool { Files.exists(path(in: state)) }

  init(in state: String) throws {
    path = Self.path(in: state)
    guard let bytes = try Files.readIfPresent(path, limit: 256 << 20) else { return }
    for member in try JSON.parse(bytes).objectValue?.members ?? [] {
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

  /// Before `changes` are recorded.
  static func raiseMark(for changes: [String: Int64?], of node: String, in store: ResourceStore) async throws {
    let highest = changes.values.compactMap { $0 }.max() ?? 0
    guard let status = try await store.find(V1.Node.self, NodeRecord.key(node))?.status,
      status.arrivalRevision ?? -1 < highest
    else { return }
    try await store.report(.init(arrivalRevision: highest), ofNode: node)
  }

  /// Places those here again whose arrival the store lacks, and forgets those that are gone.
  mutating func reclaim(kinds: [String], for node: String, in store: ResourceStore) async throws {
    // A Node without one is new. If that is because it was removed, its data has been given up.
    let mark = try await store.find(V1.Node.self, NodeRecord.key(node))?.status.arrivalRevision ?? .max
    var (changes, lacking) = (revisions.mapValues { _ in Int64?.none }, [Resource]())
    for kind in kinds where !revisions.isEmpty {
      for resource in try await store.sharedList(kind: kind) {
        guard let arrived = revisions[resource.metadata.uid] else { continue }
        if min(mark, resource.metadata.revision) < arrived {
          lacking.append(resource)
        } else if resource.metadata.node == node {
          changes[resource.metadata.uid] = arrived
        }
      }
    }
    let writes = lacking.filter { $0.metadata.node != node }.map {
      Write.place($0.key, uid: $0.metadata.uid, node: node, status: $0.status)
    }
    if let refused = try await store.writeEach(writes).first { throw refused.error }
    for resource in lacking {
      if let metadata = try await store.find(resource.key)?.metadata { changes[metadata.uid] = metadata.revision }
    }
    try await Self.raiseMark(for: changes, of: node, in: store)
    try record(changes)
  }
}
