import Glibc

/// The clocks of the kernel (clock_gettime(2)), in nanoseconds.
public enum SystemClock {
  /// Time since an arbitrary start; never set back.
  public static var monotonic: Int64 { read(CLOCK_MONOTONIC) }
  /// The same clock, up to a few milliseconds late but faster to read.
  public static var coarse: Int64 { read(CLOCK_MONOTONIC_COARSE) }
  /// Time since the host booted, including the time in which it was suspended.
  public static var boot: Int64 { read(CLOCK_BOOTTIME) }
  /// Time since the Unix epoch.
  public static var wall: Int64 { read(CLOCK_REALTIME) }
  /// CPU time of the calling thread.
  public static var thread: Int64 { read(CLOCK_THREAD_CPUTIME_ID) }
  /// CPU time of the process.
  public static var process: Int64 { read(CLOCK_PROCESS_CPUTIME_ID) }

  private static func read(_ clock: clockid_t) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
