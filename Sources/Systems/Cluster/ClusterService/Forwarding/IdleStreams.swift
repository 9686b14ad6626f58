import Synchronization

/// Streams that have carried a request and can carry the next. Opening one costs more than most requests do.
final class IdleStreams: Sendable {
  private struct State {
    /// By the titles of peers. Those in `older` have been idle since the last sweep.
    var recent: [String: [HeldStream]] = [:]
    var older: [String: [HeldStream]] = [:]
    var isSweeping = false
  }

  /// For each peer. They have no seat, so they count among the streams of the daemons.
  private static let countMax = 32
  /// Short, since NAT forgets idle connections without telling anybody.
  private static let sweepInterval = Duration.seconds(2)

  private let state = Mutex(State())

  func take(to peer: Peer) async -> HeldStream? {
    let name = peer.title
    while let stream = state.withLock({ $0.recent[name]?.popLast() ?? $0.older[name]?.popLast() }) {
      if (try? await stream.requirePresence()) != nil { return stream }
    }
    return nil
  }

  func keep(_ stream: HeldStream, to peer: Peer) {
    let name = peer.title
    let wasSweeping = state.withLock { state in
      let count = state.recent[name, default: []].count + state.older[name, default: []].count
      if count < Self.countMax { state.recent[name, default: []].append(stream) }
      return exchange(&state.isSweeping, with: true)
    }
    if !wasSweeping { Task.detached { try await self.sweep() } }
  }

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
