import Model
import Testing

@testable import Store

@Suite struct SharedListTests {
  private func create(_ count: Int, kind: String = "Cell", in store: ResourceStore) async throws {
    let writes = (0..<count).map { Write.create(resource("r\($0)", kind: kind)) }
    for start in stride(from: 0, to: count, by: 100) {
      _ = try await store.transaction(Array(writes[start..<min(count, start + 100)]))
    }
  }

  @Test func aKeptListFollowsTheStore() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    defer { store.close() }
    try await create(SharedLists.resourcesMin, in: store)
    #expect(await store.sharedListIfKept(kind: "Cell") == nil)
    var list = SharedLists.List(resources: try await store.sharedList(kind: "Cell"), position: store.position)

    try await store.delete(key("r1"))
    try await store.delete(key("r2"))
    try await store.create(resource("r2", spec: ["size": 2]))
    try await store.apply(resource("r3", spec: ["size": 3]))
    try await store.create(resource("first", owner: "abe"))
    let expected = try await store.all(kind: "Cell")
    let changes = store.recentChanges(after: &list.position)
    list.apply(try #require(changes))
    #expect(list.resources == expected)

    try await store.create(resource("other", kind: "Volume"))
    #expect(try await store.sharedList(kind: "Cell") == expected)
  }

  @Test func aKeptListIsNotReadAgain() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    defer { store.close() }
    let onlyInMemory = [resource("kept")]
    store.sharedLists.keep(SharedLists.List(resources: onlyInMemory, position: store.position), kind: "Cell")
    #expect(try await store.sharedList(kind: "Cell") == onlyInMemory)
  }

  @Test func aListThatIsTooFarBehindIsReadAgain() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store")
    defer { store.close() }
    store.sharedLists.keep(SharedLists.List(resources: [], position: store.position), kind: "Cell")
    try await store.create(resource("new"))
    try await create(StoreLimits.recentChangesMax, kind: "Volume", in: store)
    #expect(try await store.sharedList(kind: "Cell").map(\.metadata.name) == ["new"])
    #expect(await store.sharedListIfKept(kind: "Cell") == nil)
  }
}
