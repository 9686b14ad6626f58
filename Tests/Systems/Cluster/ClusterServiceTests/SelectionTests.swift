import JSON
import Model
import PythonPeer
import Testing

@testable import ClusterService

@Suite struct SelectionTests {
  private static func key(_ kind: String, _ name: String) -> ResourceKey {
    ResourceKey(owner: "ada", kind: kind, name: name)
  }

  private static func references(_ resource: Resource) -> Set<ResourceKey> {
    Set(resource.spec["secrets"].words.map { key("Secret", $0) })
  }

  /// However changes are cut into batches, the worker ends up with its own resources and their secrets, and no others.
  @Test func aWorkerHasExactlyWhatItNeeds() {
    var random = SeededNumbers.forTest("selection")
    func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    var selection = Selection(node: "w1", references: Self.references) { $0.kind == "Volume" }
    var (stored, mirrored) = ([ResourceKey: Resource](), [ResourceKey: Resource]())
    for step in 1...3000 {
      let key = pick(3) == 0 ? Self.key("Secret", "s\(pick(4))") : Self.key("Cell", "c\(pick(5))")
      var resource =
        stored[key] ?? Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner, uid: "\(step)"))
      let action = pick(4)
      if action == 1, key.kind == "Cell" { resource.metadata.node = ["w1", "w1", "w2", nil][pick(4)] }
      if action == 2 {
        resource.spec = ["secrets": JSON(words: (0..<pick(3)).map { _ in "s\(pick(4))" })]
        resource.metadata.generation += 1
      }
      stored[key] = action == 0 ? nil : resource
      selection.take(resource, isRemoval: action == 0)
      guard pick(4) == 0 else { continue }

      let batch = selection.flush()
      for key in batch.removed { mirrored[key] = nil }
      for key in batch.referenced { mirrored[key] = stored[key] }
      for resource in batch.placed { mirrored[resource.key] = resource }
      for key in batch.released { mirrored[key] = nil }
      let own = stored.filter { $0.value.metadata.node == "w1" }
      let needed = Set(own.values.flatMap(Self.references))
      #expect(mirrored == stored.filter { own[$0.key] != nil || needed.contains($0.key) })
    }
  }

  @Test func statusesAreNotSentBackUnlessTheNodeWasTakenForAbsent() {
    var selection = Selection(node: "w1", references: Self.references) { $0.kind == "Volume" }
    var resources = [("Process", "a/b/c"), ("Cell", "a/b"), ("Cell", "a"), ("Volume", "data")].map {
      Resource(kind: $0, metadata: Metadata(name: $1, owner: "ada", labels: [Metadata.nodeLabel: "w1"]))
    }
    for resource in resources { selection.take(resource) }
    #expect(selection.flush().placed == resources.reversed())
    (resources[0].status, resources[1].status) = (["phase": "Running"], ["phase": "Unknown"])
    for resource in resources { selection.take(resource) }
    #expect(selection.flush() == Selection.Batch(placed: [resources[1]]))
  }
}
