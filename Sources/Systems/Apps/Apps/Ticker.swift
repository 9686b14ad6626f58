import Glibc
import Synchronization
import System
import Wasmtime

/// Advances the engines' epochs while any app computes.
final class Ticker: Sendable {
  private struct State {
    var running = 0
    /// Those of them that wait in a host function.
    var waiting = 0
    /// That of the current ticker thread: a previous one may not have ended yet.
    var waker: Waker?
    var isAsleep = false
  }

  private enum Next { case tick, sleep, end }

  private let engines: [Engine]
  private let state = Mutex(State())

  init(engines: [Engine]) { self.engines = engines }

  /// - Throws: if its thread cannot be created; without it no deadline would be enforced.
  func begin() throws(SystemError) {
    try state.withLock { state throws(SystemError) in
      if state.waker == nil {
        let waker = Waker()
        try Thread.start(name: "app-clock", stackBytes: 64 << 10) { [self] in run(waker) }
        state.waker = waker
      }
      state.running += 1
      Self.wake(&state)
    }
  }

  func end() {
    state.withLock { state in
      state.running -= 1
      guard state.running == 0 else { return }
      Self.wake(&state)
      state.waker = nil
    }
  }

  /// Runs `wait`, during which the calling app needs no ticks.
  func pause(during wait: () -> Void) {
    state.withLock { $0.waiting += 1 }
    wait()
    state.withLock { state in
      state.waiting -= 1
      Self.wake(&state)
    }
  }

  private static func wake(_ state: inout State) { if exchange(&state.isAsleep, with: false) { state.waker?.signal() } }

  private func run(_ waker: Waker) {
    while true {
      // Also after a sleep, so that an app that computes only for moments still sees ticks.
      usleep(UInt32(AppRuntime.tickMilliseconds) * 1000)
      let next = state.withLock { state -> Next in
        guard state.waker === waker else { return .end }
        state.isAsleep = state.waiting == state.running
        return state.isAsleep ? .sleep : .tick
      }
      if next == .end { return }
      for engine in engines { engine.advance() }
      if next == .sleep { waker.wait(until: nil) }
    }
  }
}
