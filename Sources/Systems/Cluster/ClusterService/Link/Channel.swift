import Async

/// A bounded queue between tasks. Cancelling a task that waits at it loses nothing.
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

  /// Waits for room.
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

  /// Does not wait; the caller bounds how many there are.
  func post(_ element: Element) { state.update { if $0.end == nil { $0.elements.append(element) } } }

  /// `nil` at the end. What was sent before the end is still received.
  func receive() async throws -> Element? {
    try await state.when { state -> Element?? in
      if !state.elements.isEmpty { return state.elements.removeFirst() }
      return try state.end?.map { _ in Element?.none }.get()
    }
  }

  /// Only the first call counts.
  func finish(throwing error: (any Error)? = nil) {
    state.update { $0.end = $0.end ?? error.map { .failure($0) } ?? .success(()) }
  }
}

typealias Job = @Sendable () async throws -> Void
