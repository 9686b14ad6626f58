import Synchronization

/// A pool of streams that have carried a request and can carry the next. Opening a stream costs more than most
/// requests.
final class IdleStreams: Sendable {
  private struct State {
    /// The idle streams, by the title of their peer. Those in `older` were already idle at the last sweep.
    var recent: [String: [HeldStream]] = [:]
    var older: [String: [HeldStream]] = [:]
    var isSweeping = false
  }

  /// The maximum number of idle streams for each peer. They hold no seat in ``StreamSeats``, so they count against the
  /// daemons' share.
  private static let countMax = 32
  /// The time between two sweeps. It is short, since NAT gateways drop idle connections silently.
  private static let sweepInterval = Duration.seconds(2)

  private let state = Mutex(State())

  /// Removes and returns an idle stream to the peer that is still connected.
  func take(to peer: Peer) async -> HeldStream? {
    let name = peer.title
    while let stream = state.withLock({ $0.recent[name]?.popLast() ?? $0.older[name]?.popLast() }) {
      if (try? await stream.requirePresence()) != nil { return stream }
    }
    return nil
  }

  /// Adds a stream to the pool, unless the pool is full.
  func keep(_ stream: HeldStream, to peer: Peer) {
    let name = peer.title
    let wasSweeping = state.withLock { state in
      let count = state.recent[name, default: []].count + state.older[name, default: []].count
      if count < Self.countMax { state.recent[name, default: []].append(stream) }
      return exchange(&state.isSweeping, with: true)
    }
    if !wasSweeping { Task.detached { try await self.sweep() } }
  }

  /// Drops the streams that have been idle for a whole interval, until the pool is empty.
  private func sweep() async throws {
    repeat {
      try await Task.sleep(for: Self.sweepInterval)
    } while state.withLock({ state in
      state.older = exchange(&state.recent, with: [:])
      state.isSweeping = !state.older.isEmpty
      return state.isSweeping
    })
  }
}
