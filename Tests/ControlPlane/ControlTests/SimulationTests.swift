@testable import AppService
@testable import CellService
import Foundation
import JSON
import Model
import PythonPeer
import Testing

@testable import Control

/// After any sequence of faults, the system converges: the node has exactly the declared resources, and nothing changes
/// any more.
///
/// `AETHER_SEED` sets the first seed, `AETHER_SEEDS` sets the number of seeds instead of 8.
@Suite struct SimulationTests {
  static let seeds = SeededNumbers.seeds(count: 8)

  @Test(arguments: [Simulation.Weather.storm, .fog], seeds)
  func convergesAfter(_ weather: Simulation.Weather, _ seed: UInt64) async throws {
    var simulation = Simulation(seed: seed, weather)
    for _ in 0..<50 {
      simulation.run(steps: 100)
      // Tests that wait for real processes run concurrently.
      await Task.yield()
    }
    simulation.calm(for: .seconds(300))
    print(
      "\(weather) seed \(seed): \(simulation.userCount) changes, \(simulation.faultCount) faults, "
        + "\(simulation.commandCount) commands, \(simulation.statusWriteCount) status writes")
    #expect(simulation.violations.prefix(5) == [], "seed \(seed)")
    try checkDeclared(simulation, seed)
    checkOrphans(simulation, seed)
    let (commands, writes) = (simulation.commandCount, simulation.statusWriteCount)
    #expect(commands < 6 * (simulation.userCount + simulation.faultCount), "a storm of commands, seed \(seed)")
    simulation.calm(for: .seconds(3600))
    #expect(simulation.commandCount == commands, "commands without cause, seed \(seed)")
    #expect(simulation.statusWriteCount == writes, "writes without cause, seed \(seed)")
  }

  private func checkDeclared(_ simulation: Simulation, _ seed: UInt64) throws {
    let cells = Dictionary(
      uniqueKeysWithValues: simulation.store.sorted.filter { $0.kind == "Cell" }.map { ($0.metadata.name, $0) })
    for resource in simulation.store.sorted {
      let name: Comment = "\(resource.key) \(resource.status.text()), seed \(seed)"
      #expect(!resource.isDeleting, name)
      #expect(resource.observedGeneration == resource.metadata.generation, name)
      let observation = simulation.node[resource.metadata.uid]
      if resource.kind == "App" {
        guard let app = observation as? AppObservation else {
          Issue.record("not on the node: \(name)")
          continue
        }
        #expect(app.fingerprint == (try AppSpec(resource.spec)).fingerprint, name)
        #expect(resource.phase == app.phase, name)
        #expect((resource.status["reason"] == "RolledBack") == (app.rollback != nil), name)
      } else if resource.kind == "Cell" {
        let spec = try CellSpec(resource.spec)
        guard let cell = observation as? CellObservation else {
          Issue.record("not on the node: \(name)")
          continue
        }
        #expect(cell.fingerprint == spec.fingerprint, name)
        #expect(cell.liveFingerprint == spec.liveFingerprint, name)
        #expect(cell.isPaused == spec.isPaused, name)
        #expect(resource.phase == (spec.isPaused ? "Paused" : "Running"), name)
      } else {
        let parent = ResourceName.parent(resource.metadata.name).flatMap { cells[$0] }
        try checkProcess(resource, observation, in: parent, name)
      }
    }
  }

  private func checkProcess(
    _ resource: Resource, _ observation: (any WorkloadObservation)?, in cell: Resource?, _ name: Comment
  ) throws {
    let spec = try ProcessSpec(resource.spec)
    var running: ProcessObservation?
    if let process = observation as? ProcessObservation, process.isRunning { running = process }
    if let running {
      #expect(running.fingerprint == spec.fingerprint, name)
      #expect(running.cell == cell?.metadata.uid, name)
      #expect(resource.phase == "Running", name)
      #expect(resource.status["pid"]?.integerValue == running.run.pid, name)
    } else if let cell, cell.phase == "Running", spec.restart.policy == .always {
      Issue.record("does not run: \(name)")
    } else if cell == nil || cell?.phase == "Paused" {
      #expect(["Pending", "Completed", "Failed"].contains(resource.phase), name)
    } else {
      #expect(["Completed", "Failed"].contains(resource.phase), name)
    }
  }

  private func checkOrphans(_ simulation: Simulation, _ seed: UInt64) {
    let declared = Set(simulation.store.sorted.map(\.metadata.uid))
    let kept = simulation.purged.filter { uid in
      (simulation.node[uid] as? AppObservation).map { $0.isSetAside && $0.state == .stopped } ?? false
    }
    #expect(Set(simulation.node.keys).subtracting(declared) == kept, "orphans, seed \(seed)")
    #expect(simulation.core.entries.count == declared.count + kept.count, "seed \(seed)")
    #expect(simulation.core.busyCount == 0, "seed \(seed)")
  }
}
