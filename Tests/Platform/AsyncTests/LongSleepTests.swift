import Async
import Synchronization
import Testing

@Suite struct LongSleepTests {
  /// Jumps to each deadline.
  private final class RecordingClock: Clock {
    let state = Mutex((now: ContinuousClock.now, sleeps: [Duration]()))
    var now: ContinuousClock.Instant { state.withLock { $0.now } }
    var minimumResolution: Duration { .nanoseconds(1) }

    func sleep(until deadline: ContinuousClock.Instant, tolerance: Duration?) async throws {
      state.withLock { $0 = (max($0.now, deadline), $0.sleeps + [deadline - $0.now]) }
    }
  }

  @Test(arguments: [(-1, [-1]), (0, [0]), (3, [3]), (10, [10]), (100, [10, 10, 20, 40, 20])])
  func noTimerOutlastsTheTimeAlreadyWaited(seconds: Int, pieces: [Int]) async throws {
    let clock = RecordingClock()
    try await Task.sleep(long: .seconds(seconds), clock: clock)
    #expect(clock.state.withLock { $0.sleeps } == pieces.map { .seconds($0) })
  }

  @Test func endsWhenCancelled() async {
    let task = Task { try await Task.sleep(long: .seconds(Int.max)) }
    task.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
  }
}
