import Foundation
import JSON
import Model
import PythonPeer
import Testing

@testable import RolloutService

/// `AETHER_SEED` sets the first seed, `AETHER_SEEDS` sets the number of seeds instead of 3.
@Suite struct SimulationTests {
  static let seeds = SeededNumbers.seeds(count: 3)
  private static let staged: JSON = ["stages": ["1%", "10%", "100%"]]

  /// One device in a hundred lies or is silent.
  private func fleet(of count: Int, seed: UInt64) -> (Simulation, honest: Set<String>) {
    let fleet = Simulation(devices: count, seed: seed)
    let liars = fleet.names.shuffled(using: &fleet.random).prefix(count / 100)
    for (index, name) in liars.enumerated() {
      fleet.devices[name]?.character = Simulation.Character.allCases[1 + index % 4]
    }
    return (fleet, Set(fleet.names).subtracting(liars))
  }

  @Test(arguments: seeds.prefix(1)) func liarsDoNotStopAGoodReleaseOnTenThousandDevices(_ seed: UInt64) throws {
    let (fleet, honest) = fleet(of: 10_000, seed: seed)
    try fleet.start(Simulation.release("good"), Self.staged.with(["maxFailures": "10%", "concurrency": 500]))
    fleet.run(for: .seconds(86_400))
    #expect(fleet["good"].head.phase == .completed)
    #expect(honest.isSubset(of: fleet.running("good")))
    #expect(fleet["good"].tally.failed == 75)
    #expect(fleet.violations == [])
    // The work for each device does not depend on the size of the fleet, nor does the size of the status.
    #expect(fleet.looks < 25 * 10_000)
    let rollout = Resource(kind: "Rollout", metadata: Metadata(name: "r", owner: "ada"))
    #expect(fleet["good"].status(of: rollout, at: fleet.now).bytes().count < 1024)
  }

  @Test(arguments: ["broken", "sickens", "silent", "resets", "unsigned"], seeds.prefix(1))
  func aBadReleaseStopsInTheFirstStageAndIsWithdrawn(_ name: String, _ seed: UInt64) throws {
    let count = name == "sickens" ? 10_000 : 1000
    let (fleet, honest) = fleet(of: count, seed: seed)
    try fleet.start(Simulation.release(name), Self.staged)
    fleet.run(for: .seconds(86_400))
    #expect(fleet[name].head.phase == .withdrawn)
    #expect(fleet[name].head.stage == 0)
    // Tolerated failures are replaced.
    #expect(fleet.devices.values.count { $0.everRan.contains(name) } <= count / 100 + fleet[name].tolerance)
    #expect(name == "silent" || honest.isDisjoint(with: fleet.running(name)))
    #expect(fleet.violations == [])
  }

  /// The daemon is killed, orders and answers are lost, and devices come and go.
  @Test(arguments: seeds) func rolloutsInAStormEndWithEveryDeviceOnTheGoodRelease(_ seed: UInt64) throws {
    let fleet = Simulation(devices: 70, seed: seed)
    (fleet.crashRate, fleet.interruptionRate) = (0.02, 0.1)
    for name in fleet.names {
      fleet.devices[name]?.keepsPrevious = .random(using: &fleet.random)
      fleet.after(0...1500) {
        fleet.change(name) { $0.isDead = true }
        fleet.after(1...600) { fleet.change(name) { $0.isDead = false } }
      }
    }
    let spec: JSON = ["stages": [5, "50%", "100%"], "concurrency": 8, "deadline": "2h", "maxFailures": 2]
    func run(until isDone: () -> Bool) { for _ in 0..<2000 where !isDone() { fleet.run(for: .seconds(20)) } }
    try fleet.start(Simulation.release("good-1"), spec)
    run { fleet["good-1"].head.stage >= Int(seed % 3) }
    fleet.declare("good-1") { $0.isAborted = true }
    run { fleet["good-1"].head.phase == .withdrawn }
    try fleet.start(Simulation.release("sickens"), spec)
    run { fleet["sickens"].isFinished }
    #expect(fleet["sickens"].head.phase == .withdrawn)
    try fleet.start(Simulation.release("good-2"), spec)
    fleet.run(for: .seconds(86_400))
    #expect(fleet["good-2"].head.phase == .completed)
    #expect(fleet.running("good-2") == fleet.names)
    #expect(Set(fleet["good-2"].members.map(\.fromImage)) == ["old"])
    #expect(fleet.violations == [])
  }
}

@Suite struct RolloutCoreTests {
  private let fleet = Simulation(devices: 10, seed: 1)
  private let good = Simulation.release("good")

  @Test(
    arguments: [
      (["1%", "10%", "100%"], 10_000, [100, 1000, 10_000]), (["1%", "10%", "100%"], 3, [1, 2, 3]),
      (["1%", "10%", "100%"], 1, [1]), ([5, "0.5%", 500], 200, [5, 6, 200]), (["50%"], 5, [3]), (["100%"], 0, [0]),
    ] as [(JSON, Int, [Int])])
  func stagesHaveAtLeastOneDevice(_ stages: JSON, _ total: Int, _ targets: [Int]) throws {
    #expect(try RolloutSpec(["firmware": "a", "stages": stages]).targets(of: total) == targets)
  }

  @Test(
    arguments: [["0%"], ["101%"], ["10%", "1%"], [3, 3], ["100%", 5], ["-1"], ["1e2%"], ["nan%"], ["%"], [""]] as [JSON]
  )
  func badStagesAreRefused(_ stages: JSON) {
    let error = #expect(throws: APIError.self) { try RolloutSpec(["firmware": "a", "stages": stages]) }
    #expect(error?.field?.hasPrefix("spec.stages[") == true)
  }

  @Test func aStageWaitsForDevicesButTheEndDoesNot() throws {
    for name in fleet.names.dropFirst() { fleet.devices[name]?.isAway = true }
    try fleet.start(good, ["stages": [2, "100%"]])
    fleet.run(for: .seconds(7200))
    #expect(fleet["good"].head.stage == 0 && fleet["good"].away == 9)
    fleet.change("d1") { $0.isAway = false }
    fleet.run(for: .seconds(300))
    #expect(fleet["good"].head.phase == .completed)
    fleet.change("d2") { $0.isAway = false }
    fleet.run(for: .seconds(300))
    #expect(fleet.running("good") == ["d0", "d1", "d2"])
  }

  @Test func itWaitsForMaintenanceWindowsAndWhilePaused() throws {
    fleet.devices["d3"]?.view.opensAt = fleet.now + .seconds(3600)
    try fleet.start(good, ["concurrency": 2])
    fleet.declare("good") { $0.isPaused = true }
    fleet.run(for: .seconds(1000))
    #expect(fleet.running("good").count == 2)
    fleet.declare("good") { $0.isPaused = false }
    fleet.run(for: .seconds(2500))
    #expect(fleet.running("old") == ["d3"] && fleet["good"].head.phase == .running)
    fleet.run(for: .seconds(300))
    #expect(fleet.running("old") == [] && fleet["good"].head.phase == .completed)
  }

  @Test func someDevicesAreLeftAlone() throws {
    fleet.devices["d0"]?.view.image = "good"
    fleet.devices["d1"]?.view.approval = "swarm/s"
    fleet.devices["d2"]?.view.obstacle = "it accepts no updates"
    try fleet.start(good, ["stages": [1, 5]])
    fleet.run(for: .seconds(1000))
    let tally = fleet["good"].tally
    #expect((tally[.current], tally[.updated], tally[.skipped]) == (1, 5, 4))
    fleet.declare("good") { $0.isAborted = true }
    fleet.run(for: .seconds(1000))
    #expect(fleet.running("good") == ["d0"])
    #expect(["d0", "d1", "d2"].allSatisfy { fleet.devices[$0]?.everRan == [] })
  }

  @Test func devicesAreBroughtBackWhenTheyReturn() throws {
    try fleet.start(good)
    fleet.run(for: .seconds(1000))
    fleet.change("d4") { $0.isAway = true }
    fleet.declare("good") { $0.isAborted = true }
    fleet.run(for: .seconds(86_400))
    #expect(fleet["good"].head.phase == .withdrawn && fleet.running("good") == ["d4"])
    fleet.change("d4") { $0.isAway = false }
    fleet.run(for: .seconds(60))
    #expect(fleet.running("good") == [] && fleet["good"].tally[.reverted] == 10)
  }

  @Test(arguments: [(true, "its security counter is 2, and that of old is 0"), (false, "not trusted")])
  func theSecurityCounterForbidsTheWayBack(_ hasOld: Bool, _ cause: String) throws {
    if !hasOld { fleet.releases = [:] }
    try fleet.start(Simulation.release("sickens", counter: 2), ["stages": [1, "100%"]])
    fleet.run(for: .seconds(1000))
    let stranded = fleet["sickens"].members.filter { $0.state == .stranded }
    #expect(stranded.map(\.message) == ["it is unhealthy: hot; it cannot be rolled back: \(cause)"])
    #expect(fleet["sickens"].head.phase == .withdrawn)
  }

  @Test func anEarlierRolloutKeepsItsHandsOffWhatALaterOneHas() throws {
    fleet.devices["d5"]?.isAway = true
    try fleet.start(good)
    #expect(fleet.queue.blocker(of: ["d5"])?.id == "good")
    fleet.run(for: .seconds(1000))
    #expect(fleet.queue.blocker(of: ["d5"]) == nil)
    try fleet.start(Simulation.release("good-2"))
    fleet.change("d5") { $0.isAway = false }
    fleet.run(for: .seconds(1000))
    fleet.declare("good") { $0.isAborted = true }
    fleet.run(for: .seconds(1000))
    #expect(fleet.running("good-2") == fleet.names && fleet.devices["d5"]?.everRan == ["good-2"])
    #expect(fleet.violations == [])
  }
}
