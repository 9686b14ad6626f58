import Net
import Synchronization
import Tunnels
import WebSocket

/// One TCP connection to a port of a pod. Releasing it closes the connection.
///
/// The protocol cannot end one direction. After `endOutput` the pod's answer is still delivered, and the connection is
/// closed when a reader has waited `lingering` for more.
public final class PodPort: ClosingTunnel {
  private struct State {
    /// Of the two bytes with the port's number that each channel starts with.
    var prefixLeft = [2, 2]
    var hasOutputEnded = false
    var waitingSince: MonotonicInstant?
  }

  private static let lingering = Duration.seconds(10)

  private let channels: Channels
  private let state = Mutex(State())

  init(_ socket: WebSocket) {
    channels = Channels(socket)
    // No deadline for pongs, which wait behind what a slow reader has not taken.
    socket.loop.execute { socket.connection.connection.idleTimeout = nil }
  }

  public func read() async throws -> [UInt8]? {
    state.withLock { $0.waitingSince = .now }
    defer { state.withLock { $0.waitingSince = nil } }
    while let (channel, message) = try await channels.receive() {
      guard channel < 2 else { continue }
      let bytes = state.withLock { state in
        let skipped = min(state.prefixLeft[Int(channel)], message.count)
        state.prefixLeft[Int(channel)] -= skipped
        return skipped == 0 ? message : Array(message.dropFirst(skipped))
      }
      if bytes.isEmpty { continue }
      if channel == 0 { return bytes }
      throw KubernetesError(reason: "Unreachable", String(decoding: bytes.prefix(1000), as: UTF8.self))
    }
    return nil
  }

  public func write(_ bytes: [UInt8]) async throws { try await channels.send(bytes, on: 0) }

  public func endOutput() async {
    state.withLock { ($0.hasOutputEnded, $0.waitingSince) = (true, $0.waitingSince.map { _ in .now }) }
  }

  public func requirePresence() async throws {
    let isOver = state.withLock { $0.hasOutputEnded && $0.waitingSince.map { .now - $0 > Self.lingering } == true }
    if isOver { close() } else { try await channels.requirePresence() }
  }

  public func abort() { close() }

  public func close() { channels.close() }
}
