import JSON
import Model
import NodeProtocol
import Testing

@testable import ClusterService

@Suite struct ResourceDigestTests {
  private let original = Resource(
    kind: "Cell", metadata: Metadata(name: "web", owner: "ada", labels: ["a": "1", "b": "2"], uid: "u1"),
    spec: ["cpu": 1], status: ["phase": "Running"])

  @Test func aWorkersCopyHasTheSameDigest() throws {
    var copy = try Resource(Link.Resource(original), finalizers: ["aether/node"])
    copy.metadata.revision = 7
    #expect(ResourceDigest(of: copy) == ResourceDigest(of: original))
  }

  @Test func everyFieldThatIsSentCounts() {
    let changes: [(inout Resource) -> Void] = [
      { _ in }, { $0.kind = "Volume" }, { $0.metadata.name = "db" }, { $0.metadata.owner = "bob" },
      { $0.metadata.uid = "u2" }, { $0.metadata.generation += 1 }, { $0.metadata.labels["a"] = "2" },
      { $0.metadata.annotations["a"] = "1" }, { $0.metadata.createdAt = Timestamp(milliseconds: 5) },
      { $0.metadata.deletedAt = Timestamp(milliseconds: 5) }, { $0.spec = ["cpu": 2] },
      { $0.status = ["phase": "Unknown"] },
    ]
    var digests: Set<ResourceDigest> = []
    for change in changes {
      var changed = original
      change(&changed)
      digests.insert(ResourceDigest(of: changed))
    }
    #expect(digests.count == changes.count)
  }

  @Test func aListIsSplitIntoWholeDigests() throws {
    let digest = ResourceDigest(of: original)
    var bytes: [UInt8] = []
    digest.append(to: &bytes)
    digest.append(to: &bytes)
    #expect(try ResourceDigest.list(in: bytes) == [digest, digest])
    #expect(throws: APIError.self) { try ResourceDigest.list(in: bytes + [0]) }
  }
}
