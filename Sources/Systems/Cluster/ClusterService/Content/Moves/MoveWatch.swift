import Async
import Store

/// Wakes one side of the moves: when its moves change, and, while it has any, when the store does.
final class MoveWatch: Sendable {
  /// Bounds how often they are reviewed while the store keeps changing.
  private static let pause = Duration.milliseconds(200)

  private let state = Monitor((changeCount: 0, hasMoves: false))

  func noteChange(hasMoves: Bool) { state.update { $0 = ($0.changeCount + 1, hasMoves) } }

  func untilThereAreMoves() async throws { try await state.wait { $0.hasMoves } }

  /// Until the task is cancelled.
  ///
  /// - Parameter review: returns whether it has done all that is due; if not, it is repeated without a change.
  func run(following store: ResourceStore, _ review: () async -> Bool) async {
    while (try? await untilThereAreMoves()) != nil {
      let seen = state.value.changeCount
      let revision = store.revision
      let isDone = await review()
      guard (try? await Task.sleep(for: Self.pause)) != nil else { return }
      guard isDone else { continue }
      // After a failure they are reviewed as well.
      try? await race([
        { [state] in try await state.wait { $0.changeCount != seen } },
        { try await store.nextChange(after: revision, .all) },
      ])
    }
  }
}
