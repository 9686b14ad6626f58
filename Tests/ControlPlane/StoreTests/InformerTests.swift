import Async
import Logging
import Model
import Testing

@testable import Store

@Suite(.timeLimit(.minutes(1))) struct InformerTests {
  private struct Failure: Error {}

  /// The names of cells as an informer sees them, and how often it has listed.
  private func follow(
    _ store: ResourceStore, listedAt start: Int64? = nil, failsAt poison: String? = nil
  ) -> (view: Monitor<(names: Set<String>, lists: Int)>, task: Task<Void, Never>) {
    let view = Monitor((names: Set<String>(), lists: 0))
    let task = Task {
      await store.follow(ChangeFilter(kind: "Cell"), listedAt: start, logger: Logger("test")) {
        let names = Set(try await store.all(kind: "Cell").map(\.metadata.name))
        view.update { $0 = (names, $0.lists + 1) }
      } take: { changes in
        for change in changes {
          let name = change.resource.metadata.name
          if name == poison { throw Failure() }
          view.update { _ = change.type == .deleted ? $0.names.remove(name) : $0.names.update(with: name) }
        }
      }
    }
    return (view, task)
  }

  @Test func recentChangesHaveEveryAnsweredWriteOrAskForAList() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    var position = store.position
    #expect(store.recentChanges(after: &position)?.isEmpty == true)
    try await store.create(resource("a"))
    try await store.delete(key("a"))
    #expect(store.recentChanges(after: &position)?.map(\.type) == [.created, .deleted])
    #expect(store.recentChanges(after: &position)?.isEmpty == true)
    for batch in 0...StoreLimits.recentChangesMax / 64 {
      _ = try await store.transaction((0..<64).map { .create(resource("c\(batch)-\($0)")) })
    }
    #expect(store.recentChanges(after: &position) == nil)
    store.close()
    withExtendedLifetime(scratch) {}
  }

  @Test func listsOnceThenFollowsUntilTheStoreIsClosed() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    try await store.create(resource("before"))
    let (view, task) = follow(store)
    try await view.wait { $0.names == ["before"] }
    try await store.create(resource("other", kind: "Process"))
    try await store.create(resource("after"))
    try await store.delete(key("before"))
    try await view.wait { $0.names == ["after"] }
    store.close()
    await task.value
    #expect(view.value.lists == 1)
    withExtendedLifetime(scratch) {}
  }

  @Test(arguments: [false, true]) func listsAgainWhenChangesWereMissed(isCompacted: Bool) async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    let start = store.revision
    for name in ["missed", "later"] { try await store.create(resource(name)) }
    if isCompacted { try await store.compactChanges(upTo: store.revision) }
    let (view, task) = follow(store, listedAt: start, failsAt: isCompacted ? nil : "missed")
    try await view.wait { $0.names == ["missed", "later"] }
    task.cancel()
    await task.value
    #expect(view.value.lists == 1)
    store.close()
    withExtendedLifetime(scratch) {}
  }
}
