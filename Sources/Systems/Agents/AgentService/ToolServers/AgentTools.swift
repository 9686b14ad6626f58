import Async
import HTTP
import HTTPServer
import JSON
import Model

/// Lists and calls the tools that the node serves to an agent. It owns the agent's MCP servers, which exist while the
/// egress proxy does.
final class AgentTools {
  private var servers: [String: ToolServer] = [:]
  /// Ends when all servers that were removed from `servers` have stopped.
  private var pruning: Task<Void, Never>?

  private let context: AgentContext
  private let declaration: Declaration
  private let tracker: StateTracker
  private let network: SandboxNetwork
  private let swarmCalls: SwarmCalls

  init(
    _ context: AgentContext, _ declaration: Declaration, _ tracker: StateTracker, _ network: SandboxNetwork,
    _ swarmCalls: SwarmCalls
  ) {
    self.context = context
    self.declaration = declaration
    self.tracker = tracker
    self.network = network
    self.swarmCalls = swarmCalls
  }

  /// Starts the servers concurrently, and asks them and the agent's swarm for their tools.
  ///
  /// - Returns: The tools, and for each server a status that says why any of its tools are missing.
  func list(isolation: isolated (any Actor)? = #isolation) async throws -> (tools: [JSON], servers: [JSON]) {
    let attempts = try currentServers().map { server in (server.spec.name, Task { try await server.list().list }) }
    var all = ToolList()
    var statuses: [JSON] = []
    if let swarm = declaration.spec.fields.tools?.swarm {
      let status: JSON = ["name": .string(SwarmCalls.serverName)]
      do {
        for tool in try await swarmCalls.tools(of: swarm) { _ = all.add(tool) }
        statuses.append(status)
      } catch  where !Task.isCancelled { statuses.append(status.with(["error": .string(error.reason)])) }
    }
    for (name, attempt) in attempts {
      do {
        var list = try await shieldedFromCancellation { try await attempt.value }
        for tool in list.tools { if let reason = all.add(tool) { list.note(reason) } }
        if let problem = declaration.spec.fields.tools?.unmatchedRuleMessage(server: name, tools: list.tools) {
          list.note(problem)
        }
        statuses.append([
          "name": .string(name), "protocolVersion": .string(list.version),
          "warnings": .array(list.notes.map(JSON.string)),
        ])
      } catch  where !Task.isCancelled {
        let reason = error is CancellationError ? "it has been stopped" : error.reason
        statuses.append(["name": .string(name), "error": .string(reason)])
      }
    }
    return (all.tools.map(\.json), statuses)
  }

  /// Carries out a call from the runtime, which has a `name` and `arguments`.
  func call(_ request: JSON, isolation: isolated (any Actor)? = #isolation) async throws -> JSON {
    let name = request["name"].text
    guard let arguments = request["arguments"], arguments.objectValue != nil else {
      throw APIError.invalid("arguments", "is not an object")
    }
    let server = try currentServers().first { name.hasPrefix($0.spec.name + ToolServerSpec.separator) }
    if let answer = try await swarmCalls.intercept(name, arguments, server: server) { return answer }
    guard let server else { throw APIError(.forbidden, "that is not a call for a server of spec.tools.servers") }
    do {
      return try await server.call(name, arguments)
    } catch {
      return ["text": .string("MCP server \(server.spec.name): \(error.reason)"), "isError": true]
    }
  }

  /// Begins to stop the servers that the specification has dropped or changed, or all of them if the proxy is closed.
  func pruneServers() {
    let wanted = network.isProxyOpen ? ((try? serverSpecs()) ?? []).map(\.fields) : []
    for (name, server) in servers where !wanted.contains(server.spec.fields) {
      servers[name] = nil
      pruning = Task { [earlier = pruning] in
        await server.end()
        await earlier?.value
      }
    }
  }

  func waitForPrunedServers(isolation: isolated (any Actor)? = #isolation) async { await pruning?.value }

  private func serverSpecs() throws -> [ToolServerSpec] {
    try ToolServerSpec.all(of: declaration.spec.fields, owner: context.key.owner)
  }

  /// Returns a server for each item of `spec.tools.servers`. A new one starts when it is first used.
  private func currentServers() throws -> [ToolServer] {
    guard network.isProxyOpen, !tracker.isLeaving else {
      throw APIError(.unavailable, "agent \(context.key.name) is not running")
    }
    return try serverSpecs().map { spec in
      let server = servers[spec.name] ?? ToolServer(spec, of: context)
      servers[spec.name] = server
      return server
    }
  }
}

extension AgentAPI {
  @Sendable package func tools(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let agent = try await find(request, context, for: .exec)
    let (lease, own) = try await agent.open(on: context.peer.loop) { try await $0.call(.get, "/tools")["items"].items }
    let (tools, servers) = try await lease.run { try await agent.listTools() }
    await lease.release()
    let builtIn = own.prefix(64).map { tool -> JSON in
      [
        "name": .string(tool["name"].text), "description": .string(tool["description"].text),
        "inputSchema": .object(tool["inputSchema"]?.objectValue ?? [:]),
      ]
    }
    return .json(["items": .array(builtIn + tools), "servers": .array(servers)])
  }
}
