import Foundation
import JSON
import KubernetesClient
import Model
import PythonPeer
import Testing

@testable import KubernetesService

@Suite struct SimulationTests {
  static let seeds = SeededNumbers.seeds(count: 8)

  /// Users, kubelets and vandals act while watches lag, writes fail or lose their answers, and the daemon is killed.
  @Test(arguments: seeds) func whateverHappensItEndsAsDeclared(seed: UInt64) {
    print("AETHER_SEED=\(seed)")
    var (random, world) = (SeededRandom(state: seed), World())
    func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    /// The pods in which processes that run once were seen to start, by the uid of the process.
    var starts: [String: JSON] = [:]
    world.supply("Secret/db", values(["a": "0"]))
    world.apply("Volume/data")
    for _ in 0..<500 {
      let (name, object) = ("c\(pick(4))", world.objects.keys.sorted().randomElement(using: &random))
      let pod = world.pods.randomElement(using: &random)
      switch pick(24) {
      case 0:
        let cell: JSON = [
          "mounts": [["volume": "data", "target": .string("/\(pick(2))")]], "ports": [["port": 80, "hostPort": 80]],
          "network": ["name": "back", "egress": pick(2) == 0 ? "all" : "none"],
        ]
        world.run(name, cell: cell, ["environment": ["A": ["secret": "db", "key": "a"]], "onChange": "restart"])
      case 1: world.run("once-" + name, ["restart": ["policy": "never"]])
      case 2: world.commit([.delete(World.key("Cell/" + (pick(2) == 0 ? name : "once-" + name)))])
      case 3: world.supply("Secret/db", values(["a": "\(pick(3))"]))
      case 4: if let object, object.kind != .claim { world.put(object, nil) }
      case 5: if let pod { world.terminate(pod) }
      case 6: if pick(3) == 0 { world.restart() }
      case 7...9: if let pod { world.kubelet(pod, ends: pick(3) == 0) }
      case 10...13: world.deliver(pick(8))
      case 14...18:
        guard !world.inFlight.isEmpty else { continue }
        let (write, luck) = (world.inFlight.remove(at: pick(world.inFlight.count)), pick(8))
        let lost = KubernetesError(reason: "Unreachable", "no answer")
        let failure = luck == 0 ? lost : world.perform(write)
        world.core.finish(write.key, failure: luck == 1 ? lost : failure, at: world.now)
      default:
        world.now = world.now + .milliseconds(pick(2000))
        world.step(storeFails: pick(8) == 0)
      }
      for process in world.store.values where process.key.name.hasPrefix("once") && process.status["startedAt"] != nil {
        guard let uid = process.record[.uid] else { continue }
        #expect(starts.updateValue(uid, forKey: process.metadata.uid) ?? uid == uid, "seed \(seed): it ran twice")
      }
    }
    for _ in 0..<8 {
      for pod in world.pods { world.kubelet(pod, ends: true) }
      world.settle(after: .seconds(31))
    }
    let processes = world.store.values.filter { $0.kind == "Process" }
    let lasting = processes.filter { !$0.key.name.hasPrefix("once") }
    #expect(world.store.values.allSatisfy { !$0.isDeleting }, "seed \(seed)")
    #expect(lasting.allSatisfy { $0.phase == "Running" }, "seed \(seed)")
    #expect(processes.count { $0.phase == "Completed" || $0.phase == "Failed" } == processes.count - lasting.count)
    #expect(Set(world.pods.map(\.name)).isSubset(of: processes.map { $0.record.pod ?? "" }), "seed \(seed)")
    let counts = [ObjectKind.slice, .service, .policy, .secret, .claim].map { world.all($0).count }
    let (count, any) = (lasting.count, min(1, lasting.count))
    #expect(counts == [count, count + any, count + 1, any, 1], "seed \(seed)")
    world.restart()
    #expect(world.step() == false, "seed \(seed): a restart has changed something")
  }

  @Test(arguments: seeds) func linesOfLogsAndQuantitiesMayBeAnything(seed: UInt64) {
    var random = SeededRandom(state: seed)
    #expect(ContainerLog.entry(Array("2027-01-15T08:00:00.000000012Z a b".utf8))?.time == 1_800_000_000_000_000_012)
    for sample in ["2027-01-15T08:00:00.123456789Z text", "1.5e300Ki", "9999999999999999999E"] {
      for _ in 0..<200 {
        var bytes = Array(sample.utf8)
        bytes[.random(in: bytes.indices, using: &random)] = .random(in: 32...70, using: &random)
        #expect(ContainerLog.entry(bytes)?.bytes.count ?? 0 < bytes.count)
        #expect(Amount.parse(.string(String(decoding: bytes, as: UTF8.self))) ?? 0 <= 1 << 50)
      }
    }
  }
}

extension World {
  fileprivate mutating func kubelet(_ key: ObjectKey, ends: Bool) {
    guard let pod = objects[key] else { return }
    if pod.deletionDeadline != nil { return put(key, nil) }
    guard !pod.isFinished else { return }
    if ends, pod.at("spec.restartPolicy") == "Never" { report(key, phase: "Succeeded", exited(0)) } else { report(key) }
  }
}
