import Async
import Model
import Synchronization

/// Limits how many `exec` connections are being opened at a time.
///
/// After a restart of the daemon or of the API server, every agent that is awake reconnects. If all did so at once, all
/// would run out of time together and begin again, and none would ever get through.
final class ExecQueue: Sendable {
  private static let openingMax = 16
  /// A node that does not answer can take no more than this many of the places.
  private static let openingPerNodeMax = 2
  private static let waitTimeout = Duration.seconds(60)
  /// This counts from the end of the wait, so a long queue cannot make the connections fail.
  private static let openTimeout = Duration.seconds(30)

  /// A place among the connections that are being opened. It is given back when nobody refers to it any more, which
  /// includes the case that its caller has stopped waiting.
  private final class Permit: Sendable {
    private let release: @Sendable () -> Void

    init(release: @escaping @Sendable () -> Void) { self.release = release }
    deinit { release() }
  }

  private struct NodeQueue {
    let semaphore = AsyncSemaphore(ExecQueue.openingPerNodeMax)
    var length = 0
  }

  private let opening = AsyncSemaphore(ExecQueue.openingMax)
  private let nodes = Mutex<[String: NodeQueue]>([:])

  /// Waits until all connections that now wait for a place have got one.
  func waitForEarlierConnections() async {
    await opening.enter()
    opening.leave()
  }

  /// Runs `connect` when it is the turn of a connection to a pod on that node of Kubernetes.
  func open<Connection: Sendable>(on node: String, _ connect: @escaping @Sendable () async throws -> Connection)
    async throws -> Connection
  {
    let permit = try await withTimeout(Self.waitTimeout) {
      try await shieldedFromCancellation { await self.takePermit(for: node) }
    }
    guard let permit else { throw APIError(.unavailable, "too many connections to pods are waiting; try again") }
    defer { withExtendedLifetime(permit) {} }
    guard let connection = try await withTimeout(Self.openTimeout, connect) else {
      throw APIError(.unavailable, "the kubelet of its pod has not answered")
    }
    return connection
  }

  private func takePermit(for node: String) async -> Permit {
    let semaphore = nodes.withLock { nodes in
      var queue = nodes[node] ?? NodeQueue()
      queue.length += 1
      nodes[node] = queue
      return queue.semaphore
    }
    await semaphore.enter()
    await opening.enter()
    return Permit { [self] in
      opening.leave()
      semaphore.leave()
      nodes.withLock { nodes in
        nodes[node]?.length -= 1
        if nodes[node]?.length == 0 { nodes[node] = nil }
      }
    }
  }
}
