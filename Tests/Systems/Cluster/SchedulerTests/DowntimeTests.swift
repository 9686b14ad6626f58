import JSON
import Model
import Testing

@testable import Scheduler

@Suite struct DowntimeTests {
  @Test func aDrainNamesTheReplicasThatStopFirst() {
    var bench = Bench(nodes: "a")
    bench.apply("Volume/rows")
    bench.apply("Cell/single")
    bench.pod("web", replicas: 2)
    bench.apply("Pod/web", ["surges": true])
    bench.pod("db", replicas: 1, ["Volume": ["rows"]])
    bench.pod("logs", replicas: 1, ["host": true])
    bench.pod("pinned", replicas: 1, ["host": true], placement: ["onNodeLoss": "wait"])
    bench.pod("strict", replicas: 1)
    bench.run()
    let found = bench.core.inventory.downtime(ofDraining: "a")
    #expect(found.map(\.replica.name) == ["db/r0", "logs/r0", "strict/r0"])
    let causes = ["the data of volume rows", "a host directory", "rollout.surge: 0"]
    for (downtime, cause) in zip(found, causes) { #expect(downtime.reason.contains(cause)) }
    #expect(bench.core.inventory.downtime(ofDraining: "b").isEmpty)
  }
}
