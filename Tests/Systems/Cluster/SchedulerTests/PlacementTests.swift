import ClusterAPI
import JSON
import Model
import Testing

@testable import Scheduler

@Suite struct PlacementTests {
  @Test func balancesAndSpreadsOverZonesBeforeNodes() {
    var bench = Bench()
    for (name, zone) in [("a", "x"), ("b", "x"), ("c", "y")] { bench.node(name, labels: ["zone": zone]) }
    bench.pod("web", replicas: 8, placement: ["spreadBy": "zone"])
    bench.run()
    #expect(bench.counts("Cell") == ["a": 2, "b": 2, "c": 4])
    #expect(bench.counts("Process") == bench.counts("Cell"))
    for number in 0..<14 { bench.apply("Automaton/a\(number)") }
    bench.run()
    #expect(bench.counts("Automaton") == ["a": 6, "b": 6, "c": 2])
  }

  @Test func saysWhyNothingFitsAndPlacesWhenSomethingDoes() {
    var bench = Bench(nodes: "a")
    bench.node("b", ["taints": [["key": "gpu"]]])
    bench.node("c", ["cordoned": true])
    bench.apply("Cell/one", ["memory": 600])
    bench.apply("Cell/two", ["memory": 600])
    bench.run()
    #expect(
      bench["Cell/two"]?.status["message"] == "no node fits: cordoned (c), insufficient memory (a), taint gpu (b)")
    bench.delete(Bench.key("Cell/one"))
    bench.run()
    #expect(bench.node(of: "Cell/two") == "a")
    bench.apply("Cell/three", ["memory": 600], placement: ["tolerations": ["gpu"]])
    bench.run()
    #expect(bench.node(of: "Cell/three") == "b")
  }

  @Test func processorTimeIsALimitOnlyWhereDeclared() {
    var bench = Bench()
    bench.node("a", ["capacity": ["cpu": 1]])
    bench.apply("Cell/big", ["cpu": 4000])
    bench.run()
    #expect(bench["Cell/big"]?.status["message"] == "no node fits: insufficient cpu (a)")
    bench.node("b")
    bench.run()
    #expect(bench.node(of: "Cell/big") == "b")
  }

  @Test func replicasShareAPortAndOthersAvoidIt() {
    var bench = Bench(nodes: "a", "b")
    bench.pod("web", replicas: 2, ["ports": ["tcp/80"]], placement: ["node": "a"])
    bench.run()
    for name in ["one", "two"] { bench.apply("Cell/\(name)", ["ports": ["tcp/80"]]) }
    bench.run()
    #expect(bench.counts("Cell") == ["a": 2, "b": 1, "none": 1])
  }

  @Test func aVolumeFollowsItsFirstUserWithItsData() {
    var bench = Bench(nodes: "a", "b")
    bench.apply("Volume/early")
    bench.run()
    bench.apply("Volume/late")
    bench.run(for: .milliseconds(100))
    bench.apply("Cell/db", ["Volume": ["early", "late"]], placement: ["node": "b"])
    bench.run(for: .zero)
    #expect(bench.counts("Volume") == ["b": 2])
    #expect(bench.steps.map(\.action) == [.place("a"), .move("b"), .place("b")])
  }

  @Test func membersOfANetworkShareANodeButNamesBelowNoCellDoNot() {
    var bench = Bench(nodes: "a", "b")
    for name in ["team/one", "team/two"] { bench.apply("Cell/\(name)") }
    bench.run()
    #expect(bench.counts("Cell") == ["a": 1, "b": 1])
    for name in ["team/one", "team/two"] { bench.apply("Cell/\(name)", ["Network": ["shop"]]) }
    bench.run()
    #expect(bench.counts("Cell").count == 1)
  }

  @Test func aNewcomerThatDoesNotFitDisturbsNobody() {
    var bench = Bench(nodes: "a")
    bench.apply("Cell/other", ["memory": 600])
    bench.apply("Cell/old", ["Network": ["shop"], "memory": 100])
    bench.run()
    bench.node("b")
    bench.apply("Cell/new", ["Network": ["shop"], "memory": 600])
    bench.run()
    #expect(bench.counts("Cell") == ["a": 2, "none": 1])
    #expect(
      bench["Cell/new"]?.status["message"]
        == "no node fits: insufficient memory (a); cell new must be with network shop")
  }

  @Test func aReplicaThatIsDeletedBeforeItIsPlacedLeavesNothing() {
    var bench = Bench(nodes: "a")
    bench.pod("web", replicas: 2)
    bench.apply("Cell/web/r0/api", madeBy: "pod/web")
    bench.apply("Process/web/r0/api/main", madeBy: "pod/web")
    bench.delete(Bench.key("Cell/web/r0"))
    bench.run()
    #expect(bench.counts("Cell") == ["a": 1])
    #expect(bench.counts("Process") == ["a": 1])
  }

  @Test func drainMovesAQuarterOfTheReplicasAtATime() {
    var bench = Bench(nodes: "a")
    bench.pod("web", replicas: 8)
    bench.run()
    bench.node("a", ["drain": true])
    bench.run()
    #expect(bench.core.reports["a"]?.phase == "Draining")
    #expect(
      bench.core.reports["a"]?.message == "cell web/r0 of ada and 7 more cannot leave: no node fits: draining (a)")
    bench.node("b")
    bench.nodesStartWork = false
    bench.run(for: .seconds(30))
    #expect(bench.counts("Cell") == ["a": 6, "b": 2])
    bench.nodesStartWork = true
    bench.run(for: .seconds(10))
    #expect(bench.core.reports["a"]?.phase == "Drained")
  }

  @Test func nothingLeavesANodeThatAwaitsRecovery() {
    var bench = Bench(nodes: "a")
    bench.apply("Volume/data")
    bench.run()
    bench.node("b")
    bench.node("a", ["drain": true], awaitsRecovery: true)
    bench.run()
    #expect(bench.node(of: "Volume/data") == "a" && bench.core.reports["a"]?.phase == "Cordoned")
    bench.node("a", ["drain": true])
    bench.run()
    #expect(bench.node(of: "Volume/data") == "b")
  }

  /// The second as in kubeedge/kubeedge#2782.
  @Test func aReplicaOnALostNodeGoesWholeUnlessItMustNotRunTwice() {
    var bench = Bench(nodes: "a")
    bench.pod("once", replicas: 1, placement: ["onNodeLoss": "wait", "moveAfter": "2s"])
    bench.pod("web", replicas: 1, placement: ["moveAfter": "2s"])
    bench.run()
    bench.node("a", isConnected: false)
    for name in ["once", "web"] { bench.delete(Bench.key("Cell/\(name)/r0")) }
    bench.run(for: .seconds(10))
    #expect(bench["Process/once/r0/main"] != nil && bench["Cell/once/r0"] != nil)
    #expect(
      bench["Process/web/r0/main"] == nil
        && !bench.steps.contains { $0.action == .delete(inside: Bench.key("Cell/web/r0")) })
    bench.delete(Bench.key("Pod/once"))
    bench.run()
    #expect(bench.counts("Cell").isEmpty && bench.counts("Process").isEmpty)
  }

  @Test func aLostNodesWorkMovesOrWaits() {
    var bench = Bench(nodes: "a")
    bench.pod("web", replicas: 1, placement: ["moveAfter": "20s"])
    bench.apply("Automaton/kept")
    bench.apply("Automaton/anew", placement: ["onNodeLoss": "move"])
    bench.apply("Cell/pinned", placement: ["onNodeLoss": "wait"])
    bench.apply("Volume/data")
    // The volume has not agreed to lose its data.
    bench.apply("Cell/db", ["Volume": ["data"]], placement: ["onNodeLoss": "move"])
    bench.apply("Cell/job")
    bench.apply("Process/job/done")
    bench.run()
    var done = bench["Process/job/done"]!
    done.status = ["phase": "Completed"]
    bench.put(done)
    bench.node("b")
    bench.node("a", isConnected: false)
    bench.run(for: .seconds(4))
    #expect(bench["Cell/db"]?.phase == "Running")
    bench.run(for: .seconds(15))
    #expect(bench["Cell/web/r0"]?.phase == "Unknown")
    bench.run(for: .seconds(2))
    #expect(bench.node(of: "Process/web/r0/main") == "b")
    #expect(bench.node(of: "Automaton/anew") == "a")
    bench.run(for: .seconds(3600))
    #expect(bench.counts("Automaton") == ["a": 1, "b": 1])
    #expect(["Cell/pinned", "Cell/db", "Cell/job"].map(bench.node(of:)) == ["a", "a", "b"])
    #expect(bench["Process/job/done"]?.phase == "Completed")
    bench.delete(Bench.key("Automaton/kept"))
    bench.run()
    #expect(bench["Automaton/kept"] == nil)
  }

  @Test(arguments: [true, false]) func whatWaitsForItsHostDirectoryLeavesOnlyOnPurpose(isDrained: Bool) {
    var bench = Bench(nodes: "b")
    bench.pod("db", replicas: 1, ["host": true])
    bench.apply("Pod/db", placement: ["onNodeLoss": "wait"])
    bench.apply("Cell/logs", ["host": true])
    bench.apply("Cell/files", ["host": true], placement: ["onNodeLoss": "wait"])
    bench.run()
    bench.node("a")
    bench.node("b", ["drain": .bool(isDrained)], isConnected: isDrained)
    bench.run(for: .seconds(3600))
    #expect(["Cell/db/r0", "Cell/logs", "Cell/files"].map(bench.node(of:)) == ["b", "a", "b"])
    let message: String? = isDrained ? bench.core.reports["b"]?.message : bench["Cell/db/r0"]?.status["message"].text
    #expect(message?.hasSuffix("onNodeLoss: move on pod db") == true)
    bench.apply("Pod/db", placement: ["onNodeLoss": "move"])
    bench.apply("Cell/files", ["host": true], placement: ["node": "a", "onNodeLoss": isDrained ? "wait" : "move"])
    bench.run(for: .seconds(10))
    #expect(bench.counts("Cell") == ["a": 3])
  }

  @Test func aSuccessorWaitsForItsHostDirectory() throws {
    var bench = Bench(nodes: "a")
    bench.node("b", ["drain": true])
    bench.apply("Pod/db", placement: ["onNodeLoss": "wait"])
    bench.apply("Cell/db/r0", madeBy: "pod/db")
    bench.apply("Cell/db/r0/main", ["host": true], madeBy: "pod/db")
    var replica = try #require(bench["Cell/db/r0"])
    replica.metadata.homeNode = "b"
    bench.put(replica)
    bench.run()
    #expect(bench.counts("Cell") == ["none": 2])
    #expect(bench["Cell/db/r0"]?.status["message"].text.contains("host directory on node b") == true)
    bench.node("b")
    bench.run()
    #expect(bench.counts("Cell") == ["b": 2])
  }

  @Test func aRunThatWaitsForItsVolumeIsLostWhenTheNodeIsRemoved() throws {
    var bench = Bench(nodes: "a", "b")
    bench.apply("Volume/data", placement: ["node": "b"])
    bench.apply("Cell/batch", ["Volume": ["data"]])
    bench.apply("Process/batch/sum-1", madeBy: "job/batch/sum")
    bench.run()
    bench.node("b", isConnected: false)
    bench.run(for: .seconds(3600))
    #expect(bench["Process/batch/sum-1"]?.phase == "Unknown")
    let node = try #require(bench.resources[NodeRecord.key("b")])
    bench.put(node, isRemoved: true)
    bench.run(for: .seconds(10))
    #expect(bench["Process/batch/sum-1"]?.status["reason"] == "Lost")
    bench.apply("Process/batch/sum-2", madeBy: "job/batch/sum")
    bench.run(for: .seconds(10))
    for word in ["Cell/batch", "Process/batch/sum-2"] {
      let message: String = bench[word]?.status["message"].text ?? ""
      #expect(message.contains("was removed") && message.contains("delete volume data"))
    }
  }

  @Test func aNewLeaderWaitsForNodesBeforeItMovesTheirWork() {
    var bench = Bench(nodes: "b")
    bench.apply("Cell/one")
    bench.run()
    bench.node("a")
    bench.node("b", isConnected: false)
    bench.now = bench.now + .seconds(3600)
    bench.core = SchedulerCore(kinds: Bench.kinds, leader: "a", at: bench.now)
    for resource in bench.resources.values { bench.put(resource) }
    bench.run(for: .seconds(59))
    #expect(bench.node(of: "Cell/one") == "b")
    bench.run(for: .seconds(2))
    #expect(bench.node(of: "Cell/one") == "a")
  }

  @Test func refusesBadPlacements() {
    let cases: [(JSON, String)] = [
      (["nodes": "a"], "nodes"), (["selector": "a=b=c"], "selector"), (["onNodeLoss": "stay"], "onNodeLoss"),
      (["moveAfter": "0s"], "moveAfter"), (["tolerations": ["a="]], "tolerations[0]"), (["node": ""], "node"),
    ]
    for (json, field) in cases {
      #expect(#expect(throws: APIError.self) { try Placement(json) }?.field == "metadata.placement.\(field)")
    }
  }
}
