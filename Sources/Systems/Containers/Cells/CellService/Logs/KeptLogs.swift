import Async
import ClusterAPI
import ContainersSchema
import Control
import Gateway
import Logging
import Model
import Node
import NodeAPI
import Store

/// Keeps the end of a process's log when the process is removed from the node while its workload continues. The log is
/// deleted with that workload.
final class KeptLogs: Sendable {
  private static let linesMax = 5000
  private static let lineBytesMax = 16 << 10
  /// The timeout for reading a log, so that an unresponsive machine cannot block its own removal.
  private static let readTimeout = Duration.seconds(30)

  let calls: KeptLogCalls
  private let files: KeptLogFiles
  private let store: ResourceStore
  private let logger = Logger("cells")
  /// The processes whose logs are being read.
  private let busy = Monitor<Set<WorkloadID>>([])

  init(_ context: ServiceContext) {
    files = KeptLogFiles(directory: context.folders.state + "/node/previous")
    calls = KeptLogCalls(files)
    store = context.store
  }

  /// Returns the holder of a process's logs. It is `nil` for a replica of an earlier version whose deployment or pod
  /// this node does not know.
  func holder(of process: Resource) async throws -> LogHolder? {
    guard let workload = process.replicated, process.metadata.name.hasPrefix(workload.name + "/") else {
      return LogHolder(process)
    }
    if let uid = process.metadata.annotations[Replica.wholeAnnotation] { return LogHolder(key: workload, uid: uid) }
    return try await store.find(workload).map { LogHolder($0) }
  }

  // MARK: Keeping

  /// Keeps the logs of all processes of a cell that is about to be removed.
  func keepAll(in id: WorkloadID, of host: any CellHost) async {
    guard let cell = try? await host.status(cell: id) else { return }
    for process in cell.processes { await keep(process, in: cell.configuration, host) }
  }

  /// Keeps the log of a process that is about to be removed, if it is a replica's. Other processes have no workload
  /// that outlasts them.
  func keep(process id: WorkloadID, in cell: WorkloadID, of host: any CellHost) async {
    guard let process = try? await host.status(cell: cell, process: id),
      ResourceName.leaf(process.configuration.name) == Replica.processName,
      let cell = try? await host.status(cell: cell)
    else { return }
    await keep(process, in: cell.configuration, host)
  }

  private func keep(_ status: ProcessStatus, in cell: CellConfiguration, _ host: any CellHost) async {
    let process = status.configuration
    do {
      // A process and its cell may be removed at the same time. The later one must neither remove the log while it is
      // read, nor replace what was kept by the rest of it.
      try await busy.when { $0.insert(process.id).inserted ? true : nil }
      defer { busy.update { _ = $0.remove(process.id) } }
      let key = ResourceKey(owner: cell.owner, kind: V1.Process.kind, name: process.name)
      guard let resource = try await store.find(key), resource.metadata.uid == process.id,
        let holder = try await holder(of: resource), try await store.find(holder.key)?.isDeleting != true,
        !files.logs(of: holder).contains(where: { $0.run == status.run })
      else { return }
      let bytes = try await withTimeout(Self.readTimeout) {
        try await Self.lastLines(of: host.readLog(cell: cell.id, process: process.id, LogQuery(tail: Self.linesMax)))
      }
      guard let bytes else { throw APIError(.unavailable, "reading it takes too long") }
      try await files.write(bytes, KeptLog(process: process.name, run: status.run, keptAt: .now()), holder)
      // The holder may have been deleted meanwhile.
      if !holder.isReplicated, try await isGone(holder) { try await files.remove(holder) }
    } catch {
      logger.warning("the log of a process is not kept", ["process": .string(process.name), "error": .init(error)])
    }
  }

  /// Returns the last lines that fit the size limit, in the format of log files.
  private static func lastLines(of log: any LogSource) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    func trim() {
      guard bytes.count > KeptLogFiles.bytesMax else { return }
      bytes = Array(bytes.suffix(KeptLogFiles.bytesMax).drop { $0 != 0x0A }.dropFirst())
    }
    while let lines = try await log.next() {
      for line in lines {
        let seconds = Timestamp(wall: line.time).description.prefix(19)
        let fraction = String(1_000_000_000 + line.time % 1_000_000_000).dropFirst()
        bytes += "\(seconds).\(fraction)Z \(line.stream.rawValue) F ".utf8
        bytes += line.bytes.prefix(lineBytesMax)
        bytes.append(0x0A)
      }
      if bytes.count > 2 * KeptLogFiles.bytesMax { trim() }
    }
    try Task.checkCancellation()
    trim()
    return bytes
  }

  // MARK: Removing

  private func isGone(_ holder: LogHolder) async throws -> Bool {
    try await store.find(holder.key)?.metadata.uid != holder.uid
  }

  /// Removes the logs of deleted holders until the task is cancelled.
  func follow(_ gateway: Gateway) async {
    async let processes: Void = followProcesses()
    // Workers know nothing of deployments and pods, so the leader tells all nodes.
    if await gateway.membership.leadership() { await followReplicated(gateway) }
    await processes
  }

  private func followProcesses() async {
    await store.follow(ChangeFilter(kind: V1.Process.kind), logger: logger) {
      for holder in files.holders where !holder.isReplicated {
        if try await isGone(holder) { try await files.remove(holder) }
      }
    } take: { changes in
      for change in changes where change.type == .deleted { try await files.remove(LogHolder(change.resource)) }
    }
  }

  private func followReplicated(_ gateway: Gateway) async {
    let sweeps = WorkQueue<Never>()
    await withDiscardingTaskGroup { group in
      for kind in [V1.Deployment.kind, V1.Pod.kind] {
        group.addTask { [self] in
          await store.follow(ChangeFilter(kind: kind), logger: logger, list: sweeps.wake) { changes in
            if changes.contains(where: { $0.type == .deleted }) { sweeps.wake() }
          }
        }
      }
      group.addTask { [self] in await followStrays(sweeps.wake) }
      group.addTask { [self] in await followConnections(sweeps.wake) }
      await sweeps.run(pause: .seconds(1)) { _ in await sweep(gateway) ? nil : .seconds(60) }
    }
  }

  /// Calls `found` when a process names a holder that does not exist. Owners can mark any process as a replica, and so
  /// name holders that never existed.
  private func followStrays(_ found: () -> Void) async {
    await store.follow(ChangeFilter(kind: V1.Process.kind), logger: logger, list: found) { changes in
      for change in changes where change.resource.replicated != nil {
        if let holder = try await holder(of: change.resource), holder.isReplicated, try await isGone(holder) { found() }
      }
    }
  }

  /// Calls `connected` when a node connects, since it may have missed deletions while it was down.
  private func followConnections(_ connected: () -> Void) async {
    var since: [String: Timestamp] = [:]
    await store.follow(ChangeFilter(kind: NodeRecord.kind), logger: logger, list: connected) { changes in
      for node in changes.map({ NodeRecord($0.resource) }) where node.isConnected {
        if since.updateValue(node.since, forKey: node.name) != node.since { connected() }
      }
    }
  }

  /// Removes the logs of deleted deployments and pods on all nodes. Returns whether that succeeded everywhere.
  private func sweep(_ gateway: Gateway) async -> Bool {
    guard let nodes = try? await gateway.daemons() else { return false }
    var isDone = true
    for node in nodes.map(\.name) {
      do {
        for holder in try await calls.holders(on: node, gateway) where holder.isReplicated {
          if try await isGone(holder) { try await calls.remove(holder, on: node, gateway) }
        }
      } catch { isDone = false }
    }
    return isDone
  }
}

extension ProcessStatus {
  /// An identifier of the process's last run.
  fileprivate var run: String {
    switch state {
    case .starting: configuration.id
    case .running(_, let startedAt), .exited(_, let startedAt, _): "\(configuration.id)/\(startedAt)"
    }
  }
}

extension LogHolder {
  var isReplicated: Bool { key.kind != V1.Process.kind }
}
