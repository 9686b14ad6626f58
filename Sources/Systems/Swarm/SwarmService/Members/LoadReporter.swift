import Glibc
import Governance
import JSON
import Model
import Telemetry

/// Tells the swarm how much memory and CPU is free on this node, so that it can place tasks and agents.
actor LoadReporter {
  private let client: ConsensusClient
  private let jobs: Jobs
  /// When each member has last reported.
  private var lastReports: [String: ContinuousClock.Instant] = [:]

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(client: ConsensusClient, jobs: Jobs) {
    self.client = client
    self.jobs = jobs
  }

  /// Starts a report if the swarm needs one, and the member's last one is old enough.
  func startReportIfDue(through member: MemberView) {
    let isDue = lastReports[member.name].map { .now - $0 >= .milliseconds(NodeLoad.interval) } ?? true
    jobs.start(.loadReport(member: member.name), if: member.state.needsLoads && isDue && member.canDecide) {
      try await self.report(through: member)
    }
  }

  /// Measures the free memory and CPU of this node, and submits them to the swarm as the member's load.
  func report(through member: MemberView) async throws {
    guard let usage = HostUsage.current() else { throw APIError(.unavailable, "/proc cannot be read") }
    let idleCores = Double(sysconf(Int32(_SC_NPROCESSORS_ONLN))) - usage.load[0]
    let idleMillicores = Int(max(0, idleCores) * 1000)
    let free: JSON = ["memory": .integer(usage.memoryAvailableBytes), "cpu": .count(idleMillicores)]
    try await client.submit(.load, free, through: member)
    lastReports[member.name] = .now
  }
}
