import Model
import Store

extension ResourceStore {
  /// Returns the given resources whose last entry in the change log is their removal, by uid. It reads the whole log.
  public func lastRemovals(of uids: Set<String>, since start: Int64 = 0) async throws -> [String: Resource] {
    var removed: [String: Resource] = [:]
    let end = revision
    do {
      var changes = try changes(since: start).makeAsyncIterator()
      while changes.position < end {
        try Task.checkCancellation()
        for change in try await changes.nextBatch() where uids.contains(change.resource.metadata.uid) {
          removed[change.resource.metadata.uid] = change.type == .deleted ? change.resource : nil
        }
      }
    } catch StoreError.compacted(let oldest) where oldest > start {
      return try await lastRemovals(of: uids, since: oldest)
    }
    return removed
  }
}

extension Resource {
  /// Whether the resource is deleted and its node has not confirmed that. The store removes it anyway once that node is
  /// lost.
  public var hasUnfinishedDeletion: Bool { isDeleting && metadata.finalizers.contains(KindDefinition.nodeFinalizer) }
}
