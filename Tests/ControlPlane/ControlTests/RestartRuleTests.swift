import Async
import Model
import Testing

@testable import Control

@Suite struct RestartRuleTests {
  @Test func aClockThatIsSetBackDoesNotProlongABackoff() {
    let rule = RestartRule(
      policy: .always, backoff: Backoff(first: .seconds(1), last: .seconds(30)), resetAfter: .seconds(60))
    let now = Timestamp(milliseconds: 1_800_000_000_000)
    #expect(rule.isWaiting(until: now + .seconds(30), at: now))
    #expect(!rule.isWaiting(until: now, at: now))
    // Planned before the clock went back by an hour.
    #expect(!rule.isWaiting(until: now + .seconds(3603), at: now))
  }
}
