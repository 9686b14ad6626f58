// Replicas in processes of their own on one machine: TLS between all, durable logs, Ed25519 on every request and vote.
// The clients share the cores. Beside each figure stands the bound that follows from the machine's limits (Limits.swift).
//
// aether-bench-swarm [--output FILE] [--runs 3] [--milliseconds 2000]
// AETHER_SIMULATOR names the simulator, as scripts/testing/build-simulator makes it.

import BenchReport
import Consensus
import Foundation
import JSON

func argument(_ name: String) -> String? { CommandLine.arguments.drop { $0 != name }.dropFirst().first }

struct Benchmark {
  private typealias Row = (metric: String, unit: String, aim: String, ours: Samples, bound: Samples?)

  private let runs = argument("--runs").flatMap { Int($0) } ?? 3
  private let milliseconds = argument("--milliseconds").flatMap { Int($0) } ?? 2000
  private let folder: String
  private let contexts: Echo.Contexts
  private var rows: [Row] = []

  init(in folder: String) throws { (self.folder, contexts) = (folder, try Echo.Contexts()) }

  private mutating func note(_ metric: String, _ unit: String, _ value: Double, bound: Double? = nil, aim: String = "")
  {
    let index = rows.firstIndex { $0.metric == metric } ?? rows.count
    if index == rows.count { rows.append((metric, unit, aim, Samples(), bound.map { _ in Samples() })) }
    rows[index].ours.append(value)
    if let bound { rows[index].bound?.append(bound) }
  }

  mutating func run() async throws -> BenchReport {
    var report = BenchReport(name: "swarm", titles: ("OURS", "BOUND", "RATIO"))
    let single = [1, 64, 1024].flatMap { [Load(clients: $0), Load(clients: $0, bytes: 1024)] }
    try await throughput(single.prefix(4) + [Load(clients: 64, operations: 256)])
    try await throughput(Array(single.suffix(2)))
    for members in [7, 10] {
      try await throughput([1, 256].map { Load(members: members, clients: 64, operations: $0) })
    }
    for _ in 0..<runs { try failure() }
    if let simulator = ProcessInfo.processInfo.environment["AETHER_SIMULATOR"] {
      for _ in 0..<runs { try simulate(simulator) }
    }
    for row in rows {
      report.add(
        row.metric, unit: row.unit, ours: row.ours, peer: row.bound, peerName: row.bound.map { _ in "bound" },
        aim: row.aim)
    }
    return report
  }

  private mutating func limits() async throws -> Limits {
    let limits = try await Limits(in: folder, contexts)
    note("machine: Ed25519 sign", "µs CPU", limits.sign * 1e6)
    note("machine: Ed25519 verify", "µs CPU", limits.verify * 1e6)
    note("machine: SHA-256", "MB/s", 1e-6 / limits.hash)
    note("machine: fdatasync", "µs", limits.sync.wall * 1e6)
    note("machine: fdatasync, CPU", "µs CPU", limits.sync.processor * 1e6)
    note("machine: TLS echo", "µs CPU", limits.echo * 1e6)
    return limits
  }

  /// One swarm takes all these loads.
  private mutating func throughput(_ loads: [Load]) async throws {
    let swarm = try Swarm(members: loads[0].members, clients: loads.map(\.clients).max() ?? 0, in: folder)
    for load in loads {
      let firstView = try swarm.view()
      _ = try swarm.run(load, milliseconds: 100)
      for _ in 0..<runs {
        let (limits, before) = (try await limits(), try swarm.statuses())
        let (result, after) = (try swarm.run(load, milliseconds: milliseconds), try swarm.statuses())
        func growth(_ name: String) -> [Double] { zip(after, before).map { $0[number: name] - $1[number: name] } }
        let requests = result[number: "requests"]
        let operations = requests * Double(load.operations)
        let processor = growth("processorNanoseconds").reduce(result[number: "processorNanoseconds"], +)
        note(
          load.name, "operations/s", operations / result[number: "nanoseconds"] * 1e9,
          bound: limits.operationsPerSecond(load),
          aim: "≥ 0.5 of the bound" + (load.members == 4 && load.operations > 1 ? ", ≥ 100000" : ""))
        note(
          load.name + ": CPU of all", "µs/request", processor / requests / 1e3,
          bound: limits.processorSeconds(load) * 1e6)
        note(
          load.name + ": p50", "ms", result[number: "p50"] / 1e6,
          bound: load.clients == 1 ? 1e3 / limits.operationsPerSecond(load) : nil, aim: load.clients == 1 ? "≤ 2" : "")
        note(load.name + ": p99", "ms", result[number: "p99"] / 1e6)
        guard load.clients > 1 else { continue }
        note(load.name + ": per proposal", "requests", requests / (growth("executed").max() ?? 0))
      }
      // The median of the runs would hide a rare one.
      note(load.name + ": view changes", "in all", try swarm.view() - firstView, aim: "0")
    }
  }

  /// Kills the primary just after it has served, and starts it again when the others have gone on without it.
  private mutating func failure() throws {
    let (swarm, load) = (try Swarm(members: 4, clients: 4, in: folder), Load(clients: 4))
    _ = try swarm.run(load, milliseconds: 500)
    let primary = Int(try swarm.statuses()[0][number: "primary"])
    let (gap, other) = (Stopwatch(), swarm.members[(primary + 1) % 4])
    swarm.members[primary].kill()
    _ = try swarm.run(load, milliseconds: 0)
    let timeout = Parameters().requestTimeout
    note("kill -9 of the primary until all clients are served", "ms", gap.seconds * 1e3, aim: "≤ \(timeout * 3 / 2)")

    let left = try other.ask("status")[number: "executed"]
    _ = try swarm.run(load, milliseconds: milliseconds)
    let (height, restart) = (try other.ask("status")[number: "executed"], Stopwatch())
    try swarm.restart(primary)
    while case let status = try swarm.members[primary].ask("status"),
      status[number: "executed"] < height || status["mode"] != "normal"
    {
      guard restart.seconds < 60 else { throw Command.Failure(description: "it does not catch up: \(status)") }
      usleep(2000)
    }
    note("restart until it has caught up and votes", "ms", restart.seconds * 1e3)
    note("restart: it had missed", "slots", height - left)
  }

  private mutating func simulate(_ program: String) throws {
    let words = try Command(["env", "SEEDS=100000", "SECONDS_MAX=2", program]).run().split(
      whereSeparator: \.isWhitespace)
    guard let rate = words.lastIndex(of: "events/s").flatMap({ Double(words[$0 - 1]) }) else {
      throw Command.Failure(description: "\(program) does not say how fast it is")
    }
    note("simulator", "events/s", rate)
  }
}

// Each of 1024 clients has a link to each member.
var descriptors = rlimit()
getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &descriptors)
descriptors.rlim_cur = min(descriptors.rlim_max, 16_384)
setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &descriptors)

// Not /tmp, which may be in memory.
let folder = "/var/tmp/aether-bench-swarm-\(getpid())"
let report: BenchReport
do {
  try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
  defer { try? FileManager.default.removeItem(atPath: folder) }
  var benchmark = try Benchmark(in: folder)
  report = try await benchmark.run()
} catch {
  print("swarm: \(error)")
  exit(1)
}
exit(report.finish(writingTo: argument("--output")) ? 0 : 1)
