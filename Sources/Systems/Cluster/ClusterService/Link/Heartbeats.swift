import Async
import ClusterAPI
import Model
import NodeProtocol
import Synchronization
import System
import Telemetry

/// Notices that the other side of a session has gone silent.
final class Heartbeats: Sendable {
  private static let beatsPerTimeout = 5

  private let state = Mutex((isListening: false, missed: 0))
  private let timeout: Monitor<Duration>

  init(timeout: Duration) { self.timeout = Monitor(timeout) }

  /// Takes effect at once: the other side may allow less time than the present pause has left.
  func set(timeout: Duration) { if timeout != self.timeout.value { self.timeout.update { $0 = timeout } } }

  /// Only the time spent here counts as silence, not that in which this side is busy with a message.
  func listen<Message>(_ receive: () async throws -> Message) async rethrows -> Message {
    state.withLock { $0.isListening = true }
    defer { state.withLock { ($0.isListening, $0.missed) = (false, 0) } }
    return try await receive()
  }

  /// Counts beats rather than time, so that a daemon that was suspended does not blame the other side.
  func run(_ beat: () -> Void) async throws {
    while true {
      beat()
      let timeout = timeout.value
      try await withTimeout(timeout / Self.beatsPerTimeout) { try await self.timeout.wait { $0 != timeout } }
      let missed = state.withLock { state in
        if state.isListening { state.missed += 1 }
        return state.missed
      }
      if missed >= Self.beatsPerTimeout { throw APIError(.unavailable, "nothing was received for \(timeout)") }
    }
  }
}

extension Link.Heartbeat {
  /// Memory is short when less than a twentieth of it, or of 20 GiB, is available.
  static func current(state: String) -> Self {
    var beat = Self(diskPressure: DiskSpace.pressure(at: state) ?? "")
    if let (total, available) = HostUsage.memory(), available < min(total, 20 << 30) / 20 {
      beat.memoryPressure = "\(available >> 20) of \(total >> 20) MiB are available"
    }
    return beat
  }
}
