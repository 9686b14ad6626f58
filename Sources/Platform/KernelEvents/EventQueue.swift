import Synchronization

/// The events that one listener has not read yet.
public final class EventQueue: Sendable {
  public typealias Element = KernelEvents.Element

  /// With more, the oldest are dropped.
  static let elementsMax = 16_384

  private struct State {
    /// Those before `first` were read or dropped.
    private var elements: [Element] = []
    private var first = 0
    /// Events that got lost before `first`.
    private var lost: UInt64 = 0
    var reader: CheckedContinuation<Element?, Never>?
    var isFinished = false

    mutating func add(_ element: Element) {
      if elements.count - first == EventQueue.elementsMax {
        switch elements[first] {
        case .event: lost += 1
        case .lost(let count): lost += count
        }
        skip()
      }
      elements.append(element)
    }

    mutating func take() -> Element? {
      if lost > 0 {
        defer { lost = 0 }
        return .lost(lost)
      }
      if first == elements.count { return nil }
      defer { skip() }
      return elements[first]
    }

    private mutating func skip() {
      first += 1
      if first == elements.count || first >= EventQueue.elementsMax {
        elements.removeFirst(first)
        first = 0
      }
    }
  }

  /// The wanted control groups, with those below them; nil: all.
  let groups: Mutex<Set<UInt64>?>
  private let state = Mutex(State())

  public init(groups: Set<UInt64>?) { self.groups = Mutex(groups) }

  /// Adds an event of another source than the kernel, whatever its group.
  public func add(_ event: KernelEvent) { change { $0.add(.event(event)) } }

  /// - Parameter lost: how many events got lost after these.
  func add(_ events: [ObservedEvent], lost: UInt64) {
    let groups = groups.withLock { $0 }
    change { state in
      for observed in events where groups.map({ observed.isInside($0) }) ?? true { state.add(.event(observed.event)) }
      if lost > 0 { state.add(.lost(lost)) }
    }
  }

  private func change(_ body: (inout State) -> Void) {
    let (reader, element) = state.withLock { state -> (CheckedContinuation<Element?, Never>?, Element?) in
      body(&state)
      guard state.reader != nil, let element = state.take() else { return (nil, nil) }
      defer { state.reader = nil }
      return (state.reader, element)
    }
    reader?.resume(returning: element)
  }

  /// The next event; nil after `finish`. If somebody else is waiting for it, also nil.
  public func next() async -> Element? {
    await withCheckedContinuation { continuation in
      let answer = state.withLock { state -> Element?? in
        if let element = state.take() { return element }
        if state.isFinished || state.reader != nil { return .some(nil) }
        state.reader = continuation
        return nil
      }
      if let answer { continuation.resume(returning: answer) }
    }
  }

  /// Ends the stream after the events that were added.
  public func finish() {
    let reader = state.withLock { state in
      defer { state.reader = nil }
      state.isFinished = true
      return state.reader
    }
    reader?.resume(returning: nil)
  }
}
