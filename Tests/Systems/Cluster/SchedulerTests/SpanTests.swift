import JSON
import Model
import Testing

@testable import Scheduler

/// Networks that span nodes, and replicas that are replaced.
@Suite struct SpanTests {
  private let member: JSON = ["Network": ["shop"]]

  /// The nodes a, b and c have tunnels to each other, and d has none.
  private func linked() -> Bench {
    var bench = Bench(nodes: "d")
    for name in ["a", "b", "c"] { bench.node(name, peers: ["a", "b", "c"].filter { $0 != name }) }
    return bench
  }

  @Test func membersSpreadOverTheNodesThatReachEachOther() {
    var bench = linked()
    bench.pod("web", replicas: 6, member)
    bench.run()
    #expect(bench.counts("Cell") == ["a": 2, "b": 2, "c": 2])

    let count = bench.steps.count
    for name in ["a", "b", "c"] { bench.node(name, peers: []) }
    bench.run()
    #expect(bench.steps.count == count, "tunnels that fail move nothing")
    bench.apply("Cell/late", member)
    bench.run()
    #expect(bench["Cell/late"]?.status["message"].text.contains("no tunnel") == true)
  }

  @Test func allMembersThatWaitedForTheFirstTunnelArePlaced() {
    var bench = Bench()
    for name in ["a", "b"] {
      bench.node(name, peers: [])
      bench.apply("Cell/on-\(name)", member, placement: ["node": .string(name)])
    }
    bench.run()
    #expect(bench.counts("Cell")["b"] == nil)
    bench.node("a", peers: ["b"])
    bench.node("b", peers: ["a"])
    bench.run()
    #expect(bench.counts("Cell") == ["a": 1, "b": 1])
  }

  @Test func dataWaitsForTheTunnelsOfItsNode() {
    var bench = linked()
    bench.apply("Volume/data", placement: ["node": "c"])
    bench.apply("Cell/primary", member, placement: ["node": "a"])
    bench.apply("Cell/web", member, placement: ["node": "b"])
    bench.run()
    bench.apply("Volume/data")
    bench.node("c", peers: ["a"])
    bench.apply("Cell/standby", member.with(["Volume": ["data"]]))
    bench.run()
    #expect(bench.node(of: "Volume/data") == "c")
    #expect(bench["Cell/standby"]?.status["message"].text.contains("no tunnel") == true)
    bench.node("c", peers: ["a", "b"])
    bench.run()
    #expect(bench.node(of: "Cell/standby") == "c")
  }

  @Test func aLocalNetworkOrAFixedAddressKeepsMembersTogether() {
    for (word, spec) in [("Network/shop", ["local": true]), ("Cell/db", member.with(["address": "10.0.0.2"]))] {
      var bench = linked()
      bench.pod("web", replicas: 3, member)
      bench.run()
      bench.apply(word, spec)
      bench.run(for: .seconds(10))
      #expect(bench.counts("Cell").count == 1, "\(word)")
    }
  }

  @Test func membersLeaveANodeWithoutTunnelsTogether() {
    var bench = linked()
    bench.apply("Cell/db", member, placement: ["node": "d"])
    bench.run()
    bench.pod("web", replicas: 2, member)
    bench.apply("Cell/db", member)
    bench.run()
    #expect(bench.counts("Cell") == ["d": 3])
    bench.node("d", ["drain": true])
    bench.run()
    #expect(bench.counts("Cell") == ["a": 3])
  }

  @Test func cellsThatJoinANetworkWithoutATunnelComeTogether() {
    var bench = Bench()
    for name in ["a", "b"] { bench.node(name, peers: []) }
    for spec in [[:], member] {
      for name in ["x", "y"] { bench.apply("Cell/\(name)", spec) }
      bench.run()
      #expect(bench.counts("Cell").count == (spec == member ? 1 : 2))
    }
  }

  @Test func aReplicaWithAVolumeIsNotReplacedWhileItMayStillRun() throws {
    var bench = Bench(nodes: "a", "b")
    bench.apply("Volume/data", placement: ["node": "b"])
    bench.pod("db", replicas: 1, ["Volume": ["data"]])
    bench.run()
    bench.node("b", isConnected: false)
    bench.delete(Bench.key("Cell/db/r0"))
    bench.run(for: .seconds(600))
    #expect(bench["Cell/db/r0"] != nil)
    bench.delete(Bench.key("Pod/db"))
    bench.run()
    #expect(bench["Cell/db/r0"] == nil)
  }

  @Test func aDrainLeavesAReplicaToItsMaker() {
    var bench = Bench(nodes: "a", "b")
    bench.pod("web", replicas: 2)
    bench.apply("Pod/web", ["surges": true])
    bench.run()
    bench.node("a", ["drain": true])
    bench.run(for: .seconds(590))
    #expect(bench["Cell/web/r0"]?.metadata.isLeaving == true && bench.node(of: "Cell/web/r0") == "a")
    #expect(bench.core.reports["a"]?.message?.contains("its replacement is not ready yet") == true)
    bench.run(for: .seconds(20))
    #expect(bench.counts("Cell") == ["b": 2] && bench["Cell/web/r0"]?.metadata.isLeaving == false)
  }

  @Test func onlyTheSurplusOfANodeIsMisplaced() {
    var bench = Bench(nodes: "a")
    bench.pod("web", replicas: 5)
    bench.apply("Pod/web", ["surges": true])
    bench.pod("db", replicas: 2)
    bench.run()
    #expect(bench.core.misplaced.isEmpty)
    bench.node("b")
    bench.run()
    #expect(bench.core.misplaced.map(\.key.name) == ["web/r0", "web/r1", "web/r2"])
  }

  @Test func aLeaderThatReachesNobodyMovesNothing() {
    var bench = Bench(nodes: "a", "b", "c")
    bench.pod("web", replicas: 3)
    bench.run()
    for name in ["b", "c"] { bench.node(name, isConnected: false) }
    bench.run(for: .seconds(600))
    bench.node("b")
    bench.run(for: .seconds(59))
    #expect(bench.counts("Cell") == ["a": 1, "b": 1, "c": 1])
    bench.run()
    #expect(bench.counts("Cell")["c"] == nil)
  }
}
