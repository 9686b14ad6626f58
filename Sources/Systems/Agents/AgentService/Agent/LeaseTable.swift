import AgentsSchema
import Model

/// Counts the requests that wait for an agent to wake, and holds the leases of those that use it.
final class LeaseTable {
  /// What a new ``Lease`` is made from.
  struct Grant {
    let number: Int
    /// Yields a reason when the holder must stop using the runtime.
    let ends: AsyncStream<StreamEnd>
  }

  private struct Entry {
    let purpose: Lease.Purpose
    let end: AsyncStream<StreamEnd>.Continuation
  }

  private static let streamsMax = 2048

  private var entries: [Int: Entry] = [:]
  private var lastNumber = 0

  private let tracker: StateTracker
  private let sessions: SessionTable

  init(_ tracker: StateTracker, _ sessions: SessionTable) {
    self.tracker = tracker
    self.sessions = sessions
  }

  /// Counts a waiting request as a stream, so that the agent does not hibernate again before the request has its lease.
  func beginWaiting() throws {
    guard tracker.observed.streams < Self.streamsMax else {
      throw APIError(.rateLimited, "the agent has \(Self.streamsMax) open streams", retryAfterSeconds: 1)
    }
    tracker.apply(.waitBegan)
  }

  func endWaiting() {
    tracker.apply(.waitEnded)
    tracker.publish()
  }

  /// Registers a new lease, which counts as a stream and keeps its session from expiring.
  func grant(for purpose: Lease.Purpose) -> Grant {
    lastNumber += 1
    let (ends, end) = AsyncStream.makeStream(of: StreamEnd.self)
    entries[lastNumber] = Entry(purpose: purpose, end: end)
    tracker.apply(.leaseGranted)
    if case .session(let id) = purpose { sessions.markConnected(id) }
    sessions.publishExpiry()
    return Grant(number: lastNumber, ends: ends)
  }

  /// Releases a lease. A second call for the same lease does nothing.
  func release(_ number: Int) {
    guard let entry = entries.removeValue(forKey: number) else { return }
    entry.end.finish()
    tracker.apply(.leaseReleased)
    if case .session(let id) = entry.purpose, !entries.values.contains(where: { $0.purpose == entry.purpose }) {
      sessions.markDisconnected(id)
    }
    sessions.publishExpiry()
  }

  /// Tells the holders of leases for a purpose, or of all leases, to stop. They still have to release them.
  func endStreams(_ end: StreamEnd, for purpose: Lease.Purpose? = nil) {
    for entry in entries.values where purpose == nil || entry.purpose == purpose { entry.end.yield(end) }
  }
}
