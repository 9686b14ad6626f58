import Async
import ClusterSchema
import Model
import NodeProtocol
import Testing

@testable import ClusterService

@Suite struct NodeSessionTests {
  let removal = APIError(.notFound, "removed")

  /// What the node is told, which is the outbox's error or that of `run`, whichever arrives first.
  func reasons(when job: @escaping @Sendable (NodeSession) async throws -> Void) async -> [String?] {
    let node = Typed<V1.Node>(metadata: Metadata(name: "w1", owner: "root"), spec: .empty)
    let session = NodeSession(
      .worker("w1"), of: node, Link.Hello(), facts: .empty, outbox: Channel(capacity: 1), timeout: .seconds(60))
    let thrown = await #expect(throws: APIError.self) {
      defer { session.end(session.peer.notConnected) }
      try await session.run([untilCancelled, { try await job(session) }])
    }
    return [thrown?.message, (session.outbox.failure as? APIError)?.message]
  }

  @Test func aFailedJobGivesTheReason() async {
    #expect(await reasons { _ in throw removal } == ["removed", "removed"])
  }

  @Test func aLaterFailureDoesNotReplaceTheReason() async {
    let found = await reasons { session in
      session.end(removal)
      throw APIError(.unavailable, "later")
    }
    #expect(found == ["removed", "removed"])
  }
}
