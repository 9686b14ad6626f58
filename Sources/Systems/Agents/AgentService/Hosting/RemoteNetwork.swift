import Async
import Bridge
import Egress
import Glibc
import Model
import Net
import Node
import NodeAPI
import Synchronization
import System

/// The network of a sandbox on a ``RemoteSandboxHost``, reached through `aether-agent bridge` in it. That command is
/// started again whenever it ends, since a connection through an API server does not last.
final class RemoteNetwork: Sendable {
  private static let egressConnectionsMax = 256
  private static let patience = Duration.seconds(30)

  /// `nil` while the other end is not known to run.
  private let bridge = Monitor<Bridge?>(nil)
  private let failure = Mutex("it has not answered")

  var isConnected: Bool { bridge.value != nil }

  /// Until it is cancelled.
  func serve(_ sandbox: String, on host: any SandboxRunner, proxy: EgressProxy, loop: EventLoop) async {
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(5))
    repeat {
      let start = ContinuousClock.now
      do { try await carry(sandbox, host, proxy, loop) } catch { failure.withLock { $0 = error.reason } }
      if .now - start > Self.patience { backoff.reset() }
      // All bridges break with the API server. The random factor keeps them from returning at the same instant.
    } while (try? await Task.sleep(for: backoff.next() * Double.random(in: 0.5...1.5))) != nil
    proxy.replace([], authority: nil)
  }

  private func carry(_ sandbox: String, _ host: any SandboxRunner, _ proxy: EgressProxy, _ loop: EventLoop) async throws
  {
    let command = ProcessConfiguration(id: "bridge", arguments: [Sandbox.runtime, "bridge", EgressProxy.address])
    let (session, new) = (try await host.exec(sandbox, command), try Bridge(.node))
    let (near, far) = try Bridge.socketPair()
    let running = Task {
      defer { close(far) }
      try await Thread.attempt(name: "agent") {
        try new.run(input: far, output: far, acceptedMax: Self.egressConnectionsMax) { _ in
          guard let (ours, theirs) = try? Bridge.socketPair() else { return nil }
          proxy.take(theirs)
          return ours
        }
      }
    }
    var options = ConnectOptions()
    (options.openSocket, options.connection.idleTimeout) = ({ near }, nil)
    let stream = try await ByteStream(to: .address(.loopback(port: 0)), on: loop, options: options)
    // Whichever way it ends, the next attempt begins afresh.
    await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { while let bytes = try await stream.read() { try await session.write(bytes) } }
      group.addTask { [self] in
        while let output = await session.read() {
          switch output {
          case .errors(let bytes): failure.withLock { $0 = String(decoding: bytes, as: UTF8.self).printable(300) }
          case .output(let bytes):
            bridge.update { $0 = new }
            try await stream.write(bytes)
          }
        }
      }
      _ = await group.nextResult()
      group.cancelAll()
    }
    bridge.update { $0 = nil }
    stream.abort()
    try await running.value
  }

  /// Waits for the bridge.
  func requireConnection() async throws {
    if await bridge.wait(atMost: Self.patience, until: { $0 != nil }) { return }
    try Task.checkCancellation()
    throw APIError(.unavailable, "cannot reach its pod: " + failure.withLock { $0 })
  }

  /// A socket that is connected to a port on the sandbox's loopback interface.
  func openSocket(port: UInt16) async throws(NetError) -> Int32 {
    guard (try? await requireConnection()) != nil, let bridge = bridge.value,
      let (ours, theirs) = try? Bridge.socketPair()
    else { throw .system(call: "connect", errno: ENETDOWN) }
    if await withCheckedContinuation({ done in bridge.open(theirs, to: port) { done.resume(returning: $0) } }) {
      return ours
    }
    close(ours)
    throw .system(call: "connect", errno: ECONNREFUSED)
  }
}
