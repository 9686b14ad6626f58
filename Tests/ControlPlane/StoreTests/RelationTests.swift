import JSON
import Model
import Testing

@testable import Store

private func definition(_ kind: String, parentKind: String? = nil, nests: Bool = false) -> KindDefinition {
  let schema = SpecSchema(
    """
    {"type": "object", "properties": {
      "secrets": {"type": "array", "items": {"type": "string", "x-refers-to": "Secret"}},
      "mount": {"type": "object", "properties": {
        "volume": {"type": "string", "x-refers-to": "Volume"}, "mode": {"type": "string", "default": "readWrite"}}},
      "inputs": {"type": "object", "additionalProperties": {"type": "string", "x-refers-to": "Pod", "x-with-port": true}}}}
    """)
  var definition = KindDefinition(
    kind: kind, plural: kind.lowercased() + "s", singular: kind.lowercased(), summary: "", schema: schema, columns: [],
    parentKind: parentKind, validate: { _, _ in })
  definition.nests = nests
  return definition
}

private let kinds = KindRegistry([
  definition("Cell", nests: true), definition("Process", parentKind: "Cell"), definition("Job", parentKind: "Cell"),
  definition("Pod"), definition("Secret"), definition("Volume"),
])

private func indexing(programVersion: String = "1", _ registry: KindRegistry = kinds) -> StoreOptions {
  var options = StoreOptions()
  options.kinds = registry
  options.programVersion = programVersion
  return options
}

private func user(_ name: String, of secrets: [String], owner: String = "ada") -> Resource {
  resource(name, owner: owner, spec: ["secrets": .array(secrets.map(JSON.string))])
}

private func part(_ kind: String, _ name: String, madeBy maker: String?) -> Resource {
  var part = resource(name, kind: kind)
  part.metadata.annotations[Metadata.madeBy] = maker
  return part
}

extension ResourceStore {
  fileprivate func userNames(ofSecret name: String, owner: String = "ada") async throws -> [String] {
    try await users(of: key(name, owner: owner, kind: "Secret")).map(\.metadata.name)
  }
}

@Suite struct RelationTests {
  @Test func referencesAreReadFromTheFieldsThatTheSchemaMarks() {
    let spec: JSON = [
      "secrets": ["a", "b/c"], "mount": ["volume": "data"], "inputs": ["x": "shop/db/out"], "other": "d",
    ]
    #expect(
      kinds.references(of: resource("web", spec: spec)) == [
        ResourceReference(target: key("a", kind: "Secret"), field: "spec.secrets[0]"),
        ResourceReference(target: key("b/c", kind: "Secret"), field: "spec.secrets[1]"),
        ResourceReference(target: key("data", kind: "Volume"), field: "spec.mount.volume", isWritable: true),
        ResourceReference(target: key("shop/db", kind: "Pod"), field: "spec.inputs.x"),
      ])
    let reader = resource("web", spec: ["mount": ["volume": "data", "mode": "readOnly"]])
    #expect(kinds.references(of: reader).map(\.isWritable) == [false])
  }

  @Test func aNameAloneMakesNothingPartOfAnother() async throws {
    let scratch = Scratch()
    let store = try ResourceStore(path: scratch.path + "/store", options: indexing())
    let stored = [
      part("Pod", "shop", madeBy: nil), part("Cell", "shop/db/v1-1", madeBy: "pod/shop/db"),
      part("Cell", "shop/db/v1-1/app", madeBy: "pod/shop/db"), part("Cell", "shop/tools", madeBy: nil),
      part("Process", "shop/db/v1-1/app/main", madeBy: "pod/shop/db"), part("Job", "shop/tools/dump", madeBy: nil),
      part("Process", "shop/tools/dump-1", madeBy: "job/shop/tools/dump"), part("Cell", "a", madeBy: "cell/b"),
      part("Cell", "b", madeBy: "cell/a"),
    ]
    _ = try await store.transaction(stored.map { .create($0) })
    func ancestors(_ kind: String, _ name: String) async throws -> [String] {
      try await store.ancestors(of: key(name, kind: kind)).map(\.label)
    }
    // The pod is not stored, as on a worker.
    #expect(
      try await ancestors("Process", "shop/db/v1-1/app/main") == [
        "cell shop/db/v1-1/app", "cell shop/db/v1-1", "pod shop/db",
      ])
    #expect(try await ancestors("Process", "shop/tools/dump-1") == ["job shop/tools/dump", "cell shop/tools"])
    #expect(try await ancestors("Cell", "shop/tools") == [])
    #expect(try await ancestors("Cell", "a") == ["cell b"])
  }

  @Test(arguments: Backend.allCases) func theIndexAgreesWithAScanAfterRandomWrites(backend: Backend) async throws {
    var random = SeededGenerator(seed: SeededGenerator.seed())
    let scratch = Scratch()
    let store = try await backend.open(scratch.path + "/store", options: indexing())
    let secrets = ["a", "a/b", "ab", "c"]
    for _ in 0..<60 {
      var writes: [Write] = []
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let name = "user-\(Int.random(in: 0..<6, using: &random))"
        let owner = Bool.random(using: &random) ? "ada" : "bob"
        let used = secrets.filter { _ in Bool.random(using: &random) }
        writes.append(.apply(user(name, of: used + used, owner: owner)))
        if Int.random(in: 0..<3, using: &random) == 0 { writes.append(.delete(key(name, owner: owner))) }
      }
      _ = try await store.transaction(writes)
      let all = try await store.all(kind: "Cell", owner: "ada")
      for secret in secrets {
        let expected = all.filter { $0.spec["secrets"]?.arrayValue?.contains(.string(secret)) == true }
        #expect(try await store.userNames(ofSecret: secret) == expected.map(\.metadata.name))
      }
    }
    #expect(try await store.verifyIndexes().faults == [])
  }

  @Test func aNewCacheOfEtcdHasTheIndex() async throws {
    let scratch = Scratch()
    let settings = try EtcdServers.shared.get().settings(scratch.path)
    let first = try await scratch.open("first", settings)
    try await first.create(user("web", of: ["a"]))
    let second = try await scratch.open("second", settings, options: indexing())
    #expect(try await second.userNames(ofSecret: "a") == ["web"])
    #expect(try await second.verifyIndexes().faults == [])
  }

  @Test func theIndexIsRebuiltAfterAnotherProgramHasWritten() async throws {
    let scratch = Scratch()
    let path = scratch.path + "/store"
    var store = try ResourceStore(path: path, options: indexing())
    try await store.create(user("old", of: ["a"]))
    store.close()

    // An earlier release knows nothing of the index, and neither does a store without kinds.
    store = try ResourceStore(path: path)
    try await store.delete(key("old"))
    try await store.create(user("new", of: ["a"]))
    await expect(.unavailable("the store was opened without its kinds")) { _ = try await store.users(of: key("a")) }
    store.close()
    store = try ResourceStore(path: path, options: indexing())
    #expect(try await store.userNames(ofSecret: "a") == ["new"])
    #expect(try await store.verifyIndexes().faults == [])
    store.close()

    // A later release may find other references in the same resources.
    store = try ResourceStore(path: path, options: indexing(programVersion: "2", KindRegistry([])))
    #expect(try await store.userNames(ofSecret: "a") == [])
  }
}
