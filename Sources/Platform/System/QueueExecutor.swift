@preconcurrency import Dispatch

/// Runs the blocking work of an actor on its own dispatch queue, one job after the other, instead of Swift's shared
/// threads.
public final class QueueExecutor: SerialExecutor {
  private let queue: DispatchQueue

  public init(_ label: String) { queue = DispatchQueue(label: label) }

  public func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    queue.async { job.runSynchronously(on: self.asUnownedSerialExecutor()) }
  }
}
