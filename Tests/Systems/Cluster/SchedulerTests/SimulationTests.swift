import ClusterAPI
import Foundation
import JSON
import Model
import PythonPeer
import Testing

@testable import Scheduler

private struct Generator: RandomNumberGenerator {
  var state: UInt64

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    let mixed = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
    return mixed ^ mixed >> 31
  }
}

/// Random declarations, losses and drains, with steps that are late or fail, and changes of leader.
@Suite struct SimulationTests {
  static let seeds = SeededNumbers.seeds(count: 8)

  @Test(arguments: seeds) func everythingEndsUpTogetherAndNoDataIsLeftBehind(seed: UInt64) {
    print("AETHER_SEED=\(seed)")
    var (random, bench, open) = (Generator(state: seed), Bench(nodes: "a", "b", "c"), [SchedulerCore.Step]())
    func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    for _ in 0..<400 {
      let node = ["a", "b", "c"][pick(3)]
      switch pick(12) {
      case 0: bench.apply("Volume/v\(pick(6))")
      case 1: bench.apply("Cell/c\(pick(8))", ["Volume": [.string("v\(pick(12))")]])
      case 2: bench.apply("Cell/c\(pick(8))", ["Network": [.string("n\(pick(6))")]])
      case 3: bench.apply("Process/c\(pick(8))/p")
      case 4: bench.apply("Automaton/a\(pick(8))", ["Automaton": [.string("a\(pick(16))")]])
      case 5: bench.pod("p\(pick(2))", replicas: pick(5))
      case 6:
        let keys = bench.resources.keys.filter { $0.kind != NodeRecord.kind }.sorted()
        if !keys.isEmpty { bench.delete(keys[pick(keys.count)]) }
      case 7: bench.node(node, ["drain": .bool(pick(3) == 0)], isConnected: pick(3) > 0)
      case 8: bench.now = bench.now + .seconds(pick(50))
      case 9 where pick(8) == 0:
        (bench.core, open) = (SchedulerCore(kinds: Bench.kinds, leader: "a", at: bench.now), [])
        for resource in bench.resources.values.sorted(by: { $0.key < $1.key }) { bench.put(resource) }
      default: bench.report()
      }
      for step in bench.core.plan(at: bench.now) {
        if case .place = step.action {
          #expect(!step.workloads.contains { $0.needs.keepsData && $0.node != nil }, "\(step)")
        }
        #expect(Set(step.workloads.map(\.key)).isDisjoint(with: open.flatMap(\.workloads).map(\.key)))
        open.append(step)
      }
      while !open.isEmpty, pick(3) > 0 {
        let step = open.remove(at: pick(open.count))
        if pick(6) == 0 { bench.core.finish(step, retryAt: bench.now + .seconds(1)) } else { bench.carryOut(step) }
      }
    }
    for step in open { bench.carryOut(step) }
    for node in ["a", "b"] { bench.node(node) }
    bench.node("c", ["drain": true])
    bench.run(for: .seconds(600))

    let workloads = bench.resources.values.compactMap { Workload($0, Bench.kinds) }
    var networks: [ResourceKey: String] = [:]
    for workload in workloads {
      #expect(["a", "b"].contains(workload.node), "\(workload.key)")
      for edge in workload.edges {
        if edge.kind == "Network", networks[edge] == nil { networks[edge] = workload.node }
        let other = bench.resources[edge]?.metadata.node ?? networks[edge]
        #expect(other ?? workload.node == workload.node, "\(workload.key) and \(edge)")
      }
    }
    for node in ["a", "b", "c"] {
      #expect(bench.core.inventory.nodes[node]?.allocated.workloads == Int64(workloads.count { $0.node == node }))
    }
    #expect(bench.core.blocked.isEmpty)
  }
}
