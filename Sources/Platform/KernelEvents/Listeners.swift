import Synchronization

/// Passes events on to the streams that want them.
final class Listeners: Sendable {
  private struct State {
    var next = 0
    var queues: [Int: EventQueue] = [:]
    /// nil after the end, when streams must not keep the sources alive.
    var watch: (@Sendable (Set<UInt64>?) -> Void)?
  }

  private let state: Mutex<State>

  /// - Parameter watch: told which control groups the listeners want together, in the order of the changes; nil: all.
  init(watch: @escaping @Sendable (Set<UInt64>?) -> Void) { state = Mutex(State(watch: watch)) }

  func stream(groups: Set<UInt64>?) -> AsyncStream<KernelEvents.Element> {
    let queue = EventQueue(groups: groups)
    let subscription = subscribe(queue)
    return AsyncStream(unfolding: { await subscription.queue.next() }, onCancel: { queue.finish() })
  }

  /// Called when a queue wants other groups.
  func groupsChanged() { state.withLock { updateWatch($0) } }

  func subscribe(_ queue: EventQueue) -> Subscription {
    let number = state.withLock { state -> Int in
      if state.watch == nil { queue.finish() }
      state.next += 1
      state.queues[state.next] = queue
      updateWatch(state)
      return state.next
    }
    return Subscription(listeners: self, number: number, queue: queue)
  }

  /// Nobody is resumed while a lock is held: a task that is being cancelled holds its own lock, which resuming it needs,
  /// and waits for those here.
  ///
  /// - Parameter lost: how many events got lost after these.
  func deliver(_ events: [ObservedEvent], lost: UInt64) {
    let queues = state.withLock { Array($0.queues.values) }
    for queue in queues { queue.add(events, lost: lost) }
  }

  /// Ends all streams after the events that they have.
  func finish() {
    let queues = state.withLock { state in
      state.watch = nil
      return Array(state.queues.values)
    }
    for queue in queues { queue.finish() }
  }

  private func remove(_ number: Int) {
    state.withLock { state in
      state.queues[number] = nil
      updateWatch(state)
    }
  }

  private func updateWatch(_ state: State) {
    var wanted: Set<UInt64> = []
    for queue in state.queues.values {
      guard let groups = queue.groups.withLock({ $0 }) else {
        state.watch?(nil)
        return
      }
      wanted.formUnion(groups)
    }
    state.watch?(wanted)
  }

  /// Exists as long as the stream.
  final class Subscription: Sendable {
    let listeners: Listeners
    let number: Int
    let queue: EventQueue

    init(listeners: Listeners, number: Int, queue: EventQueue) {
      self.listeners = listeners
      self.number = number
      self.queue = queue
    }

    deinit { listeners.remove(number) }
  }
}
