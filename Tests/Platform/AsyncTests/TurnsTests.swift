import Async
import Testing

@Suite struct TurnsTests {
  @Test func letsInNoMoreThanItsCountAndEverybodyInTheEnd() async throws {
    let turns = AsyncSemaphore(3)
    let seen = Monitor((inside: 0, most: 0, done: 0))
    let full = Latch()
    try await withThrowingDiscardingTaskGroup { group in
      for _ in 0..<200 {
        group.addTask {
          await turns.enter()
          defer { turns.leave() }
          seen.update { $0 = ($0.inside + 1, max($0.most, $0.inside + 1), $0.done) }
          if seen.value.most == 3 { full.open() }
          try await full.wait()
          await Task.yield()
          seen.update { $0 = ($0.inside - 1, $0.most, $0.done + 1) }
        }
      }
    }
    #expect(seen.value == (0, 3, 200))
  }
}
