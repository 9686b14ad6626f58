import Async
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import Model
import Node
import NodeAPI
import Store

/// Serves `previous=true`, which asks for the output of the last run that has ended. That is either a span of the
/// process's current log or a ``KeptLog``.
extension CellRoutes {
  /// How long to wait for rolled-back replicas to be removed and their logs to be kept.
  private static let removalTimeout = Duration.seconds(2)

  // MARK: One process

  /// Returns a response with the previous log of a process, which may no longer exist.
  func previousLog(of key: ResourceKey, _ log: LogRequest, _ request: HTTPRequest, _ context: HTTPContext)
    async throws -> HTTPResponse
  {
    guard let named = try await gateway.store.find(V1.Process.self, key) else {
      for workload in try await gateway.possibleMakers(of: key) {
        if let kept = try await keptLog(of: key.name, LogHolder(workload), since: nil, log) { return kept }
      }
      throw StoreError.notFound(key).apiError
    }
    let workload = try await gateway.store.find(gateway.store.workload(of: key)).flatMap(ReplicatedWorkload.init)
    if workload?.hasRolledBack(key.name) == true {
      let request = request.forCurrentLog
      return try await currentLog(of: named.untyped, LogRequest(request), request, context)
    }
    let process = try await named.job == nil ? named : run(before: named, context)
    let exit = process.status.lastExit
    if let holder = try await driver.supplies.logs?.holder(of: process.untyped),
      let kept = try await keptLog(of: process.metadata.name, holder, since: exit?.startedAt, log)
    {
      return kept
    }
    if let response = try await relayLog(of: named.untyped, request, context) { return response }
    guard let exit, let start = exit.startedAt else {
      let reason = exit == nil ? "no run of it has ended" : "its last run failed to start"
      throw APIError(.failedPrecondition, "process \(process.metadata.name) has no previous log: \(reason)")
    }
    let query = LogQuery(since: max(start.wall, log.query.since))
    // Statuses have whole milliseconds.
    let lines = try await SelectedLog.open(log.query, before: (exit.finishedAt + .milliseconds(1)).wall) { _ in
      try await readLog(of: process.untyped, query)
    }
    return log.response(lines) {}
  }

  /// Returns a response with the latest kept log of a process, if there is one.
  ///
  /// - Parameter start: The start of the last run that has ended. A log that was kept before that is outdated.
  private func keptLog(of process: String, _ holder: LogHolder, since start: Timestamp?, _ log: LogRequest)
    async throws -> HTTPResponse?
  {
    guard let calls = driver.supplies.logs?.calls else { return nil }
    let all = try await calls.find(holder, gateway).logs.filter { $0.log.process == process }
    guard let latest = all.max(by: { $0.log.keptAt < $1.log.keptAt }), latest.log.keptAt >= start ?? latest.log.keptAt
    else { return nil }
    let entries = try await calls.lines(of: process, holder, on: latest.node, gateway)
    return log.response(try await SelectedLog.open(log.query) { _ in KeptLines(entries) }) {}
  }

  /// Returns the previous run of a job. Each run is a process of its own.
  private func run(before run: Typed<V1.Process>, _ context: HTTPContext) async throws -> Typed<V1.Process> {
    let cell = ResourceKey(owner: run.key.owner, kind: V1.Cell.kind, name: ResourceName.parent(run.key.name) ?? "")
    func number(_ run: Typed<V1.Process>) -> Int { run.key.name.split(separator: "-").last.flatMap { Int($0) } ?? 0 }
    let earlier = try await gateway.store.all(V1.Process.self, inside: cell).filter {
      $0.job == run.job && number($0) < number(run)
    }
    guard let previous = earlier.max(by: { number($0) < number($1) }) else {
      throw APIError(
        .failedPrecondition, "run \(run.key.name) has no previous log: no earlier run of its job is retained")
    }
    try gateway.authorize(.logs, kind: V1.Process.kind, name: previous.key.name, by: context.caller())
    return previous
  }

  // MARK: Several processes

  /// Returns a copy of a cell's, deployment's or pod's verbs whose parts take ``PreviousLog/isWanted`` into account.
  func withPreviousLogs(_ workload: Workload) -> Workload {
    var extended = workload
    extended.parts = { resource, verb, container in
      let parts = try await workload.parts(resource, verb, container)
      guard PreviousLog.isWanted, case .all(let resources)? = parts else { return parts }
      let processes = resources.compactMap(Typed<V1.Process>.init(_:))
      guard let replicated = ReplicatedWorkload(resource) else {
        return .all(processes.filter { $0.job == nil }.map(\.untyped))
      }
      return .all(try await previousProcesses(of: replicated, present: processes, container))
    }
    return extended
  }

  /// Returns the processes that have a previous log, from the revision in which a run ended last. They may no longer
  /// exist.
  private func previousProcesses(of workload: ReplicatedWorkload, present: [Typed<V1.Process>], _ container: String?)
    async throws
    -> [Resource]
  {
    let leaving = present.filter { workload.hasRolledBack($0.metadata.name) }
    try await withTimeout(Self.removalTimeout) {
      for process in leaving { try await gateway.store.wait(for: process.untyped) }
    }
    let found = try await driver.supplies.logs?.calls.find(LogHolder(workload.untyped), gateway)
    var ends = (found?.logs ?? []).map { (name: $0.log.process, at: $0.log.keptAt) }
    if let container { ends.removeAll { !$0.name.hasSuffix("/\(container)/\(Replica.processName)") } }
    ends += leaving.map { (name: $0.metadata.name, at: .now()) }
    // The run of a container that has done its work, such as an init container, is its current log.
    for process in present where process.phase != "Completed" {
      guard let exit = process.status.lastExit, exit.startedAt != nil else { continue }
      ends.append((process.metadata.name, exit.finishedAt))
    }
    // Nodes are not trusted to name only processes of this workload.
    ends.removeAll { workload.revision(of: $0.name) == nil }
    guard let last = ends.max(by: { $0.at < $1.at }) else {
      if let failure = found?.failure { throw failure }
      return []
    }
    return Set(ends.map(\.name)).filter { workload.revision(of: $0) == workload.revision(of: last.name) }.sorted().map {
      Resource(kind: V1.Process.kind, metadata: Metadata(name: $0, owner: workload.metadata.owner))
    }
  }
}

extension Typed<V1.Process> {
  /// The uid of the job whose run this process is.
  fileprivate var job: String? { metadata.annotations["aether/job-uid"] }
}

extension ReplicatedWorkload {
  /// Returns the revision of this deployment or pod in the name of a process, such as 2 for `web/v2-1/main`.
  fileprivate func revision(of process: String) -> Int64? {
    let prefix = metadata.name + "/v"
    return process.hasPrefix(prefix) ? Int64(process.dropFirst(prefix.count).prefix { $0 != "-" }) : nil
  }

  /// Returns whether the process belongs to the latest revision, and that revision was rolled back.
  fileprivate func hasRolledBack(_ process: String) -> Bool {
    guard let latest = status.history.last else { return false }
    return latest.outcome == .rolledBack && latest.revision == revision(of: process)
  }
}

/// A log source that returns lines from memory in one batch.
private actor KeptLines: LogSource {
  private var lines: [LogEntry]?

  init(_ lines: [LogEntry]) { self.lines = lines }

  func next() -> [LogEntry]? { lines.take() }
  func finish() {}
}
