import Async
import Synchronization

/// The pods of sandboxes as last seen, by the ids of their sandboxes. A change wakes only the tasks that wait for that
/// pod, since thousands may be starting at once.
final class SandboxPodCache: Sendable {
  private struct State {
    var pods: [String: SandboxPod] = [:]
    var subscribers: [String: [Latch]] = [:]
    var isWatched = false
  }

  private let state = Mutex(State())

  subscript(id: String) -> SandboxPod? { state.withLock { $0.pods[id] } }

  var ids: [String] { state.withLock { Array($0.pods.keys) } }

  /// Whether a watch keeps the cache up to date.
  var isWatched: Bool {
    get { state.withLock { $0.isWatched } }
    set { state.withLock { $0.isWatched = newValue } }
  }

  /// Takes an event of the watch, in which `nil` stands for a deletion.
  func observe(_ pod: SandboxPod?, of id: String) {
    let subscribers = state.withLock { state -> [Latch] in
      // A read may have overtaken the watch. A pod that seems to start again would count as a crash.
      let isLate = pod?.precedes(state.pods[id]) == true
      if !isLate { state.pods[id] = pod }
      return state.subscribers.removeValue(forKey: id) ?? []
    }
    for change in subscribers { change.open() }
  }

  /// Returns a latch that opens at the next event for a pod. Pass it to ``unsubscribe(_:from:)`` afterwards.
  func subscribe(to id: String) -> Latch {
    let change = Latch()
    state.withLock { $0.subscribers[id, default: []].append(change) }
    return change
  }

  func unsubscribe(_ change: Latch, from id: String) {
    state.withLock { state in
      let others = (state.subscribers[id] ?? []).filter { $0 !== change }
      state.subscribers[id] = others.isEmpty ? nil : others
    }
  }

  /// Takes the answer to a request, unless an event has arrived since the request began. That event may be the newer
  /// one, and the watch would not repeat it.
  ///
  /// - Parameter change: The subscription that was made before the request.
  func store(_ pod: SandboxPod?, of id: String, readSince change: Latch) {
    state.withLock { state in
      let isUnchanged = (state.subscribers[id] ?? []).contains { $0 === change }
      let isEventOlder = state.pods[id]?.precedes(pod) == true
      if isUnchanged || isEventOlder { state.pods[id] = pod }
    }
  }
}
