extension Task where Success == Never, Failure == Never {
  /// Sleeps for a long time, in a way that is cheap to cancel.
  ///
  /// A cancelled `sleep(for:)` keeps its timer, about 1 KiB, until its time is over. This function sleeps in intervals
  /// that double, so a leftover timer stays no longer than the sleep had already lasted, or ten seconds.
  public static func sleep<C: Clock<Duration>>(long time: Duration, clock: C = .continuous) async throws {
    let start = clock.now
    var elapsed = Duration.zero
    repeat {
      try await clock.sleep(for: min(time - elapsed, max(elapsed, .seconds(10))))
      elapsed = start.duration(to: clock.now)
    } while elapsed < time
  }
}
