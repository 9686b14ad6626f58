import Async
import Testing

@Suite struct MonitorTests {
  @Test func aWaitThatTimesOutWakesNobodyElse() async throws {
    let monitor = Monitor(false)
    let checkCount = Monitor(0)
    let sleeper = Task {
      try await monitor.wait { isOpen in
        checkCount.update { $0 += 1 }
        return isOpen
      }
    }
    try await checkCount.wait { $0 == 1 }
    for _ in 0..<20 { #expect(await !monitor.wait(atMost: .milliseconds(1)) { $0 }) }
    monitor.update { $0 = true }
    try await sleeper.value
    #expect(checkCount.value == 2)
  }
}
