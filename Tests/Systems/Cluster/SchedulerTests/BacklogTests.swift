import ClusterAPI
import JSON
import Model
import Testing

@testable import Scheduler

@Suite struct BacklogTests {
  @Test func newWorkIsPlacedFirstAndAllTheRestIsStillReviewed() {
    let count = SchedulerCore.reviewsMax * 5 / 2
    var bench = Bench(nodes: "a")
    for number in 0..<count { bench.apply("Cell/old\(number)") }
    bench.run()
    bench.node("b")
    bench.node("a", isConnected: false)
    bench.now = bench.now + .seconds(3600)
    bench.apply("Cell/zzz")

    let first = bench.core.plan(at: bench.now)
    #expect(first.count == SchedulerCore.reviewsMax + 1)
    for step in first { bench.carryOut(step) }
    #expect(bench.node(of: "Cell/zzz") == "b")

    bench.run()
    #expect(bench.counts("Cell") == ["b": count + 1])
  }
}
