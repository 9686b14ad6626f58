import Control
import JSON
import Model
import NodeAPI

/// The recent samples of a sandbox's CPU, memory and disk use, for E2B's API.
final class E2BMetrics {
  private struct Sample {
    let time: Timestamp
    let cpuNanoseconds: UInt64
    /// The sample as E2B's API shows it.
    let json: JSON
  }

  /// The bytes that a sandbox uses.
  private struct Usage {
    var memory: Int64
    var cache: Int64 = 0
    var disk: Int64
  }

  private static let samplesMax = 120
  /// The least time between samples, so that a client that asks all the time does not push out the older ones.
  private static let intervalMillisecondsMin = 1000.0
  private static let guestTimeout = Duration.seconds(10)

  /// The size of a cell's files when they were last counted.
  var cellDiskBytes: Int64 = 0
  private var samples: [Sample] = []

  private let context: AgentContext
  private let declaration: Declaration
  private let recordFile: RecordFile
  private let network: SandboxNetwork
  private let monitor: RuntimeMonitor

  init(
    _ context: AgentContext, _ declaration: Declaration, _ recordFile: RecordFile, _ network: SandboxNetwork,
    _ monitor: RuntimeMonitor
  ) {
    self.context = context
    self.declaration = declaration
    self.recordFile = recordFile
    self.network = network
    self.monitor = monitor
  }

  /// The samples as E2B's API shows them, oldest first.
  var history: [JSON] { samples.map(\.json) }

  /// Adds a sample if the sandbox is up.
  func sample(isolation: isolated (any Actor)? = #isolation) async throws {
    guard let upSince = monitor.upSince, let cell = await context.fleet.usage(of: context.uid, in: nil) else { return }
    var usage = Usage(memory: Int64(clamping: cell.memoryBytes), disk: cellDiskBytes)
    if recordFile.record.isMachine {
      // Only the guest of a machine knows how much of its memory and disk is used.
      let link = network.link
      let guest = try await within(Self.guestTimeout) { try await link.call(.get, "/envd/metrics") }
      usage = Usage(memory: guest["mem_used"].whole, cache: guest["mem_cache"].whole, disk: guest["disk_used"].whole)
    }
    let now = Timestamp.now()
    let previous = samples.last.flatMap { $0.time >= upSince ? $0 : nil }
    let elapsedMilliseconds = Double(now.milliseconds - (previous?.time ?? upSince).milliseconds)
    guard previous == nil || elapsedMilliseconds >= Self.intervalMillisecondsMin else { return }
    let cpuNanoseconds = Double(cell.cpuNanoseconds) - Double(previous?.cpuNanoseconds ?? 0)
    // One millicore is 1,000 ns of CPU time in a millisecond, so one percent of it is 10 ns.
    let cpuPercent = cpuNanoseconds / 10 / max(1, elapsedMilliseconds) / Double(declaration.spec.size.millicores)
    let json = json(at: now, cpuPercent: cpuPercent, usage)
    samples = samples.suffix(Self.samplesMax - 1)
    samples.append(Sample(time: now, cpuNanoseconds: cell.cpuNanoseconds, json: json))
  }

  private func json(at time: Timestamp, cpuPercent: Double, _ usage: Usage) -> JSON {
    let spec = declaration.spec
    return [
      "timestamp": .string(time.description), "timestampUnix": .integer(time.milliseconds / 1000),
      "cpuCount": .integer((spec.size.millicores + 999) / 1000),
      "cpuUsedPct": .number((min(100, max(0, cpuPercent)) * 100).rounded() / 100),
      "memUsed": .integer(usage.memory), "memCache": .integer(usage.cache),
      "memTotal": .integer(spec.size.memoryBytes), "diskUsed": .integer(usage.disk),
      "diskTotal": .integer(spec.diskBytes),
    ]
  }
}
