import Glibc
import Synchronization
import System
import Wasmtime

/// Advances the engines' epochs, which enforce deadlines, as long as any app is computing.
final class Ticker: Sendable {
  private struct State {
    /// The number of running apps.
    var runningCount = 0
    /// The number of running apps that are waiting in a host function.
    var waitingCount = 0
    /// The waker of the current ticker thread. It also identifies that thread, since a previous one may not have exited
    /// yet.
    var waker: Waker?
    var isAsleep = false
  }

  private enum NextAction { case tick, sleep, end }

  private let engines: [Engine]
  private let state = Mutex(State())

  init(engines: [Engine]) { self.engines = engines }

  /// Counts one more running app, and starts the ticker thread if needed.
  ///
  /// - Throws: If the thread cannot be created, since no deadline would be enforced without it.
  func begin() throws(SystemError) {
    try state.withLock { state throws(SystemError) in
      if state.waker == nil {
        let waker = Waker()
        try Thread.start(name: "app-clock", stackBytes: 64 << 10) { [self] in run(waker) }
        state.waker = waker
      }
      state.runningCount += 1
      Self.wake(&state)
    }
  }

  /// Counts one running app less, and lets the ticker thread exit after the last.
  func end() {
    state.withLock { state in
      state.runningCount -= 1
      guard state.runningCount == 0 else { return }
      Self.wake(&state)
      state.waker = nil
    }
  }

  /// Runs `wait`, during which the calling app needs no ticks.
  func pause(during wait: () -> Void) {
    state.withLock { $0.waitingCount += 1 }
    wait()
    state.withLock { state in
      state.waitingCount -= 1
      Self.wake(&state)
    }
  }

  /// Wakes the ticker thread if it is asleep.
  private static func wake(_ state: inout State) { if exchange(&state.isAsleep, with: false) { state.waker?.signal() } }

  /// Advances the epochs at every tick, and sleeps while all apps wait. It returns once `waker` is no longer the
  /// current one.
  private func run(_ waker: Waker) {
    while true {
      // This also runs after a sleep, so that an app that computes only briefly still sees ticks.
      usleep(UInt32(AppRuntime.tickMilliseconds) * 1000)
      let next = state.withLock { state -> NextAction in
        guard state.waker === waker else { return .end }
        state.isAsleep = state.waitingCount == state.runningCount
        return state.isAsleep ? .sleep : .tick
      }
      if next == .end { return }
      for engine in engines { engine.advance() }
      if next == .sleep { waker.wait(until: nil) }
    }
  }
}
