import Async
import GRPC
import Glibc
import Net
import Node

/// Checks from inside of a cell, so that a check reaches nothing that the cell cannot reach itself.
public struct HealthCheck: Sendable {
  let probe: Probe
  let cell: String
  let node: NodeRuntime
  let loop: EventLoop
  /// The process that is checked, as which commands run; `nil`: a service.
  var process: ProcessConfiguration?

  public init(_ probe: Probe, cell: String, node: NodeRuntime, loop: EventLoop) {
    self.probe = probe
    self.cell = cell
    self.node = node
    self.loop = loop
  }

  private static let outputBytesMax = 200

  /// - Returns: why the check failed; `nil`: it passed.
  public func problem() async -> String? {
    do {
      guard let problem = try await withTimeout(probe.timeout, check) else {
        return "no answer within \(probe.timeout)"
      }
      return problem
    } catch {
      return String("\(error)".prefix(HealthCheck.outputBytesMax))
    }
  }

  @Sendable private func check() async throws -> String? {
    switch probe.method {
    case .tcp(let port): return try await connect(port, request: nil)
    case .http(let port, let path):
      return try await connect(
        port,
        request:
          "GET \(path) HTTP/1.1\r\nHost: localhost:\(port)\r\nUser-Agent: aether-check\r\nAccept: */*\r\n"
          + "Connection: close\r\n\r\n")
    case .grpc(let port, let name): return try await call(port, name)
    case .exec(let command): return try await run(command)
    }
  }

  /// For a service the address that other cells are given: a server that listens on loopback alone is of no use to
  /// them. For a process the one that published ports lead to.
  private func endpoint(_ port: UInt16) -> Endpoint {
    .host((process == nil ? node.addresses(cell: cell).first?.description : nil) ?? "127.0.0.1", port: port)
  }

  private var options: ConnectOptions {
    var options = ConnectOptions()
    options.timeout = probe.timeout
    options.openSocket = { [node, cell] () async throws(NetError) in
      do { return try await node.openSocket(cell: cell) } catch { throw .system(call: "socket", errno: ENETDOWN) }
    }
    return options
  }

  private func connect(_ port: UInt16, request: String?) async throws -> String? {
    let (answers, continuation) = AsyncStream.makeStream(of: [UInt8].self)
    let connection = try await Connection.connect(to: endpoint(port), on: loop, options: options) { _ in
      Exchange(request, continuation)
    }
    guard request != nil else { return nil }
    defer { loop.execute { connection.close() } }
    let words = String(decoding: await answers.first { _ in true } ?? [], as: UTF8.self).split(separator: " ")
    guard words.count == 2, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
      return "the answer is not HTTP/1"
    }
    return (200..<400).contains(status) ? nil : "HTTP status \(status)"
  }

  private func call(_ port: UInt16, _ name: String) async throws -> String? {
    var configuration = GRPCClientConfiguration()
    configuration.connect = options
    configuration.timeout = probe.timeout
    let client = GRPCClient(endpoint(port), on: loop, configuration: configuration)
    defer { Task { await client.close() } }
    var request = GRPCHealthV1.HealthCheckRequest()
    request.service = name
    let status = try await GRPCHealthV1.HealthClient(client).check(request).status
    return status == .serving ? nil : "gRPC health is \(status)"
  }

  private func run(_ arguments: [String]) async throws -> String? {
    var command = ProcessConfiguration(id: "check", arguments: arguments)
    command.keepsDescendants = false
    command.inherited = [.directory, .user, .capabilities]
    if let process { command.resemble(process) }
    let session = try await node.host(of: cell).exec(cell: cell, command)
    await session.closeInput()
    return await withTaskCancellationHandler {
      var output: [UInt8] = []
      while let piece = await session.read() {
        switch piece {
        case .output(let bytes), .errors(let bytes): output += bytes.prefix(HealthCheck.outputBytesMax - output.count)
        }
      }
      let exit = await session.waitForExit()
      let line = String(decoding: output.prefix { $0 != 0x0A }, as: UTF8.self)
      return exit.isSuccess ? nil : "\(exit)" + (line.isEmpty ? "" : ": \(line)")
    } onCancel: {
      Task { try await session.kill() }
    }
  }
}

/// Sends a request and reports the start of the answer, up to its status code. The rest is read, so that the server does
/// not log a broken connection.
private final class Exchange: ConnectionHandler {
  private let request: String?
  private let answer: AsyncStream<[UInt8]>.Continuation
  private var start: [UInt8] = []
  private var hasAnswered = false

  init(_ request: String?, _ answer: AsyncStream<[UInt8]>.Continuation) {
    self.request = request
    self.answer = answer
  }

  func connected(_ connection: Connection) {
    if let request { connection.write(Array(request.utf8)) } else { connection.close() }
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    let wanted = "HTTP/1.1 200".utf8.count
    guard !hasAnswered else { return }
    start += bytes
    // Interim responses come before the final one (RFC 9110, section 15.2).
    while start.starts(with: "HTTP/1.1 1".utf8), start.count < 64 << 10 {
      guard let end = start.firstRange(of: Array("\r\n\r\n".utf8)) else { return }
      start.removeFirst(end.upperBound)
    }
    hasAnswered = start.count >= wanted
    if hasAnswered { answer.yield(Array(start.prefix(wanted))) }
  }

  func closed(_ reason: CloseReason, on connection: Connection) { answer.finish() }
}
