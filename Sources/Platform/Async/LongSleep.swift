extension Task where Success == Never, Failure == Never {
  /// For a long wait that is usually cancelled.
  ///
  /// A cancelled `sleep(for:)` keeps its timer, about 1 KiB, until its time is over. This one sleeps in pieces that double,
  /// so a timer stays no longer than the wait had lasted, or ten seconds.
  public static func sleep<C: Clock<Duration>>(long time: Duration, clock: C = .continuous) async throws {
    let start = clock.now
    var elapsed = Duration.zero
    repeat {
      try await clock.sleep(for: min(time - elapsed, max(elapsed, .seconds(10))))
      elapsed = start.duration(to: clock.now)
    } while elapsed < time
  }
}
