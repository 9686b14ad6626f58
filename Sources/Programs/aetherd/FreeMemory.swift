import CLinux
import Glibc

/// By itself, malloc gives back only the end of a heap, so the daemon would keep the memory of its busiest moment.
enum FreeMemory {
  private static let interval = Duration.seconds(5)
  /// Other threads cannot allocate meanwhile, so it waits for an interval with less processor time than this.
  private static let quiet = Duration.milliseconds(250)
  /// Less work than this frees little.
  private static let work = Duration.seconds(1)

  /// Until the task is cancelled.
  static func giveBackAfterWork() -> Task<Void, Never> {
    Task {
      var (last, atLastTrim) = (processorTime, Duration.zero)
      while (try? await Task.sleep(for: interval)) != nil {
        let now = processorTime
        if now - last < quiet, now - atLastTrim > work {
          clinux_trim_heaps()
          atLastTrim = now
        }
        last = now
      }
    }
  }

  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
