import Model
import RocksDB

extension ResourceStore {
  /// Returns the owners that have a resource of one of the kinds, sorted. It reads one key for each owner and kind.
  public func owners(of kinds: [String]) async throws(StoreError) -> [String] {
    let engine = engine
    return try await pool.run(for: nil) { () throws(StoreError) in
      var owners: Set<ExactString> = []
      for kind in kinds {
        var lower = StoreKeys.tuple(kind)
        let upper = StoreKeys.end(ofPrefix: lower)
        while let key = try engine.firstKeyOfKinds(from: lower, to: upper) {
          guard let parts = StoreKeys.parts(key), parts.count == 3 else { throw .corrupted("a key of an index") }
          owners.insert(ExactString(parts[1]))
          lower = StoreKeys.end(ofPrefix: StoreKeys.tuple(kind, parts[1]))
        }
      }
      return owners.sorted().map(\.text)
    }
  }
}

extension Engine {
  /// Returns the first key in a range of the index of kinds.
  fileprivate func firstKeyOfKinds(from lower: [UInt8], to upper: [UInt8]) throws(StoreError) -> [UInt8]? {
    try stored { () throws(RocksError) in
      var cursor = try Cursor(database, keys.kinds, from: lower, to: upper)
      if cursor.next() { return cursor.key }
      try cursor.check()
      return nil
    }
  }
}
