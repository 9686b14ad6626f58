import Async
import CRIStreams
import GRPC
import Net
import Node

extension RuntimeCalls {
  /// Of each stream. More is read and dropped, so that the command can end.
  private static let outputBytesMax = 4 << 20

  func execSync(_ request: CRI.ExecSyncRequest, _ context: GRPCContext) async throws -> CRI.ExecSyncResponse {
    let session = try await runtime.exec(request.containerId, request.cmd, hasTerminal: false)
    await session.closeInput()
    let collecting = Task {
      var response = CRI.ExecSyncResponse()
      while let piece = await session.read() {
        switch piece {
        case .output(let bytes): response.stdout += bytes.prefix(Self.outputBytesMax - response.stdout.count)
        case .errors(let bytes): response.stderr += bytes.prefix(Self.outputBytesMax - response.stderr.count)
        }
      }
      response.exitCode = await session.waitForExit().exitCode
      return response
    }
    // The timer also ends when the call is cancelled. Killing a command that has ended does nothing.
    return try await withThrowingTaskGroup(of: CRI.ExecSyncResponse?.self) { group in
      group.addTask { await collecting.value }
      group.addTask {
        try? await Task.sleep(long: Duration(timeout: request.timeout > 0 ? request.timeout : .max))
        return nil
      }
      defer { group.cancelAll() }
      if case let response?? = try await group.next() { return response }
      do { try await session.kill() } catch { throw GRPCError(error) }
      throw GRPCError(.deadlineExceeded, "the command did not finish within \(request.timeout) s, and was killed")
    }
  }

  func exec(_ request: CRI.ExecRequest, _ context: GRPCContext) async throws -> CRI.ExecResponse {
    guard let program = request.cmd.first else { throw GRPCError.invalid("cmd", "is missing") }
    let channels = try Self.channels(request.stdin, request.stdout, request.stderr, tty: request.tty)
    let id = try await runtime.runningContainer(request.containerId).id
    runtime.audit("exec", "Container", id, detail: program)
    return .init(
      url: try await streams.url(
        for: .exec(channels) { [runtime] in try await runtime.exec(id, request.cmd, hasTerminal: request.tty) }))
  }

  func attach(_ request: CRI.AttachRequest, _ context: GRPCContext) async throws -> CRI.AttachResponse {
    let channels = try Self.channels(request.stdin, request.stdout, request.stderr, tty: request.tty)
    let container = try await runtime.runningContainer(request.containerId)
    if await runtime.isInMachine(container.id) {
      throw GRPCError(.unimplemented, "a container in a machine cannot be attached to; use exec, or follow its log")
    }
    guard request.tty == container.config?.tty else { throw GRPCError.invalid("tty", "must be as in the container") }
    guard !request.stdin || container.config?.stdin == true else {
      throw GRPCError.invalid("stdin", "the container was created without it")
    }
    runtime.audit("attach", "Container", container.id, detail: "")
    return .init(
      url: try await streams.url(
        for: .attach(channels) { [runtime, id = container.id] in try await runtime.attach(id, writes: request.stdin) }))
  }

  func portForward(_ request: CRI.PortForwardRequest, _ context: GRPCContext) async throws -> CRI.PortForwardResponse {
    let ports = request.port.compactMap { $0 > 0 ? UInt16(exactly: $0) : nil }
    guard ports.count == request.port.count else { throw GRPCError.invalid("port", "expected 1 to 65535") }
    let sandbox = try await runtime.readySandbox(request.podSandboxId)
    runtime.audit("portForward", "PodSandbox", sandbox.name, detail: sandbox.id)
    return .init(
      url: try await streams.url(
        for: .portForward(ports: ports) { [node = runtime.node, id = sandbox.id] in
          try await node.openSocket(cell: id, family: $0)
        }))
  }

  private static func channels(_ stdin: Bool, _ stdout: Bool, _ stderr: Bool, tty: Bool) throws(GRPCError)
    -> StreamRequest.Channels
  {
    guard stdin || stdout || stderr else { throw .invalid("stdin, stdout, stderr", "one of them is needed") }
    guard !(tty && stderr) else { throw .invalid("stderr", "a terminal has only one stream of output") }
    return .init(stdin: stdin, stdout: stdout, stderr: stderr, tty: tty)
  }
}

/// The server for streams, on loopback. It listens from the first request on, so a node without a kubelet has no port.
actor StreamURLs {
  private var group: EventLoopGroup?
  private var server: Task<StreamServer, any Error>?

  func allow(on group: EventLoopGroup) { self.group = group }

  func url(for request: StreamRequest) async throws(GRPCError) -> String {
    guard let group else { throw GRPCError(.unavailable, "the daemon is starting or stopping") }
    let starting = server ?? Task { try await StreamServer.start(on: group) }
    server = starting
    do { return try await starting.value.url(for: request) } catch {
      server = nil
      throw GRPCError(error)
    }
  }

  func stop() async {
    group = nil
    try? await server?.value.stop()
  }
}
