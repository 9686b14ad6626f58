import JSON
import Model
import Store

/// Sessions and tickets in a store that several control planes share, so that a browser may reach any of them. Like the
/// file, the store has only hashes of their secrets.
struct SharedSessions: Sendable {
  /// Names of owners have no control characters, and the API does not know the kind.
  private static let owner = "\u{1}console"
  private static let kind = "ConsoleSession"
  private static let conflictsMax = 20

  let store: ResourceStore

  private static func key(_ name: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind, name: name) }

  /// `nil`: it has ended.
  func session(_ id: String) async throws(StoreError) -> Session? {
    try await store.find(Self.key(id)).flatMap { Session(stored: $0.spec) }
  }

  /// Never brings back a session that has ended.
  func noteUse(of id: String, at time: Timestamp) async throws(StoreError) {
    guard var record = try await store.find(Self.key(id)) else { return }
    record.spec = record.spec.with(["usedAt": .string(time.description)])
    try await store.update(record, expected: record.metadata.revision)
  }

  /// Applies `body` to what is stored, and stores the difference.
  func change<Value>(_ known: SessionTable, _ body: (inout SessionTable) -> Value) async throws(StoreError)
    -> (Value, SessionTable)
  {
    for _ in 0..<Self.conflictsMax {
      try await store.catchUp()
      let stored = try await store.all(kind: Self.kind, owner: Self.owner)
      var table = known.replacing(with: stored.map { ($0.metadata.name, $0.spec) })
      let before = table.records
      let value = body(&table)
      let after = table.records
      let revisions = Dictionary(stored.map { ($0.metadata.name, $0.metadata.revision) }) { $1 }
      var writes: [Write] = after.filter { before[$0.key] != $0.value }.map { name, json in
        .apply(
          Resource(kind: Self.kind, metadata: Metadata(name: name, owner: Self.owner), spec: json),
          expected: revisions[name])
      }
      // A session that cannot be decoded ends too. If it were kept, it could outlast its user's sign-out.
      let ended = revisions.filter { after[$0.key] == nil }
      writes += ended.map { .delete(Self.key($0.key), expected: $0.value) }
      do throws(StoreError) {
        // More than one transaction only when many have expired.
        for start in stride(from: 0, to: writes.count, by: StoreLimits.batchWritesMax) {
          _ = try await store.transaction(Array(writes[start...].prefix(StoreLimits.batchWritesMax)))
        }
        return (value, table)
      } catch {
        switch error {
        case .conflict, .notFound: continue
        default: throw error
        }
      }
    }
    throw .unavailable("the sessions keep changing")
  }
}
