import Synchronization

/// Wakes those who depend on an automaton, by its name, when it changes in a way that its trace does not show.
public final class EditSignals: Sendable {
  private struct Key: Hashable {
    var owner: String
    var name: String
  }

  private let lastNumber = Atomic(0)
  private let listeners = Mutex<[Key: [Int: AsyncStream<Void>.Continuation]]>([:])

  /// The signals from now on; unread ones are merged.
  public func signals(of name: String, owner: String) -> AsyncStream<Void> {
    let key = Key(owner: owner, name: name)
    let number = lastNumber.add(1, ordering: .relaxed).newValue
    let (stream, listener) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    listeners.withLock { $0[key, default: [:]][number] = listener }
    listener.onTermination = { [self] _ in
      listeners.withLock { listeners in
        listeners[key]?[number] = nil
        if listeners[key]?.isEmpty == true { listeners[key] = nil }
      }
    }
    return stream
  }

  public func signal(_ spec: HostedSpec) {
    let woken = listeners.withLock { $0[Key(owner: spec.owner, name: spec.name)] ?? [:] }
    for listener in woken.values { listener.yield() }
  }
}
