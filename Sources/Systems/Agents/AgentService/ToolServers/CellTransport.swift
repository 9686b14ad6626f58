import Async
import Crypto
import Dialer
import Egress
import HTTP
import Images
import JSON
import JSONRPC
import Model
import Node
import NodeAPI
import System

/// An MCP server on standard input and output, in a cell of its own. What it writes is in memory, and ends with it.
actor CellTransport: ToolTransport {
  private static let trustFolder = "/run/aether/trust"
  /// In a row. Installers print some hundreds.
  private static let junkLinesMax = 10_000
  private static let grace = Duration.seconds(1)

  private let id = Templates.newID()
  private let spec: ToolServerSpec
  private let image: StoredImage?
  private let log: ToolServerLog
  private let outbox = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingOldest(32))
  private var waiting: [Int64: AsyncThrowingStream<JSON, any Error>.Continuation] = [:]
  private var program: ExecSession?
  private var proxy: Task<Void, Never>?
  private var reader: Task<Void, Never>?
  /// Why it answers no more.
  private var ending: String?

  private var fleet: AgentFleet { log.agent.fleet }

  init(_ spec: ToolServerSpec, image: StoredImage?, log: ToolServerLog) {
    (self.spec, self.image, self.log) = (spec, image, log)
  }

  // MARK: The cell

  func open() async throws {
    let (owner, folder) = (log.agent.key.owner, fleet.cells.folder(id))
    var process = ProcessConfiguration(id: "server", arguments: spec.fields.command)
    process.inherited = [.capabilities, .directory, .user]
    if process.arguments.isEmpty { process.inherited.insert(.entryPoint) }
    for member in spec.fields.secrets {
      let value = try await log.value(
        of: .init(
          owner: owner, secret: member.value.secret, key: member.value.key, header: "",
          prefix: ""))
      // Files end with a line break.
      let bytes = value.exposed().reversed().drop { $0 == 10 || $0 == 13 }.reversed()
      guard let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
        throw APIError(.failedPrecondition, "the value of secret \(member.value.secret) is not text")
      }
      process.secrets[member.name] = text
    }

    // No record names this folder, so the daemon's next start deletes it with its cell.
    try Files.makeDirectories(folder + "/trust", mode: 0o755)
    var cell = CellSandboxes.cell(id, owner: owner, ToolServerSpec.size(of: spec.fields), image: image, upper: nil)
    if let image { try fleet.images.hold(image, by: id) } else { process.environment["HOME"] = "/tmp" }
    let authority = spec.egress.contains { $0.credential != nil } ? try Authority() : nil
    if authority != nil || Dialer.shared.companyAuthorities != nil {
      let usual = try Files.read(fleet.settings.authorities, limit: 4 << 20)
      let own = Array((authority?.certificate.pem ?? "").utf8)
      try Files.replace(folder + "/trust/authorities.pem", with: own + usual, mode: 0o644, durable: false)
      cell.provided = [.bind(source: folder + "/trust", target: Self.trustFolder)]
      for name in ProxyEnvironment.caBundleVariables {
        process.environment[name] = Self.trustFolder + "/authorities.pem"
      }
    }
    process.environment.merge(ProxyEnvironment.variables(for: spec.egress)) { $1 }
    for member in spec.fields.environment {
      process.environment[member.name] = member.value
    }

    _ = try await fleet.node.createCell(cell)
    let server = EgressProxy(delegate: log, loop: fleet.loop)
    server.replace(spec.egress, authority: authority)
    proxy = try server.listen(on: await fleet.node.openSocket(cell: id))
    let program = try await fleet.node.exec(cell: id, process)
    (self.program, reader) = (program, Task { await read(program) })
    // The reader finds out why a write has failed.
    Task { [lines = outbox.stream] in for await line in lines { try await program.write(line) } }
  }

  func close() async {
    end("it has been stopped")
    if let program = program.take() {
      Task { await program.closeInput() }
      // Many servers ignore the end of their input.
      _ = try? await within(Self.grace) { try await shieldedFromCancellation { await program.waitForExit() } }
    }
    let proxy = proxy.take()
    proxy?.cancel()
    await proxy?.value
    do { try await fleet.cells.remove(id) } catch {
      log.add("its cell cannot be deleted: \(error.reason)", level: "error")
    }
    // Its last words are still to be logged, but without pauses.
    reader?.cancel()
    await reader.take()?.value
  }

  private func end(_ reason: String) {
    guard ending == nil else { return }
    ending = reason
    outbox.continuation.finish()
    for answer in waiting.values { answer.finish(throwing: APIError(.unavailable, reason)) }
  }

  // MARK: Messages

  func request(_ id: Int64, _ method: String, _ parameters: JSON, headers: HTTPHeaders) async throws -> JSON {
    let (answers, answer) = AsyncThrowingStream.makeStream(of: JSON.self)
    try send(.request(id: .integer(id), method: method, parameters: parameters))
    waiting[id] = answer
    defer { waiting[id] = nil }
    for try await result in answers { return result }
    throw CancellationError()
  }

  func notify(_ method: String, _ parameters: JSON, headers: HTTPHeaders) throws {
    try send(.notification(method: method, parameters: parameters))
  }

  private func send(_ message: RPCMessage) throws {
    if let ending { throw ServerGone(description: ending) }
    guard case .enqueued = outbox.continuation.yield(message.line) else {
      throw APIError(.unavailable, "it does not read its input")
    }
  }

  private func read(_ program: ExecSession) async {
    var (output, errors) = (LineSplitter(bytesMax: ServerMessages.bytesMax), LineSplitter(bytesMax: 64 << 10))
    var (junkCount, share) = (0, WorkShare())
    do {
      while let piece = await program.read() {
        let begin = ContinuousClock.now
        switch piece {
        case .errors(let bytes): for line in errors.add(bytes) where !line.isEmpty { log.add(output: line) }
        case .output(let bytes): for line in output.add(bytes) { try take(line, &junkCount) }
        }
        try? await share.pause(since: begin)
      }
      for line in output.add([10]) + errors.add([10]) where !line.isEmpty { log.add(output: line) }
      throw APIError(.unavailable, "it has ended with \(await program.waitForExit())")
    } catch {
      if ending == nil { log.add(error.reason, level: "warn") }
      end(error.reason + log.lastOutput)
      // The cell goes in any case, once the server is needed again or the agent sleeps.
      try? await program.kill()
    }
  }

  private func take(_ line: [UInt8], _ junkCount: inout Int) throws {
    guard line.count <= ServerMessages.bytesMax else { throw ServerMessages.tooLarge }
    let messages = ServerMessages.parse(line)
    junkCount = messages.isEmpty ? junkCount + 1 : 0
    guard junkCount < Self.junkLinesMax else {
      throw APIError(.unavailable, "it floods its standard output with lines that are not MCP")
    }
    if messages.isEmpty, !line.isEmpty { log.add(output: line, note: "not MCP, on standard output: ") }
    for message in messages {
      if let (id, result) = message.outcome, let id {
        waiting.removeValue(forKey: id)?.yield(with: result.mapError { $0 })
      } else if let answer = message.handle(with: log) {
        // A server that asks faster than it reads goes without.
        try? send(answer)
      }
    }
  }
}
