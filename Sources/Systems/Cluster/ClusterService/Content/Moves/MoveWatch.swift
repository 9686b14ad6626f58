import Async
import Store

/// Schedules the reviews of data moves for one side of them. A review runs when the set of moves changes and, while
/// there are any moves, when the store changes.
final class MoveWatch: Sendable {
  /// The minimum time between two reviews while the store keeps changing.
  private static let pause = Duration.milliseconds(200)

  private let state = Monitor((changeCount: 0, hasMoves: false))

  /// Records that the set of moves has changed, which triggers a review if there are any.
  func noteChange(hasMoves: Bool) { state.update { $0 = ($0.changeCount + 1, hasMoves) } }

  func untilThereAreMoves() async throws { try await state.wait { $0.hasMoves } }

  /// Runs the reviews until the task is cancelled.
  ///
  /// - Parameter review: Returns whether it has done all that is due. If not, it is repeated without waiting for a
  ///   change.
  func run(following store: ResourceStore, _ review: () async -> Bool) async {
    while (try? await untilThereAreMoves()) != nil {
      let seenChangeCount = state.value.changeCount
      let revision = store.revision
      let isDone = await review()
      guard (try? await Task.sleep(for: Self.pause)) != nil else { return }
      guard isDone else { continue }
      // If the wait fails, the moves are reviewed as well.
      try? await race([
        { [state] in try await state.wait { $0.changeCount != seenChangeCount } },
        { try await store.nextChange(after: revision, .all) },
      ])
    }
  }
}
