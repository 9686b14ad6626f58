// Runs the consensus simulator. Settings come from the environment:
//   SEED the first seed (random), SEEDS how many (1), OPERATIONS per seed (2000), SECONDS_MAX, VERBOSE=1 every message.

import Glibc
import Simulator

func setting(_ name: String) -> UInt64? { getenv(name).flatMap { UInt64(String(cString: $0)) } }

let first = setting("SEED") ?? .random(in: 0..<1 << 40)
let operations = max(1, Int(setting("OPERATIONS") ?? 2000))
let begin = ContinuousClock.now
var (coverage, tally, trace) = (Coverage(), [String: Int](), UInt64(0))
nonisolated(unsafe) var current = first

func fail(_ violation: String) -> Never {
  print("seed \(current): \(violation.prefix(300))")
  print("Replay: make simulate SEED=\(current) SEEDS=1 OPERATIONS=\(operations) VERBOSE=1")
  exit(1)
}

// A failed assertion is a finding, too.
for trap in [SIGILL, SIGTRAP] {
  signal(trap) { _ in fail("S18: an assertion failed") }
}

for seed in first..<first + (setting("SEEDS") ?? 1) {
  if let limit = setting("SECONDS_MAX"), .now - begin > .seconds(limit) { break }
  current = seed
  let world = World(seed: seed, operations: operations)
  if setting("VERBOSE") == 1 { world.log = { print($0) } }
  if let violation = world.run() {
    print(world.report)
    fail(violation)
  }
  coverage.add(world.coverage)
  tally.merge(world.tally, uniquingKeysWith: +)
  tally.merge(
    ["seeds": 1, "events": world.events, "operations": world.answered, "simulated seconds": Int(world.time / 1000)],
    uniquingKeysWith: +)
  trace = trace &* 31 &+ world.trace
  if (seed - first) % 500 == 499 {
    print("\(seed - first + 1) seeds")
    fflush(nil)
  }
}
let seconds = (.now - begin) / Duration.seconds(1)
print(coverage.table)
print(
  "From seed \(first): " + tally.sorted { $0.key < $1.key }.map { "\($1) \($0)" }.joined(separator: ", ")
    + "; trace \(trace)")
print("No invariant broken in \(Int(seconds)) s; \(Int(Double(tally["events"] ?? 0) / seconds)) events/s")
