import Foundation
import PythonPeer
import Simulator
import Testing

@Suite struct SimulatorTests {
  @Test func invariantsHold() {
    var numbers = SeededNumbers.forTest("invariantsHold")
    let end = ContinuousClock.now + .seconds(12)
    repeat {
      let seed = numbers.next() >> 24
      let violation = World(seed: seed, operations: 500).run()
      #expect(violation == nil, "make simulate SEED=\(seed) SEEDS=1 OPERATIONS=500 VERBOSE=1")
    } while .now < end
  }

  @Test func primariesThatTakeTurnsCannotIgnoreAClient() {
    let seeds = (1...1000).filter { World(seed: $0, operations: 500).hasCensors }.prefix(6)
    #expect(seeds.count == 6)
    for seed in seeds {
      let violation = World(seed: seed, operations: 500).run()
      #expect(violation == nil, "make simulate SEED=\(seed) SEEDS=1 OPERATIONS=500 VERBOSE=1")
    }
  }

  /// Each process orders sets and dictionaries in its own way.
  @Test func anotherProcessGivesTheSameTrace() throws {
    let (process, output) = (Process(), Pipe())
    process.executableURL = URL(fileURLWithPath: try BuiltProgram.path("aether-simulate"))
    (process.environment, process.standardOutput) = (["SEED": "4", "OPERATIONS": "500"], output)
    try process.run()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    let world = World(seed: 4, operations: 500)
    #expect(world.run() == nil)
    #expect(text.contains("trace \(world.trace)\n"))
  }
}
