import JSON
import Testing

@testable import Governance

@Suite struct DeadlineTests {
  @Test func idleTimeEndsWhenAVoteExpires() throws {
    var bench = try Bench()
    #expect(bench.state.idleTime > .seconds(1 << 40))
    try bench.perform(.propose, ["proposal": .string(#"{"title": "t"}"#)])
    let period = bench.state.charter.rules.votingPeriod
    #expect(bench.state.idleTime == .milliseconds(period))
    bench.pass(period - 1)
    #expect(bench.state.idleTime == .milliseconds(1) && bench.state.open.count == 1)
    bench.pass(1)
    #expect(bench.state.open.isEmpty)
  }

  @Test func tasksNeedHeartbeatsAndSpareAgentsADeadline() throws {
    let pool: JSON = ["name": "w", "roles": ["executor"], "scale": ["min": 0, "max": 1, "idle": "10s"]]
    var bench = try Bench(["agents": [pool]], version: 2)
    try bench.approve(Bench.prompts(1))
    try bench.attend()
    try bench.attend()
    #expect(bench.state.idleTime == .zero)
    try bench.finishTasks()
    #expect(bench.state.idleTime == .seconds(10) && bench.awake.count == 1)
    bench.pass(10_000)
    #expect(bench.state.idleTime > .seconds(3600) && bench.awake.isEmpty)
  }
}
