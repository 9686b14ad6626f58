import CLinux
import Glibc

/// Returns free memory to the kernel. By itself, malloc returns only the end of a heap, so the daemon would keep the
/// memory of its busiest moment.
enum HeapTrimming {
  private static let interval = Duration.seconds(5)
  /// The processor time below which an interval counts as idle. Trimming waits for one, since other threads cannot
  /// allocate during it.
  private static let idleProcessorTimeMax = Duration.milliseconds(250)
  /// The processor time that must be used between two trims, since less work frees little memory.
  private static let processorTimeBetweenTrimsMin = Duration.seconds(1)

  /// Starts a task that trims the heaps after each period of work, until it is cancelled.
  static func start() -> Task<Void, Never> {
    Task {
      var timeAtLastCheck = processorTime
      var timeAtLastTrim = Duration.zero
      while (try? await Task.sleep(for: interval)) != nil {
        let now = processorTime
        if now - timeAtLastCheck < idleProcessorTimeMax, now - timeAtLastTrim > processorTimeBetweenTrimsMin {
          clinux_trim_heaps()
          timeAtLastTrim = now
        }
        timeAtLastCheck = now
      }
    }
  }

  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
