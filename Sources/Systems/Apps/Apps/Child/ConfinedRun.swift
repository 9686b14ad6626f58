import AppFormat
import AppManager
import Confinement
import Synchronization

/// The daemon's handle on one run of an app in the child process.
final class ConfinedRun: RunningApp {
  private enum Phase {
    case running(waiting: [@Sendable (AppExit) -> Void])
    case ended(AppExit)
  }

  let number: Int
  let child: Child
  private let phase = Mutex(Phase.running(waiting: []))
  private let reported = Mutex(AppStatistics())

  init(_ number: Int, in child: Child) {
    self.number = number
    self.child = child
  }

  /// Calls `body` when the run ends, or immediately if it has ended already.
  func whenEnded(_ body: @escaping @Sendable (AppExit) -> Void) {
    let before = phase.withLock { phase in
      if case .running(let waiting) = phase { phase = .running(waiting: waiting + [body]) }
      return phase
    }
    if case .ended(let exit) = before { body(exit) }
  }

  /// Marks the run as ended, and calls the closures that wait for that.
  func end(_ exit: AppExit) {
    guard case .running(let waiting) = phase.withLock({ exchange(&$0, with: .ended(exit)) }) else { return }
    for body in waiting { body(exit) }
  }

  /// Stores the statistics that the child has reported, unless they are so large that sums of them could overflow.
  func update(_ new: AppStatistics) {
    let sizes = [new.memoryBytes, new.memoryPeakBytes, new.storageBytes, new.handleCount]
    guard sizes.allSatisfy((0..<1 << 48).contains),
      [new.executionTime, new.loadTime].allSatisfy((Duration.zero ..< .seconds(1 << 30)).contains)
    else { return }
    reported.withLock { $0 = new }
  }

  /// Asks the app to stop and waits for it. If the child does not report the exit in time, the whole child is killed.
  func stop(timeout: Duration) async {
    child.channel.post(AppMessage.stop(run: number))
    let deadline = Task { if (try? await Task.sleep(for: timeout + ConfinedApps.replyTimeout)) != nil { child.kill() } }
    await withCheckedContinuation { stopped in whenEnded { _ in stopped.resume() } }
    deadline.cancel()
  }

  func setGrants(_ capabilities: CapabilitySet) {
    child.channel.post(AppMessage.grant(run: number, mask: capabilities.mask))
  }

  func statistics() -> AppStatistics { reported.withLock { $0 } }

  func command(_ bytes: [UInt8], timeout: Duration) async -> CommandReply {
    let message = AppMessage.command(run: number, bytes, timeout: timeout)
    return (try? await child.channel.ask(message, for: CommandReply.self, within: timeout + .seconds(5))) ?? .timeout
  }
}
