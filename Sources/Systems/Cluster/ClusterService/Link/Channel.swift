import Async

/// A bounded queue between tasks. No element is lost when a waiting task is cancelled.
final class Channel<Element: Sendable>: Sendable {
  private struct State {
    var elements: [Element] = []
    var end: Result<Void, any Error>?
  }

  private let capacity: Int
  private let state = Monitor(State())

  init(capacity: Int) { self.capacity = capacity }

  var isEmpty: Bool { state.value.elements.isEmpty }
  var failure: (any Error)? { if case .failure(let error) = state.value.end { error } else { nil } }

  /// Appends an element, waiting until there is room. It throws if the channel is finished.
  func send(_ element: Element) async throws {
    try await state.when { state -> Bool? in
      if let end = state.end {
        try end.get()
        throw CancellationError()
      }
      guard state.elements.count < capacity else { return nil }
      state.elements.append(element)
      return true
    }
  }

  /// Appends an element regardless of the capacity. The caller must bound the number of such elements.
  func post(_ element: Element) { state.update { if $0.end == nil { $0.elements.append(element) } } }

  /// Returns the next element, or `nil` once the channel is finished and empty.
  func receive() async throws -> Element? {
    try await state.when { state -> Element?? in
      if !state.elements.isEmpty { return state.elements.removeFirst() }
      return try state.end?.map { _ in Element?.none }.get()
    }
  }

  /// Finishes the channel. Only the first call has an effect.
  func finish(throwing error: (any Error)? = nil) {
    state.update { $0.end = $0.end ?? error.map { .failure($0) } ?? .success(()) }
  }
}

/// An asynchronous operation, such as one branch of a `race`.
typealias Job = @Sendable () async throws -> Void
