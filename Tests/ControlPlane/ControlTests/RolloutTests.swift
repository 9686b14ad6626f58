import ContainersSchema
import JSON
import Model
import Testing

@testable import CellService
@testable import Control

/// Rollouts with seeded changes, slow and bad replicas, and restarts of the daemon.
@Suite struct RolloutTests {
  private struct World {
    var resource = Resource(kind: "Deployment", metadata: Metadata(name: "web", owner: "ada", uid: "web"))
    var core: DeploymentCore<DeploymentTemplate>?
    var replicas: [(replica: Replica, word: JSON?)] = []
    var now = Timestamp(milliseconds: 0)
    var commandCount = 0
    var cell: JSON?
    var preparation: PreparationState?
    /// What the preparation of a revision results in.
    var preparationOutcome = PreparationState.Outcome.passed

    var readyCount: Int { replicas.count { $0.replica.readySince != nil && !$0.replica.isDeleting } }

    mutating func declare(_ word: String, replicas: Int, surge: Int) {
      resource.spec = [
        "replicas": .integer(Int64(replicas)), "process": ["command": [.string(word)]],
        "rollout": ["surge": .integer(Int64(surge)), "timeout": "60s"],
      ]
      if let cell { resource.spec = resource.spec.with(["cell": cell]) }
      resource.metadata.generation += 1
      core?.update(resource)
    }

    /// One second: replicas get ready or end, by chance, and the core plans.
    mutating func step(_ chance: (Int) -> Int) {
      now = now + .seconds(1)
      replicas.removeAll { $0.replica.isDeleting && chance(2) == 0 }
      for index in replicas.indices where replicas[index].replica.readySince == nil && chance(2) == 0 {
        if replicas[index].word != "bad" { replicas[index].replica.readySince = now }
      }
      var core = core ?? DeploymentCore(resource: resource)
      var observation = DeploymentObservation(
        workload: "web", key: resource.key, revision: 0, replicas: replicas.map(\.replica))
      preparation?.outcome = preparationOutcome
      observation.preparation = preparation
      let plan = core.plan(
        WorkloadView(resource: resource, now: now, observation: observation, children: [], values: [:]))
      (self.core, resource.status) = (core, .object(plan.status))
      guard let command = plan.command as? DeploymentCommand else { return }
      commandCount += 1
      switch command.step {
      case .create(let new):
        for resources in new {
          let process = Typed<V1.Process>(expecting: resources[1])
          var replica = Replica(Typed(expecting: resources[0]), cells: [:], processes: [process.metadata.name: process])
          (replica.uid, replica.createdAt) = ("\(replica.key.name) \(now)", now)
          replica.node = resources[0].metadata.homeNode
          #expect(!replicas.contains { $0.replica.key == replica.key })
          replicas.append((replica, resources[1].spec["command"]?.arrayValue?.first))
        }
      case .start: Issue.record("only replicas with an image are started again")
      case .prepare(let request): preparation = PreparationState(revision: request.revision)
      case .moveToTrash: Issue.record("nothing is deleted")
      case .grow: Issue.record("only replicas with volumes grow them")
      case .remove(let leaving), .stop(let leaving):
        for index in replicas.indices where leaving.contains(where: { $0.key == replicas[index].replica.key }) {
          replicas[index].replica.isDeleting = true
        }
      }
    }
  }

  @Test func aReplicaThatMovesHasItsTimeAgain() {
    var world = World()
    world.declare("first", replicas: 1, surge: 1)
    for _ in 0..<60 { world.step { _ in 0 } }
    world.declare("second", replicas: 1, surge: 1)
    for _ in 0..<50 { world.step { _ in 1 } }
    world.replicas[1].replica.node = "other"
    for _ in 0..<50 { world.step { _ in 1 } }
    #expect(world.resource.phase == "Progressing")
    for _ in 0..<20 { world.step { _ in 1 } }
    #expect(world.resource.status["reason"] == "RolledBack")
  }

  @Test(arguments: 0..<20) func aRolloutKeepsTheHostDirectoriesThatScalingDownHasLeft(restartStep: Int) {
    var world = World()
    let mount: JSON = ["source": "/srv", "target": "/srv", "mode": "readWrite"]
    let cell: JSON = ["mounts": .array([mount])]
    world.cell = cell
    func nodes() -> [String] { world.replicas.compactMap { $0.replica.node }.sorted() }
    world.declare("first", replicas: 3, surge: 0)
    for _ in 0..<60 { world.step { _ in 0 } }
    for (index, node) in ["a", "b", "c"].enumerated() { world.replicas[index].replica.node = node }
    world.replicas[0].replica.readySince = nil
    world.declare("first", replicas: 2, surge: 0)
    world.step { _ in 1 }
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(nodes() == ["b", "c"])
    world.declare("second", replicas: 2, surge: 0)
    for step in 0..<60 {
      if step == restartStep { world.core = nil }
      world.step { _ in 0 }
    }
    #expect(world.replicas.allSatisfy { $0.word == "second" })
    #expect(nodes() == ["b", "c"])
    world.declare("second", replicas: 3, surge: 0)
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(nodes() == ["a", "b", "c"])
  }

  @Test func aPodFromBeforeContainersKeepsItsBehaviourUntilItChanges() {
    var pod = Resource(kind: "Pod", metadata: Metadata(name: "web", owner: "ada", uid: "web"))
    func createsContainer(restarts: Bool = false) -> Bool {
      var core = DeploymentCore<PodTemplate>(resource: pod)
      if restarts { core.restart() }
      let observation = DeploymentObservation(workload: "web", key: pod.key, revision: 0, replicas: [])
      let plan = core.plan(
        WorkloadView(
          resource: pod, now: Timestamp(milliseconds: 0), observation: observation, children: [], values: [:]))
      pod.status = .object(plan.status)
      guard case .create(let replicas)? = (plan.command as? DeploymentCommand)?.step else {
        Issue.record("no replica is created")
        return false
      }
      return replicas[0].contains { $0.spec["container"] == true }
    }
    pod.spec = ["containers": [["name": "a", "image": "one"]]]
    var results = [createsContainer(), createsContainer(restarts: true)]
    let history = (pod.status["history"]?.arrayValue ?? []).map { $0.with(["containers": .none]) }
    pod.status = pod.status.with(["history": .array(history)])
    results += [createsContainer(), createsContainer(restarts: true)]
    pod.spec = ["containers": [["name": "a", "image": "two"]]]
    pod.metadata.generation += 1
    results.append(createsContainer())
    #expect(results == [true, true, false, false, true])
  }

  @Test func addedReplicasProgressUntilTheyAreOverdue() {
    var world = World()
    world.declare("first", replicas: 1, surge: 1)
    for _ in 0..<60 { world.step { _ in 0 } }
    world.declare("first", replicas: 2, surge: 1)
    for _ in 0..<50 {
      world.step { _ in 1 }
      #expect(world.resource.phase == "Progressing")
    }
    for _ in 0..<20 { world.step { _ in 1 } }
    #expect(world.resource.phase == "Degraded")
    world.declare("first", replicas: 3, surge: 1)
    for _ in 0..<3 { world.step { _ in 0 } }
    #expect(world.resource.phase == "Running")
    world.replicas[2].replica.readySince = nil
    world.step { _ in 1 }
    #expect(world.resource.phase == "Degraded")
  }

  @Test func aLateStatusDoesNotShortenMinReady() {
    var world = World()
    world.declare("first", replicas: 1, surge: 1)
    for _ in 0..<60 { world.step { _ in 0 } }
    world.declare("second", replicas: 1, surge: 1)
    for _ in 0..<10 { world.step { _ in 1 } }
    for _ in 0..<3 {
      world.replicas[1].replica.readySince = world.now + .seconds(-5)
      world.step { _ in 1 }
      #expect(!world.replicas[0].replica.isDeleting)
    }
    world.step { _ in 1 }
    #expect(world.replicas[0].replica.isDeleting)
  }

  @Test func noReplicaStopsBeforeThePreparationHasPassed() {
    var world = World()
    world.declare("first", replicas: 1, surge: 0)
    for _ in 0..<10 { world.step { _ in 0 } }
    world.preparationOutcome = .running
    world.declare("second", replicas: 1, surge: 0)
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(world.resource.status["reason"] == "Preparing")
    world.preparationOutcome = .failed("the registry is down")
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(world.resource.status["reason"] == "RolledBack")
    #expect(world.replicas.map(\.word) == ["first"] && world.readyCount == 1)
    world.preparationOutcome = .passed
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(world.replicas.map(\.word) == ["second"] && world.resource.phase == "Running")
  }

  @Test func aPreparationThatHangsIsGivenUp() {
    var world = World()
    world.declare("first", replicas: 1, surge: 0)
    for _ in 0..<10 { world.step { _ in 0 } }
    world.preparationOutcome = .running
    world.declare("second", replicas: 1, surge: 0)
    for _ in 0..<70 { world.step { _ in 0 } }
    world.preparationOutcome = .passed
    for _ in 0..<10 { world.step { _ in 0 } }
    #expect(world.resource.status["reason"] == "RolledBack")
    #expect(world.replicas.map(\.word) == ["first"] && world.readyCount == 1)
  }

  @Test(arguments: ["second", "bad"]) func theRolloutThatAFailedPreparationInterruptedGoesOn(word: String) {
    var world = World()
    world.declare("first", replicas: 1, surge: 0)
    for _ in 0..<10 { world.step { _ in 0 } }
    world.declare(word, replicas: 1, surge: 0)
    while world.replicas.first?.word != .string(word) { world.step { _ in 0 } }
    world.preparationOutcome = .failed("the registry is down")
    world.declare("third", replicas: 1, surge: 0)
    for _ in 0..<80 { world.step { _ in 0 } }
    #expect(world.replicas.map(\.word) == [word == "bad" ? "first" : "second"] && world.readyCount == 1)
  }

  @Test(arguments: SimulationTests.seeds)
  func enoughReplicasStayReadyAndTheLastGoodRevisionRemains(seed: UInt64) {
    var draws = 0
    func chance(_ bound: Int) -> Int {
      draws += 1
      return Int(Fingerprint.hash("\(draws) \(seed)".utf8) >> 33) % bound
    }
    let (count, surge) = (1 + chance(5), chance(3))
    var world = World()
    world.declare("first", replicas: count, surge: surge)
    for _ in 0..<60 { world.step(chance) }
    for step in 0..<700 {
      if step < 400, chance(25) == 0 {
        world.declare(["a", "b", "c", "bad"][chance(4)], replicas: count, surge: surge)
      }
      if step < 400, chance(30) == 0 { world.core = nil }
      world.step(chance)
      #expect(world.replicas.count <= count + surge, "seed \(seed)")
      #expect(world.readyCount >= (surge == 0 ? count - 1 : count), "seed \(seed)")
    }
    let declared = world.resource.spec["process"]?["command"]?.arrayValue?.first
    let words = Set(world.replicas.map { $0.word?.stringValue })
    #expect(world.replicas.count == count && words.count == 1 && !words.contains("bad"), "seed \(seed)")
    #expect(declared == "bad" || words == [declared?.stringValue], "seed \(seed)")
    #expect(world.resource.phase == (declared == "bad" ? "Degraded" : "Running"), "seed \(seed)")
    #expect(world.resource.status["history"]?.arrayValue?.count ?? 0 <= Revisions<DeploymentTemplate>.countMax)
    let commands = world.commandCount
    world.core = nil
    world.step(chance)
    #expect(world.commandCount == commands, "seed \(seed)")
  }
}
