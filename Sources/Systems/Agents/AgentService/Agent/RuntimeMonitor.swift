import Async
import JSON
import Model
import Node

/// Watches a running runtime: sends it heartbeats, and records what it reports and how long it has been up.
final class RuntimeMonitor {
  private static let probeTimeoutMax = Duration.seconds(30)

  /// When the runtime last booted or woke, or `nil` if it is not up.
  private(set) var upSince: Timestamp?
  private(set) var lastReportAt: Timestamp?
  /// The number of detailed reports so far, by which a probe notices that its answer is out of date.
  private var reportCount = 0
  private var heartbeats: Task<Void, Never>?

  private let context: AgentContext
  private let declaration: Declaration
  private let recordFile: RecordFile
  private let tracker: StateTracker
  private let network: SandboxNetwork

  init(
    _ context: AgentContext, _ declaration: Declaration, _ recordFile: RecordFile, _ tracker: StateTracker,
    _ network: SandboxNetwork
  ) {
    self.context = context
    self.declaration = declaration
    self.recordFile = recordFile
    self.tracker = tracker
    self.network = network
  }

  /// Counts a start of the runtime, and runs the loop of heartbeats until ``stopHeartbeats()``.
  func startHeartbeats(_ loop: @escaping @Sendable () async -> Void) {
    upSince = .now()
    tracker.apply(.heartbeatsBegan)
    recordFile.updateInMemory { $0.starts += 1 }
    heartbeats = Task { await loop() }
  }

  func stopHeartbeats() { heartbeats.take()?.cancel() }

  /// Adds the time since the runtime came up to the agent's usage.
  func endUptime() {
    guard let since = upSince.take(), !tracker.isLeaving else { return }
    recordFile.updateInMemory { $0.awakeMilliseconds += max(0, Timestamp.now().milliseconds - since.milliseconds) }
    do { try recordFile.save() } catch { context.warn("cannot write the usage", error) }
  }

  /// Probes the runtime, and counts a failure as a missed heartbeat.
  ///
  /// - Returns: `false` if this heartbeat is skipped, because the runtime cannot be expected to answer.
  func sendHeartbeat(isolation: isolated (any Actor)? = #isolation) async -> Bool {
    // A step such as a copy may pause the sandbox.
    guard tracker.observed.step == nil else { return false }
    do { try await probe() } catch {
      // The backup of a volume freezes the sandbox for as long as its client reads.
      let hasVolumes = !declaration.spec.dependencies.volumes.isEmpty
      if hasVolumes, await context.fleet.node.isFrozen(cell: network.link.sandbox) { return false }
      // An API server that is down says nothing about the agent, which its kubelet probes meanwhile.
      guard !Task.isCancelled, tracker.observed.step != .copy, !network.isPodUnreachable else { return false }
      context.journal.add("missed a heartbeat: \(error.reason)", level: "warn")
      tracker.apply(.heartbeatMissed)
    }
    tracker.publish()
    return true
  }

  /// Asks a ready runtime for a report, and records it.
  func probe(isolation: isolated (any Actor)? = #isolation) async throws {
    guard tracker.observed.presence == .ready else { return }
    let link = network.link
    let servesItself = declaration.spec.servesItself
    let earlierReportCount = reportCount
    let answer = try await within(min(context.fleet.settings.heartbeat, Self.probeTimeoutMax)) {
      if servesItself, try await link.call(.get, "/health", port: RuntimeLink.foreignPort)["status"] == "unhealthy" {
        throw APIError(.unavailable, "the program says that it is unhealthy")
      }
      return try await link.call(.get, "/health?logs")
    }
    tracker.apply(.heartbeatAnswered)
    var report = RuntimeReport(answer)
    // If the runtime has sent a later report meanwhile, only the log lines of this one are new.
    if reportCount != earlierReportCount { report.activity = .unknown }
    record(report)
  }

  /// Writes a report's log lines into the agent's log, and updates the observed activity and the counters from it.
  func record(_ report: RuntimeReport) {
    lastReportAt = .now()
    for line in report.logs { context.journal.add(line.message, from: .runtime, level: line.level) }
    switch report.activity {
    case .unknown: break
    case .busy: tracker.apply(.activityReported)
    case .detailed(let details):
      reportCount += 1
      tracker.apply(.workReported(details.work))
      recordFile.updateInMemory { record in
        for name in RuntimeReport.counterNames { record.usage[name] = details.counters[name] }
        record.recordSeq = details.recordSeq
        record.recordHash = details.recordHash
      }
    }
    tracker.publish()
  }

  /// Counts a message from a client as a turn until the runtime reports.
  func assumeTurn() {
    guard !declaration.spec.servesItself, !tracker.observed.isInTurn else { return }
    tracker.apply(.turnAssumed)
    tracker.publish()
  }
}
