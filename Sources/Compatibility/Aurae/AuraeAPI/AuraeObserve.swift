import CellService
import ContainersSchema
import GRPC
import Gateway
import KernelEvents
import Logging
import Model
import Node
import Store

/// `aurae.observe.v0.ObserveService`.
struct AuraeObserve: AuraeObserveV0.ObserveServiceService {
  /// Clients limit the size of a status message.
  private static let candidatesNamedMax = 8

  let node: NodeRuntime

  func getAuraeDaemonLogStream(
    _ request: AuraeObserveV0.GetAuraeDaemonLogStreamRequest,
    _ responses: GRPCResponses<AuraeObserveV0.GetAuraeDaemonLogStreamResponse>, _ context: GRPCContext
  ) async throws {
    try NodeResources.ofCall().caller.requireAdministrator()
    let records = LogSystem.shared.records()
    try await responses.begin()
    for await record in records {
      var line: [UInt8] = []
      LogFormat.text.write(record, to: &line)
      var response = AuraeObserveV0.GetAuraeDaemonLogStreamResponse()
      response.item = item("auraed", line, milliseconds: Int64(record.time / .milliseconds(1)))
      try await responses.send(response)
    }
  }

  func getSubProcessStream(
    _ request: AuraeObserveV0.GetSubProcessStreamRequest,
    _ responses: GRPCResponses<AuraeObserveV0.GetSubProcessStreamResponse>, _ context: GRPCContext
  ) async throws {
    let resources = try NodeResources.ofCall()
    let stream: LogEntry.Stream
    switch request.channelType {
    case .stdout: stream = .output
    case .stderr: stream = .errors
    case .unspecified: throw GRPCError(.notFound, "channel_type is unspecified; accepted: stdout, stderr")
    case .unrecognized(let number): throw GRPCError(.invalidArgument, "channel_type \(number) is not known")
    }
    let (cell, process) = try await find(
      request.processId, in: request.cellName.map { try FieldCheck.cellName($0, "cell_name") }, resources)
    let channel = CellTranslation.executableName(of: process) + (stream == .output ? "::stdout" : "::stderr")
    let lines: any LogSource
    do {
      lines = try await node.host(of: cell).readLog(
        cell: cell, process: process.metadata.uid, LogQuery(stream: stream, follow: true))
    } catch { throw GRPCError(.notFound, error.description) }
    try await responses.begin()
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        try await resources.gateway.store.wait(for: process)
        await lines.finish()
      }
      defer { group.cancelAll() }
      while let batch = try await lines.next() {
        for line in batch {
          // Clients accept messages of 4 MiB, and a byte that is not UTF-8 becomes three.
          for start in stride(from: 0, to: max(1, line.bytes.count), by: 1 << 20) {
            var response = AuraeObserveV0.GetSubProcessStreamResponse()
            response.item = item(
              channel, Array(line.bytes[start...].prefix(1 << 20)), milliseconds: Int64(line.time / 1_000_000))
            try await responses.send(response)
          }
        }
      }
    }
  }

  func getPosixSignalsStream(
    _ request: AuraeObserveV0.GetPosixSignalsStreamRequest,
    _ responses: GRPCResponses<AuraeObserveV0.GetPosixSignalsStreamResponse>, _ context: GRPCContext
  ) async throws {
    let resources = try NodeResources.ofCall()
    let cell = try await cell(request.workload ?? .init(), resources)
    guard let kernel = try? await node.processEvents.kernel(), kernel.kinds.contains(.signals) else {
      throw GRPCError(.unimplemented, "signals cannot be observed: \(KernelEvents.unavailableReason ?? "eBPF failed")")
    }
    func send(_ event: KernelEvent) async throws {
      guard case .signal(let number, _, _, _) = event.kind else { return }
      var response = AuraeObserveV0.GetPosixSignalsStreamResponse()
      response.signal = AuraeObserveV0.Signal()
      response.signal?.signal = number
      response.signal?.processId = event.innerProcess > 0 ? event.innerProcess : event.process
      try await responses.send(response)
    }
    defer { withExtendedLifetime(kernel) {} }
    if cell == nil, resources.caller.isAdministrator {
      let events = kernel.stream()
      try await responses.begin()
      for await case .event(let event) in events { try await send(event) }
    } else {
      let wants = resources.gateway.eventFilter(cell: cell, for: resources.caller)
      let events = await node.processEvents.subscribe { wants($0.owner, $0.cell) }
      try await responses.begin()
      while let element = await events.next() { if case .event(let event, _) = element { try await send(event) } }
    }
  }

  /// - Returns: the name of a cell, which need not exist yet; `nil` for the whole node.
  private func cell(_ workload: AuraeObserveV0.Workload, _ resources: NodeResources) async throws -> String? {
    switch workload.workloadType {
    case .unspecified: return nil
    case .podSandbox, .vm: throw GRPCError(.notFound, "workload '\(workload.id)' not found")
    case .unrecognized(let number): throw GRPCError(.invalidArgument, "workload_type \(number) is not known")
    case .cell:
      var name = try FieldCheck.cellName(workload.id, "workload.id")
      if try await resources.find(V1.Cell.kind, name) == nil {
        // Aurae ignores the case here.
        let all = try await resources.gateway.store.all(kind: V1.Cell.kind, owner: resources.caller.user).map(
          \.metadata.name)
        name = all.first { $0.lowercased() == name.lowercased() && resources.allows(.get, V1.Cell.kind, $0) } ?? name
      }
      try resources.authorize(.get, V1.Cell.kind, name)
      return name
    }
  }

  private func item(_ channel: String, _ line: [UInt8], milliseconds: Int64) -> AuraeObserveV0.LogItem {
    var item = AuraeObserveV0.LogItem()
    item.channel = channel
    item.line = String(decoding: line.last == 0x0A || line.last == 0x0D ? line.dropLast() : line[...], as: UTF8.self)
    (item.timestamp, item.timestampMs) = (milliseconds / 1000, milliseconds)
    return item
  }

  /// The latest process with that pid on the node or in its cell, which may have ended since.
  ///
  /// - Throws: `failedPrecondition` if several cells have that pid.
  private func find(_ pid: Int32, in wanted: String?, _ resources: NodeResources) async throws -> (
    cell: String, process: Resource
  ) {
    var found: [(cell: String, process: Resource)] = []
    var cellNames: Set<String> = []
    var candidates: [String] = []
    for cell in await node.list() where cell.configuration.owner.isExactly(resources.caller.user) {
      if let wanted, wanted != cell.configuration.name { continue }
      for status in cell.processes where pid > 0 && (status.pid == pid || status.innerPid == pid) {
        let name = status.configuration.name
        guard resources.allows(.logs, V1.Process.kind, name),
          let process = try await resources.find(V1.Process.kind, name)
        else {
          continue
        }
        found.append((cell.configuration.id, process))
        cellNames.insert(cell.configuration.name)
        // The node does not learn the pid of a process that ends at once.
        let hint = status.pid > 0 ? "\(status.pid) on the node" : "ended; see `aether logs \(name)`"
        candidates.append("'\(name)' (\(hint))")
      }
    }
    guard cellNames.count <= 1 else {
      let named = candidates.sorted().prefix(Self.candidatesNamedMax).joined(separator: ", ")
      throw GRPCError(
        .failedPrecondition,
        "process_id \(pid) is ambiguous, since \(cellNames.count) cells have it; pass the process's pid on the node "
          + "as process_id, or set cell_name. Candidates: \(named)"
          + (candidates.count > Self.candidatesNamedMax ? ", and more (see `aether get processes`)" : ""))
    }
    guard let latest = found.max(by: { $0.process.metadata.createdAt < $1.process.metadata.createdAt }) else {
      throw GRPCError(.notFound, "process \(pid) not found")
    }
    return latest
  }
}
