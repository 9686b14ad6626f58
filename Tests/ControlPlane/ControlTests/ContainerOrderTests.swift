import JSON
import Model
import Node
import Testing

@testable import CellService
@testable import Control

/// The replica of a pod in the control loop, on a node that takes its steps in a seeded order.
@Suite struct ContainerOrderTests {
  private struct World {
    static let order = ["i", "j", "a", "b", "c"]

    var core = ControlCore(kinds: CellDriver.kinds)
    var store = StoreModel()
    var node: [WorkloadID: any WorkloadObservation] = [:]
    var commands: [CellCommand] = []
    var timers: [ControlCore.TimerKey: Timestamp] = [:]
    var now = Timestamp(milliseconds: 0)
    /// `+a`: started, `-a`: stopped, `on` and `off`: the pod's ports.
    var log: [String] = []
    let seed: UInt64
    var draws = 0

    init(seed: UInt64) {
      self.seed = seed
      let spec: JSON = [
        "initContainers": [["name": "i", "command": ["x"]], ["name": "j", "command": ["x"]]],
        "containers": [
          ["name": "a", "command": ["x"], "probes": ["startup": ["tcp": 80]]], ["name": "b", "command": ["x"]],
          ["name": "c", "command": ["x"]],
        ],
      ]
      for part in PodTemplate(spec).parts(Metadata(name: "p/r", owner: "o")).map(\.resource) {
        _ = store.apply(part.key, uid: part.metadata.name, part.spec, at: now)
      }
      restartDaemon()
    }

    mutating func chance(_ bound: Int) -> Int {
      draws += 1
      return Int(Fingerprint.hash("\(draws) \(seed)".utf8) >> 33) % bound
    }

    func process(_ name: String) -> ProcessObservation? { node["p/r/\(name)/main"] as? ProcessObservation }

    mutating func restartDaemon() {
      (core, commands, timers) = (ControlCore(kinds: CellDriver.kinds), [], [:])
      send(.resourcesListed(store.sorted))
    }

    mutating func send(_ first: ControlCore.Event) {
      var events = [first]
      while !events.isEmpty {
        for effect in core.step(events.removeFirst(), at: now) {
          switch effect {
          case .command(let command): commands += [command as? CellCommand].compactMap { $0 }
          case .listNode(let number): events.append(.nodeListed(number, .success(Array(node.values))))
          case .writeStatus(let key, let uid, let status):
            let resource = store.writeStatus(key, uid: uid, status)
            events.append(.statusWritten(uid, resource.map { .written(revision: $0.metadata.revision) } ?? .gone))
            if let resource { events.append(.resource(resource)) }
          case .removeFinalizer(let key, let uid, let finalizer):
            events.append(.finalizerRemoved(uid, isDone: true))
            if let event = store.removeFinalizer(key, uid: uid, finalizer) { events.append(event) }
          case .markDeletion(let key, _):
            if let resource = store.delete(key, at: now) { events.append(.resource(resource)) }
          case .setTimer(let key, let time): timers[key] = time
          case .record: break
          }
        }
      }
    }

    /// - Parameter restarts: whether the daemon is restarted now and then.
    mutating func run(restarts: Bool) {
      for round in 0..<400 {
        now = now + .milliseconds(200)
        for key in timers.filter({ $0.value <= now }).keys.sorted(by: { "\($0)" < "\($1)" }) {
          timers[key] = nil
          send(.timer(key))
        }
        if restarts, round < 100, chance(15) == 0 { restartDaemon() }
        if !commands.isEmpty { finish(commands.remove(at: chance(commands.count))) }
        guard var process = process(["i", "j", "a"][chance(3)]), process.isRunning else { continue }
        if process.workload == "p/r/a/main" {
          process.health?.take(nil, of: .startup, elapsed: .zero)
        } else {
          process.exit = ProcessExit(.exited(code: round < 50 && chance(3) == 0 ? 1 : 0), at: now)
        }
        node[process.workload] = process
        send(.observed(process))
      }
    }

    private mutating func finish(_ command: CellCommand) {
      let id = command.workload
      let name = ResourceName.leaf(ResourceName.parent(id) ?? "")
      var (cell, running) = (node[id] as? CellObservation, node[id] as? ProcessObservation)
      switch command {
      case .createCell(_, _, let parent, let spec):
        cell = CellObservation(
          workload: id, host: parent, fingerprint: spec.fingerprint, liveFingerprint: spec.liveFingerprint,
          isPaused: false, createdAt: now)
        cell?.serving.isOn = !spec.isReplica
      case .setCellServing(_, let isOn):
        #expect(id == "p/r", "seed \(seed)")
        log.append(isOn ? "on" : "off")
        cell?.serving.isOn = isOn
      case .startProcess(_, _, let cell, let spec):
        for earlier in Self.order.prefix(while: { $0 != name }) {
          let other = process(earlier)
          let hasStarted = earlier == "a" ? other?.health?.hasStarted == true : other != nil
          #expect(earlier >= "i" ? other?.exit?.cause == .exited(code: 0) : hasStarted, "\(log), seed \(seed)")
        }
        if log.last != "+" + name { log.append("+" + name) }
        running = ProcessObservation(
          workload: id, cell: cell, fingerprint: spec.fingerprint, run: ProcessRun(pid: 1, startedAt: now))
      case .probeProcess(_, _, _, _, let health): running?.health = health
      case .stopProcess:
        log.append("-" + name)
        running?.exit = ProcessExit(.signaled(15), at: now)
      case .removeCell, .removeProcess: (cell, running) = (nil, nil)
      default: Issue.record("\(command.name), seed \(seed)")
      }
      node[id] = if let cell { cell } else { running }
      send(.commandFinished(id, .success(node[id])))
    }
  }

  @Test(arguments: SimulationTests.seeds)
  func containersStartInOrderAndEndInReverse(seed: UInt64) {
    let start = ["+i", "+j", "+a", "+b", "+c", "on"]
    var world = World(seed: seed)
    world.run(restarts: true)
    #expect(world.log.filter { $0 != "off" }.prefix(6) == start[...], "seed \(seed)")

    // Another daemon neither runs an init container again nor closes the ports.
    world.log = []
    world.run(restarts: true)
    #expect(world.log == [], "seed \(seed)")

    // A reboot.
    world.node = [:]
    world.restartDaemon()
    world.run(restarts: true)
    #expect(world.log.filter { $0 != "off" }.prefix(6) == start[...], "seed \(seed)")

    world.log = []
    _ = world.store.delete(ResourceKey(owner: "o", kind: "Cell", name: "p/r"), at: world.now)
    world.restartDaemon()
    world.run(restarts: true)
    #expect(world.log == ["-c", "-b", "-a"], "seed \(seed)")
    #expect(world.node.isEmpty && world.store.resources.isEmpty, "seed \(seed)")
  }

  @Test(arguments: SimulationTests.seeds)
  func aHeldPodEndsInReverseAndIsNotDeleted(seed: UInt64) {
    var world = World(seed: seed)
    world.run(restarts: false)
    let uids = world.store.sorted.map(\.metadata.uid)
    world.log = []
    world.send(.held(Dictionary(uniqueKeysWithValues: uids.map { ($0, Hold(removesWork: true, message: "")) })))
    world.run(restarts: false)
    #expect(world.log == ["-c", "-b", "-a"] && world.node.isEmpty, "seed \(seed)")
    #expect(world.store.sorted.count { !$0.isDeleting && Hold.isFinal($0.status) } == uids.count, "seed \(seed)")

    world.log = []
    world.send(.released(uids))
    world.run(restarts: false)
    #expect(world.log.filter { $0 != "off" } == ["+i", "+j", "+a", "+b", "+c", "on"], "seed \(seed)")
  }

  /// Replicas of an earlier version would otherwise be replaced by an upgrade.
  @Test func deploymentsKeepTheirVersions() throws {
    let spec: JSON = [
      "cell": ["mounts": [["config": "c", "target": "/c"]]],
      "process": [
        "command": ["x"], "environment": ["B": ["secret": "s", "key": "b"], "A": ["secret": "s", "key": "a"]],
      ],
    ]
    let parsed = try DeploymentSpec<DeploymentTemplate>(spec)
    #expect(parsed.template.fingerprint == Fingerprint(spec).text)
    #expect(parsed.references.map { $0.key ?? $0.name } == ["a", "b", "c"])
  }
}
