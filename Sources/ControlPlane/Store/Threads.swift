import System
import Glibc
import Model
import Synchronization

/// Starts a thread for blocking work. It ends when `body` returns.
func startThread(_ name: String, _ body: @escaping @Sendable () -> Void) {
  do throws(SystemError) { try Thread.start(name: name, stackBytes: 8 << 20, body) } catch {
    preconditionFailure("cannot start thread \(name): \(error)")
  }
}

/// A bounded queue between threads: appending never blocks, one or more threads wait for elements.
final class BlockingQueue<Element: Sendable>: @unchecked Sendable {
  // Sendable: every access to the mutable properties holds `mutex`, and the two C objects have fixed addresses until
  // `deinit`.
  private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
  private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  private let countMax: Int
  private var elements: [Element] = []
  private var taken = 0
  private var isClosed = false

  enum Appending { case appended, full, closed }

  init(countMax: Int) {
    self.countMax = countMax
    pthread_mutex_init(mutex, nil)
    pthread_cond_init(condition, nil)
  }

  deinit {
    pthread_cond_destroy(condition)
    pthread_mutex_destroy(mutex)
    condition.deallocate()
    mutex.deallocate()
  }

  var isEmpty: Bool {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    return elements.count == taken
  }

  func append(_ element: Element) -> Appending {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    if isClosed { return .closed }
    if elements.count - taken >= countMax { return .full }
    elements.append(element)
    pthread_cond_signal(condition)
    return .appended
  }

  /// Waits for elements and takes up to `max` of them; `nil` when the queue is closed and empty.
  ///
  /// - Parameters:
  ///   - hoped: once there is one element, yields until there are this many,
  ///   - patience: the maximum time to do so, in nanoseconds.
  func take(max: Int, hoped: Int = 1, patience: Int64 = 0) -> [Element]? {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    while elements.count == taken {
      if isClosed { return nil }
      pthread_cond_wait(condition, mutex)
    }
    if elements.count - taken < hoped, patience > 0 {
      let deadline = SystemClock.monotonic + patience
      while elements.count - taken < hoped, !isClosed, SystemClock.monotonic < deadline {
        pthread_mutex_unlock(mutex)
        sched_yield()
        pthread_mutex_lock(mutex)
      }
    }
    let end = min(elements.count, taken + max)
    let result = Array(elements[taken..<end])
    taken = end
    if taken * 2 >= elements.count {
      elements.removeFirst(taken)
      taken = 0
    }
    return result
  }

  /// Rejects further elements; queued ones are still returned.
  func close() {
    pthread_mutex_lock(mutex)
    isClosed = true
    pthread_cond_broadcast(condition)
    pthread_mutex_unlock(mutex)
  }
}

/// Waiting jobs, grouped by owner and served round robin.
struct Turns<Job> {
  private var jobs: [ExactString: [Job]] = [:]
  /// The owners with waiting jobs, the next one first.
  private var turns: [ExactString] = []

  mutating func add(_ job: Job, _ name: ExactString) {
    if jobs[name] == nil { turns.append(name) }
    jobs[name, default: []].append(job)
  }

  mutating func next() -> Job? {
    guard !turns.isEmpty else { return nil }
    let name = turns.removeFirst()
    let job = jobs[name]?.removeFirst()
    if jobs[name]?.isEmpty == false { turns.append(name) } else { jobs[name] = nil }
    return job
  }
}

/// A few threads for calls that may block on the disk, so that Swift's own threads never do. Owners are served round
/// robin, so that nobody waits for all jobs of another one.
final class BlockingPool: Sendable {
  private typealias Job = @Sendable () -> Void

  /// A separate object, since the threads outlive the pool until all jobs are done.
  private final class Waiting: Sendable {
    let lines = Mutex(Turns<Job>())
  }

  private let waiting = Waiting()
  /// One for each job.
  private let tickets = BlockingQueue<Void>(countMax: .max)

  init(name: String, threads: Int) {
    for _ in 0..<threads {
      startThread(name) { [tickets, waiting] in
        while tickets.take(max: 1) != nil { waiting.lines.withLock { $0.next() }?() }
      }
    }
  }

  deinit { tickets.close() }

  /// - Parameter owner: the owner in whose turn the job runs.
  func run<Value: Sendable>(
    for owner: String? = nil, _ body: @escaping @Sendable () throws(StoreError) -> Value
  ) async throws(StoreError) -> Value {
    let result: Result<Value, StoreError> = await withCheckedContinuation { continuation in
      waiting.lines.withLock { lines in
        lines.add(
          { continuation.resume(returning: Result { () throws(StoreError) in try body() }) }, ExactString(owner ?? ""))
      }
      _ = tickets.append(())
    }
    return try result.get()
  }
}
