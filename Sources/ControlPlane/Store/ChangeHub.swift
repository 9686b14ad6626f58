import Synchronization

/// The live end of the change log: the most recent changes in memory, and the watchers that wait for the next one.
///
/// Watchers keep only a position, so a slow one costs nothing: when its position has left the ring buffer, it reads the
/// log. Waiting watchers are grouped by kind and owner, so that a change wakes only those that may match it.
final class ChangeHub: Sendable {
  enum Poll {
    /// Changes after the position, not filtered yet; the revision of the last one is the new position.
    case changes([Change])
    /// The position has left the ring buffer.
    case behind
    /// There is nothing after the position.
    case latest
    /// The position is from before the last full load.
    case reloaded
    case closed
  }

  typealias Continuation = CheckedContinuation<Poll, Never>

  private struct Group: Hashable {
    var kind: String?
    var owner: String?
  }

  private struct Waiter {
    var position: Int64
    var filter: ChangeFilter
    var continuation: Continuation
  }

  private struct State {
    /// The most recent changes, oldest at `start`; their revisions are consecutive.
    var ring: [Change] = []
    var start = 0
    var byteCount = 0
    var latest: Int64
    /// Published, but waiting watchers have not been notified yet.
    var untold: [Change] = []
    /// Notifications were dropped: all waiting watchers must check again.
    var mustWakeAll = false
    var groups: [Group: [UInt64: Waiter]] = [:]
    var lastIdentifier: UInt64 = 0
    var load = 0
    var isClosed = false

    var oldest: Int64 { latest - Int64(ring.count - start) + 1 }

    func poll(after position: Int64, load: Int, max: Int) -> Poll {
      if isClosed { return .closed }
      if load != self.load { return .reloaded }
      if position >= latest { return .latest }
      if position + 1 < oldest { return .behind }
      let first = start + Int(position + 1 - oldest)
      return .changes(Array(ring[first..<min(ring.count, first + max)]))
    }
  }

  private let state: Mutex<State>
  private let bell = BlockingQueue<Void>(countMax: 1)

  init(latest: Int64) {
    state = Mutex(State(latest: latest))
    let bell = bell
    startThread("store-watch") { [weak self] in
      while bell.take(max: 1) != nil {
        guard let self else { return }
        self.tell()
      }
    }
  }

  deinit { bell.close() }

  var latest: Int64 { state.withLock { $0.latest } }

  /// Counts the full loads of a cache. Revisions from before one may belong to another history.
  var load: Int { state.withLock { $0.load } }

  var position: StorePosition { state.withLock { StorePosition(revision: $0.latest, load: $0.load) } }

  /// All that are in memory, without waiting.
  func poll(after position: StorePosition) -> Poll {
    state.withLock { $0.poll(after: position.revision, load: position.load, max: $0.ring.count) }
  }

  /// Starts anew after a full load.
  func reset(latest: Int64) {
    let waiting = state.withLock { state in
      defer {
        state = State(
          latest: latest, lastIdentifier: state.lastIdentifier, load: state.load + 1, isClosed: state.isClosed)
      }
      return state.groups.values.flatMap(\.values)
    }
    for waiter in waiting { waiter.continuation.resume(returning: .reloaded) }
  }

  /// Adds durable changes. Their revisions continue those before without a gap.
  func publish(_ changes: [Change]) {
    guard let last = changes.last else { return }
    let isAwaited = state.withLock { state in
      state.ring += changes
      state.latest = last.revision
      for change in changes { state.byteCount += change.byteCount }
      while state.ring.count - state.start > StoreLimits.recentChangesMax
        || state.byteCount > StoreLimits.recentBytesMax
      {
        state.byteCount -= state.ring[state.start].byteCount
        state.start += 1
      }
      if state.start * 2 > state.ring.count {
        state.ring.removeFirst(state.start)
        state.start = 0
      }
      // Watchers that start to wait later have seen these changes, or find them in the ring buffer.
      if state.groups.isEmpty { return false }
      state.untold += changes
      if state.untold.count > StoreLimits.recentChangesMax {
        state.untold = []
        state.mustWakeAll = true
      }
      return true
    }
    if isAwaited { _ = bell.append(()) }
  }

  /// Returns up to `max` changes after the position; if there are none, waits for one that matches the filter. `latest`
  /// when the task was cancelled; no changes when the caller should call again.
  func wait(after position: Int64, load: Int, filter: ChangeFilter, max: Int) async -> Poll {
    let group = Group(kind: filter.kind, owner: filter.owner)
    let identifier = state.withLock { state in
      state.lastIdentifier += 1
      return state.lastIdentifier
    }
    return await withTaskCancellationHandler {
      await withCheckedContinuation { (continuation: Continuation) in
        let ready: Poll? = state.withLock { state in
          let poll = state.poll(after: position, load: load, max: max)
          guard case .latest = poll, !Task.isCancelled else { return poll }
          state.groups[group, default: [:]][identifier] = Waiter(
            position: position, filter: filter, continuation: continuation)
          return nil
        }
        if let ready { continuation.resume(returning: ready) }
      }
    } onCancel: {
      let waiter = state.withLock { state in
        let waiter = state.groups[group]?.removeValue(forKey: identifier)
        if state.groups[group]?.isEmpty == true { state.groups[group] = nil }
        return waiter
      }
      waiter?.continuation.resume(returning: .latest)
    }
  }

  /// Ends all waits; later calls return `closed`.
  func close() {
    let waiting = state.withLock { state in
      state.isClosed = true
      defer { state.groups = [:] }
      return state.groups.values.flatMap(\.values)
    }
    for waiter in waiting { waiter.continuation.resume(returning: .closed) }
    bell.close()
  }

  /// Wakes the watchers that may match the pending changes. Every waiting watcher has seen all changes up to its
  /// position, and later ones that were notified before did not match it.
  private func tell() {
    let (changes, woken) = state.withLock { state -> ([Change], [Waiter]) in
      let changes = state.untold
      state.untold = []
      if state.mustWakeAll {
        state.mustWakeAll = false
        defer { state.groups = [:] }
        return ([], state.groups.values.flatMap(\.values))
      }
      var woken: [Waiter] = []
      for change in changes {
        let kind = change.resource.kind
        let owner = change.resource.metadata.owner
        for group in [Group(kind: kind, owner: owner), Group(kind: kind), Group(owner: owner), Group()] {
          guard let waiters = state.groups[group] else { continue }
          let chosen = waiters.filter { change.revision > $0.value.position && $0.value.filter.view(change) != nil }
          guard !chosen.isEmpty else { continue }
          woken += chosen.values
          if chosen.count == waiters.count {
            state.groups[group] = nil
          } else {
            for identifier in chosen.keys { state.groups[group]?[identifier] = nil }
          }
        }
      }
      return (changes, woken)
    }
    for waiter in woken { waiter.continuation.resume(returning: .changes(changes)) }
  }
}
