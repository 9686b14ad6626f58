import Async
import Images
import JSON
import JSONRPC
import Model

/// One MCP server of an agent that is up. It is started when it is needed, and again when it has failed.
actor ToolServer {
  /// A server that runs, but takes longer for its list, is stuck in an earlier call.
  private static let listTime = Duration.seconds(10)
  private static let callsMax = 8

  nonisolated let spec: ToolServerSpec
  private let agent: AgentContext
  private var running: (client: ToolClient, list: ToolList)?
  /// Callers share it. Only it starts and replaces servers.
  private var listing: Task<(client: ToolClient, list: ToolList), any Error>?
  private var failure: (error: APIError, until: ContinuousClock.Instant)?
  private var callCount = 0
  /// Those of the calls that the server has got.
  private var sentCount = 0
  private var isEnded = false

  init(_ spec: ToolServerSpec, of agent: AgentContext) { (self.spec, self.agent) = (spec, agent) }

  /// Asks the server each time: many do not announce changes, and this finds out whether it still works.
  func list() async throws -> (client: ToolClient, list: ToolList) {
    if isEnded { throw APIError(.unavailable, "it has been stopped") }
    // Many servers answer nothing else during a call, and would be taken for stuck.
    if sentCount > 0, let running { return running }
    if let failure, failure.until > .now { throw failure.error }
    let task =
      listing
      ?? Task {
        defer { listing = nil }
        return try await refresh()
      }
    listing = task
    return try await shieldedFromCancellation { try await task.value }
  }

  /// - Parameter name: as the model knows it.
  /// - Returns: `text`, `isError` and `images`.
  func call(_ name: String, _ arguments: JSON) async throws -> JSON {
    guard callCount < Self.callsMax else { throw APIError(.rateLimited, "it has \(Self.callsMax) calls in progress") }
    callCount += 1
    defer { callCount -= 1 }
    if let running, running.list.tools.contains(where: { $0.name == name }) {
      do { return try await call(name, arguments, running.client, running.list) } catch is ServerGone {}
    }
    let (client, list) = try await list()
    return try await call(name, arguments, client, list)
  }

  func end() async {
    isEnded = true
    listing?.cancel()
    _ = await listing?.result
    guard let client = running.take()?.client else { return }
    await client.transport.close()
    client.log.add("stopped")
  }

  private func call(_ name: String, _ arguments: JSON, _ client: ToolClient, _ list: ToolList) async throws -> JSON {
    guard let tool = list.tools.first(where: { $0.name == name }) else {
      throw APIError(
        .notFound, "it has no tool \(name.printable(80)); accepted: \(list.tools.map(\.name).joined(separator: ", "))")
    }
    sentCount += 1
    defer { sentCount -= 1 }
    do {
      let result = try await within(spec.timeout) { try await client.call(tool, arguments) }
      return [
        "text": .string(ToolResult.shortened(client.log.hide(ToolResult.text(of: result)))),
        "isError": .bool(result["isError"] == true), "images": .array(ToolResult.images(of: result)),
      ]
    } catch  where !(error is ServerGone || error is CancellationError) {
      var reason = client.log.hide(error.reason).printable(2000)
      if (error as? APIError)?.code == .requestTimeout {
        reason += ", the limit spec.tools.servers[].timeout; the call may have had effects"
      }
      client.log.add("\(tool.ownName) has failed: \(reason)", level: "warn")
      throw APIError(.unavailable, reason)
    }
  }

  private func refresh() async throws -> (client: ToolClient, list: ToolList) {
    if let client = running?.client {
      do {
        let list = try await within(min(spec.timeout, Self.listTime)) { try await client.tools(of: self.spec) }
        running = (client, list)
        return (client, list)
      } catch  where !Task.isCancelled {
        client.log.add("restarting: \(error.reason)", level: "warn")
        running = nil
        await Task { await client.transport.close() }.value
      }
    }
    let log = ToolServerLog(spec.name, of: agent)
    var begin: ContinuousClock.Instant?
    do {
      let transport: any ToolTransport =
        if let remote = spec.remote {
          HTTPTransport(remote, log: log)
        } else if spec.fields.workspace == true {
          StdioTransport(ServerInWorkspace(spec: spec, context: agent), log: log)
        } else {
          StdioTransport(ServerCell(spec, image: try await image(), log: log), log: log)
        }
      begin = .now
      return try await start(ToolClient(transport, log: log))
    } catch  where !Task.isCancelled {
      let error = APIError(.unavailable, log.hide(error.reason).printable(2000))
      log.add("has no tools: \(error.message)", level: "error")
      // Turns wait for a start, so one that fails slowly is tried seldom.
      let spent = begin.map { ContinuousClock.now - $0 } ?? .zero
      failure = (error, .now + min(max(spent * 10, .seconds(1)), .seconds(600)))
      throw error
    }
  }

  private func start(_ client: ToolClient) async throws -> (client: ToolClient, list: ToolList) {
    do {
      let list = try await within(spec.timeout) {
        try await client.open()
        return try await client.tools(of: self.spec)
      }
      client.log.add("started; MCP \(list.version), tools: \(list.tools.count)")
      for note in list.notes { client.log.add(note, level: "warn") }
      running = (client, list)
      return (client, list)
    } catch {
      // In a task of its own, since this one may have been cancelled.
      await Task { await client.transport.close() }.value
      guard (error as? APIError)?.code == .requestTimeout else { throw error }
      throw APIError(
        .unavailable,
        "it has not answered within its timeout of \(spec.timeout.components.seconds) s" + client.log.lastOutput)
    }
  }

  /// A pull goes on when the wait for it is over.
  private func image() async throws -> StoredImage? {
    guard let name = spec.fields.image else { return nil }
    let (images, owner) = (agent.fleet.images, agent.key.owner)
    do {
      return try await within(spec.timeout) {
        try await shieldedFromCancellation { try await images.image(name, owner: owner, pull: .missing) }
      }
    } catch let error as APIError where error.code == .requestTimeout {
      throw APIError(.unavailable, images.progress(of: name, owner: owner) ?? "its image is still being pulled")
    }
  }
}
