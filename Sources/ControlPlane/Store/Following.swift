import Model

extension ResourceStore {
  /// All pages of a list.
  ///
  /// - Parameter owner: `nil`: of all owners.
  public func all(kind: String, owner: String? = nil, selector: LabelSelector? = nil) async throws(StoreError)
    -> [Resource]
  {
    var all: [Resource] = []
    var next: String?
    repeat {
      let page = try await list(kind: kind, owner: owner, selector: selector, limit: 1000, continue: next)
      all += page.items
      next = page.continue
    } while next != nil
    return all
  }

  /// Waits for a state of several resources, or of one that may not exist yet: asks `isDone` now and after changes.
  public func wait(on filter: ChangeFilter, until isDone: () async throws -> Bool) async throws {
    while case let revision = revision, try await !isDone() {
      try await nextChange(after: revision, filter)
    }
  }

  /// Returns when a change that fits may have happened since that revision.
  public func nextChange(after revision: Int64, _ filter: ChangeFilter) async throws {
    do throws(StoreError) { for try await _ in try changes(since: revision, filter: filter) { return } } catch {
      guard case .compacted = error else { throw error }
    }
    try Task.checkCancellation()
  }

  /// Waits for a state of a resource, by default for its removal.
  ///
  /// - Returns: the resource when `isDone`; `nil` when it has been removed.
  @discardableResult
  public func wait(
    for resource: Resource, until isDone: @Sendable (Resource) -> Bool = { _ in false }
  ) async throws -> Resource? {
    let filter = ChangeFilter(kind: resource.kind, owner: resource.metadata.owner, name: resource.metadata.name)
    while true {
      let revision = revision
      guard let now = try await find(resource.key), now.metadata.uid == resource.metadata.uid else { return nil }
      if isDone(now) { return now }
      do throws(StoreError) {
        for try await change in try changes(since: revision, filter: filter)
        where change.revision > now.metadata.revision {
          if change.type == .deleted { return nil }
          if isDone(change.resource) { return change.resource }
        }
      } catch {
        // The revision is older than the change history: read the resource again.
        guard case .compacted = error else { throw error }
      }
      try Task.checkCancellation()
    }
  }
}
