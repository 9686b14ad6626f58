import Async
import Model
import Synchronization

extension ResourceStore {
  /// Returns all resources of a kind, for a loop that lists them before it follows the changes.
  ///
  /// Several such loops start together, when the daemon starts or becomes the leader. A long list is read and decoded
  /// once for all of them, and is kept for a few seconds. The result includes every write up to ``revision``.
  public func sharedList(kind: String) async throws(StoreError) -> [Resource] {
    await sharedLists.turn.enter()
    defer { sharedLists.turn.leave() }
    if let resources = updatedList(kind: kind) { return resources }
    let start = position
    let resources = try await all(kind: kind)
    if resources.count >= SharedLists.resourcesMin {
      sharedLists.keep(SharedLists.List(resources: resources, position: start), kind: kind)
    }
    return resources
  }

  /// Returns the same as ``sharedList(kind:)`` if that list is in memory or is being read, and `nil` otherwise. It is
  /// for a caller that needs only a part of the list, and can find that part in an index.
  public func sharedListIfKept(kind: String) async -> [Resource]? {
    await sharedLists.turn.enter()
    defer { sharedLists.turn.leave() }
    return updatedList(kind: kind)
  }

  /// Applies the latest changes to a kept list. Returns `nil` if there is no such list, or if it is too far behind.
  private func updatedList(kind: String) -> [Resource]? {
    guard var list = sharedLists.take(kind: kind), let changes = recentChanges(after: &list.position) else {
      return nil
    }
    list.apply(changes.filter { $0.resource.kind == kind })
    sharedLists.keep(list, kind: kind)
    return list.resources
  }
}

/// The long lists that have been used recently, by their kinds.
final class SharedLists: Sendable {
  struct List: Sendable {
    /// The resources, ordered by their keys.
    var resources: [Resource]
    /// The position up to which all changes are in the list.
    var position: StorePosition

    mutating func apply(_ changes: [Change]) {
      guard !changes.isEmpty else { return }
      var latest: [ResourceKey: Change] = [:]
      for change in changes { latest[change.resource.key] = change }
      resources.removeAll { latest[$0.key] != nil }
      resources += latest.values.filter { $0.type != .deleted }.map(\.resource)
      resources.sort { $0.key < $1.key }
    }
  }

  private struct State {
    var lists: [String: List] = [:]
    var expiry: Task<Void, Never>?
  }

  /// Shorter lists are not kept, since reading them again costs little.
  static let resourcesMin = 1000
  /// How long the lists are kept after the last use of one.
  private static let lifetime = Duration.seconds(10)

  /// Admits one caller at a time, so that the others find what it has read.
  let turn = AsyncSemaphore(1)
  private let state = Mutex(State())

  func take(kind: String) -> List? { state.withLock { $0.lists.removeValue(forKey: kind) } }

  func keep(_ list: List, kind: String) {
    let expiry = Task<Void, Never> { [weak self] in
      guard (try? await Task.sleep(for: Self.lifetime)) != nil else { return }
      self?.removeAll()
    }
    state.withLock { state in
      state.expiry?.cancel()
      state.expiry = expiry
      state.lists[kind] = list
    }
  }

  private func removeAll() { state.withLock { $0.lists = [:] } }
}
