import CMachines
import GRPC
import Glibc
import GuestProtocol
import Linux
import Net
import Node
import System

/// What the node outside does with its cell in this guest.
struct GuestCalls: Wire.GuestService {
  let node: NodeRuntime
  let loop: EventLoop
  /// The socket of this daemon's API.
  let api: String

  private func cell(_ container: String) -> String { container.isEmpty ? InGuest.cell : container }

  func createCell(_ request: Wire.CellRequest, _ context: GRPCContext) async -> Wire.Report {
    await report {
      for fileSystem in request.fileSystems { try mount(fileSystem) }
      var configuration = try configuration(request.configuration)
      configuration.defaults.directories = request.directories
      configuration.domainname = request.domainname
      configuration.sharedMemoryBytes = request.sharedMemoryBytes
      configuration.emptyDirs = request.emptyDirs.map {
        EmptyDir(name: $0.name, medium: $0.memoryBytes.map { .memory(bytes: $0) } ?? .disk(bytes: nil))
      }
      configuration.ownsKernel = request.ownsKernel
      if request.mountsWorkloadSocket {
        try WorkloadListener.makeDirectory()
        configuration.workloadSocketDirectory = WorkloadListener.directory
      }
      if request.ownsKernel { configuration.root.isDurable = true }
      if case .overlay(let upper?) = configuration.root.mode { try Files.makeDirectories(upper) }
      _ = try await node.createCell(
        configuration, secrets: request.secrets.map(SecretFiles.init))
    }
  }

  private func mount(_ wanted: Wire.FileSystem) throws {
    try Files.makeDirectories(wanted.target, mode: 0o755)
    var status: Int32 = 0
    for format in wanted.format.isEmpty ? ["ext4", "xfs", "vfat"] : [wanted.format] {
      status = cmachines_mount(wanted.source, wanted.target, format, wanted.isReadOnly ? 1 : 0)
      if status == 0 { return }
    }
    guard status == -EINVAL || status == -ENODEV else { throw SystemError("mount", wanted.source, errno: -status) }
    throw NodeError.invalid(
      field: "disks",
      message:
        "\(wanted.source) has no file system that can be mounted; accepted: ext4, xfs or vfat without partitions, or no target"
    )
  }

  private func configuration(_ bytes: [UInt8]) throws(NodeError) -> CellConfiguration {
    guard let cell = CellConfiguration(bytes: bytes) else {
      throw .invalid(field: "configuration", message: "cannot be read")
    }
    return cell
  }

  func changeCell(_ request: Wire.CellChange, _ context: GRPCContext) async -> Wire.Report {
    await report {
      let cell = cell(request.container)
      if let bytes = request.configuration {
        _ = try await node.updateCell(cell, limits: configuration(bytes).limits, ports: [], labels: [:])
      }
      if let isPaused = request.isPaused { try await node.setPaused(cell: cell, isPaused) }
    }
  }

  func removeContainer(_ request: Wire.Target, _ context: GRPCContext) async -> Wire.Report {
    await report { try await node.removeCell(request.container) }
  }

  func startProcess(_ request: Wire.ProcessRequest, _ context: GRPCContext) async throws -> Wire.Report {
    let (process, cell) = (try request.process(), cell(request.container))
    return await report(of: process.id, in: cell) { try await node.startProcess(cell: cell, process) }
  }

  func stopProcess(_ request: Wire.StopRequest, _ context: GRPCContext) async -> Wire.Report {
    await report(of: request.process, in: cell(request.container)) {
      try await node.stopProcess(
        cell: cell(request.container), process: request.process,
        signal: request.signal.map { PosixSignal(rawValue: $0) },
        grace: request.graceMilliseconds.map { .milliseconds($0) })
    }
  }

  func signalProcess(_ request: Wire.StopRequest, _ context: GRPCContext) async -> Wire.Report {
    await report {
      try await node.signal(
        cell: cell(request.container), process: request.process, PosixSignal(rawValue: request.signal ?? 0))
    }
  }

  func replaceFiles(_ request: Wire.Secrets, _ context: GRPCContext) async -> Wire.Report {
    let files = request.secrets.map(SecretFiles.init)
    return await report { try await node.replaceFiles(cell: cell(request.container), files, labels: [:]) }
  }

  func removeProcess(_ request: Wire.Target, _ context: GRPCContext) async -> Wire.Report {
    await report { try await node.removeProcess(cell: cell(request.container), process: request.process) }
  }

  private func report(
    of process: String? = nil, in cell: String = InGuest.cell, after body: () async throws -> Void = {}
  ) async -> Wire.Report {
    do { try await body() } catch { return Wire.Report(failure: Wire.Failure(NodeError(error, step: "guest"))) }
    guard let process, let status = try? await node.status(cell: cell, process: process), status.state != .starting
    else { return Wire.Report() }
    return Wire.Report(processes: [Wire.ProcessReport(status)])
  }

  /// Ends with a failure when the cell or a container is lost.
  func watch(_ request: Wire.Nothing, _ responses: GRPCResponses<Wire.Report>, _ context: GRPCContext) async throws {
    let events = node.machineEvents()
    let cells = await node.list()
    if !cells.isEmpty, cells.allSatisfy({ $0.phase != .lost }) {
      for cell in cells {
        try await responses.send(
          Wire.Report(processes: cell.processes.filter { $0.state != .starting }.map { .init($0) }))
      }
      for await event in events {
        if case .cellLost = event { break }
        if case .process(let cell, let process, _) = event { try await responses.send(report(of: process, in: cell)) }
      }
      try Task.checkCancellation()
    }
    try await responses.send(Wire.Report(failure: Wire.Failure(.noSuchCell(InGuest.cell))))
  }

  func startDaemon(_ request: Wire.Nothing, _ context: GRPCContext) async throws -> Wire.Nothing {
    try await GuestDaemon.start()
    return request
  }

  func setUpIdentity(_ request: Wire.IdentitySetup, _ context: GRPCContext) async -> Wire.Report {
    await report {
      if request.hasSocket { try WorkloadListener.open() } else { WorkloadListener.close() }
      try NetworkAPI.configure(request)
    }
  }

  func measure(_ request: Wire.Target, _ context: GRPCContext) async throws -> Wire.Usage {
    let stats = try await node.stats(
      cell: cell(request.container), process: request.process.isEmpty ? nil : request.process)
    let words = try Files.read("/proc/meminfo", limit: 128).split { $0 <= 32 }.map {
      String(decoding: $0, as: UTF8.self)
    }
    func bytes(_ name: String) -> UInt64 { (UInt64(words.drop { $0 != name }.dropFirst().first ?? "") ?? 0) << 10 }
    return Wire.Usage(
      cpuNanoseconds: stats.cpuNanoseconds, memoryBytes: stats.memoryBytes ?? 0, tasks: stats.tasks ?? 0,
      usedBytes: bytes("MemTotal:") &- bytes("MemAvailable:"))
  }

  func readLog(
    _ requests: GRPCRequests<Wire.LogRequest>, _ responses: GRPCResponses<Wire.Lines>, _ context: GRPCContext
  ) async throws {
    guard let request = try await requests.first(where: { _ in true }) else { return }
    let query = LogQuery(
      since: request.since, tail: request.tail.map { Int($0) }, stream: .init(rawValue: request.stream),
      follow: request.follow)
    let log = try node.readLog(cell: cell(request.container), process: request.process, query)
    let finishing = Task { for try await _ in requests { await log.finish() } }
    defer { finishing.cancel() }
    while let lines = try await log.next() {
      var batch = Wire.Lines()
      for line in lines {
        var rest = line.bytes[...]
        repeat {
          let text = Array(rest.prefix(InGuest.messageBytesMax / 4))
          rest = rest.dropFirst(text.count)
          batch.lines.append(
            .init(
              time: line.time, isErrors: line.stream == .errors, isPartial: line.isPartial || !rest.isEmpty, text: text)
          )
          if !rest.isEmpty { try await responses.send(exchange(&batch, with: Wire.Lines())) }
        } while !rest.isEmpty
      }
      try await responses.send(batch)
    }
  }

  func attach(_ requests: GRPCRequests<Wire.Input>, _ responses: GRPCResponses<Wire.Output>, _ context: GRPCContext)
    async throws
  {
    var started: (any CommandSession)?
    let report = await report {
      switch try await requests.first(where: { _ in true })?.action {
      case .start(let request): started = try await node.exec(cell: cell(request.container), request.process())
      case .api:
        try await GuestDaemon.start()
        started = try SocketSession(api, loop: loop)
      case .workloadClient: started = try SocketSession(over: await WorkloadListener.accept(on: loop), loop: loop)
      default: throw NodeError.invalid(field: "action", message: "the first call must be start, api or workload_client")
      }
    }
    guard let session = started else { return try await responses.send(.init(content: .started(report))) }
    // The command ends with the call; after its own end this does nothing.
    @Sendable func kill() { Task { try await session.kill() } }
    let input = Task { try await forward(requests, to: session) }
    defer {
      input.cancel()
      kill()
    }
    try await withTaskCancellationHandler {
      try await responses.send(.init(content: .started(report)))
      while let piece = await session.read() {
        switch piece {
        case .output(let bytes): try await responses.send(.init(content: .output(bytes)))
        case .errors(let bytes): try await responses.send(.init(content: .errors(bytes)))
        }
      }
      try await responses.send(.init(content: .exit(Wire.Exit(await session.waitForExit()))))
    } onCancel: {
      kill()
    }
  }

  /// A command need not take its input, and may have ended: its output is still delivered.
  private func forward(_ requests: GRPCRequests<Wire.Input>, to session: any CommandSession) async throws {
    for try await input in requests {
      switch input.action {
      case .write(let bytes): try? await session.write(bytes)
      case .close: await session.closeInput()
      case .resize(let size): try? await session.resize(.init(rows: UInt16(size >> 16), columns: UInt16(size & 0xffff)))
      case .signal(let number): try? await session.signal(PosixSignal(rawValue: number))
      case .start, .api, .workloadClient, nil: break
      }
    }
  }
}

extension SecretFiles {
  fileprivate init(_ secret: Wire.Secret) {
    let single = secret.single
    self.init(
      target: secret.target, files: secret.files,
      single: single.count == 3 ? Access(permissions: single[0], user: single[1], group: single[2]) : nil)
  }
}
