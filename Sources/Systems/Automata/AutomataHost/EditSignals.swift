import Synchronization

/// Notifies listeners when an automaton changes in a way that its events do not show: when it is created, edited, reset
/// or removed, for example. Listeners name the automaton, which need not exist yet.
public final class EditSignals: Sendable {
  private struct Key: Hashable {
    var owner: String
    var name: String
  }

  private let lastListenerID = Atomic(0)
  /// The listeners of each automaton, by their ids.
  private let listeners = Mutex<[Key: [Int: AsyncStream<Void>.Continuation]]>([:])

  /// Returns the signals of an automaton from now on. Signals that have not been read are merged into one.
  public func signals(of name: String, owner: String) -> AsyncStream<Void> {
    let key = Key(owner: owner, name: name)
    let id = lastListenerID.add(1, ordering: .relaxed).newValue
    let (stream, listener) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    listeners.withLock { $0[key, default: [:]][id] = listener }
    listener.onTermination = { [self] _ in
      listeners.withLock { listeners in
        listeners[key]?[id] = nil
        if listeners[key]?.isEmpty == true { listeners[key] = nil }
      }
    }
    return stream
  }

  /// Notifies the listeners of the automaton that `spec` names.
  func signal(_ spec: HostedSpec) {
    let notified = listeners.withLock { $0[Key(owner: spec.owner, name: spec.name)] ?? [:] }
    for listener in notified.values { listener.yield() }
  }
}
