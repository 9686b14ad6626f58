import Async
import HTTP
import HTTPServer
import JSON
import Model

/// The MCP servers of an agent, which exist while its proxy does.
extension Agent {
  private func currentToolServers() throws -> [ToolServer] {
    guard proxy != nil, !isLeaving else { throw APIError(.unavailable, "agent \(key.name) is not running") }
    return try ToolServerSpec.all(of: spec.fields, owner: key.owner).map { spec in
      let server = toolServers[spec.name] ?? ToolServer(spec, of: self)
      toolServers[spec.name] = server
      return server
    }
  }

  /// Begins to end the servers that the specification no longer has in that form; all if there is no proxy.
  func pruneToolServers() {
    let wanted = proxy == nil ? [] : ((try? ToolServerSpec.all(of: spec.fields, owner: key.owner)) ?? []).map(\.fields)
    for (name, server) in toolServers where !wanted.contains(server.spec.fields) {
      toolServers[name] = nil
      toolServersEnding = Task { [toolServersEnding] in
        await server.end()
        await toolServersEnding?.value
      }
    }
  }

  /// Starts the servers, side by side.
  ///
  /// - Returns: their tools, and for each server why any are missing.
  func servedTools() async throws -> (tools: [JSON], servers: [JSON]) {
    let attempts = try currentToolServers().map { server in (server.spec.name, Task { try await server.list().list }) }
    var (all, servers) = (ToolList(), [JSON]())
    if let swarm = spec.fields.tools?.swarm {
      let entry: JSON = ["name": .string(Self.swarmServer)]
      do {
        for tool in try await swarmTools(of: swarm) { _ = all.add(tool) }
        servers.append(entry)
      } catch  where !Task.isCancelled { servers.append(entry.with(["error": .string(error.reason)])) }
    }
    for (name, attempt) in attempts {
      do {
        var list = try await leavable { try await attempt.value }
        for tool in list.tools { if let reason = all.add(tool) { list.note(reason) } }
        if let problem = spec.fields.tools?.unmatchedRule(of: name, list.tools) { list.note(problem) }
        servers.append([
          "name": .string(name), "protocolVersion": .string(list.version),
          "warnings": .array(list.notes.map(JSON.string)),
        ])
      } catch  where !Task.isCancelled {
        servers.append([
          "name": .string(name), "error": .string(error is CancellationError ? "it has been stopped" : error.reason),
        ])
      }
    }
    return (all.tools.map(\.json), servers)
  }

  /// What the runtime asks at `/internal/tools`: the list, or with a name and arguments, a call.
  package func answer(aboutTools method: HTTPMethod, _ content: [UInt8]) async throws -> JSON {
    guard method == .post else {
      let (tools, servers) = try await servedTools()
      return ["items": .array(tools), "servers": .array(servers)]
    }
    let call = try JSON.parse(content)
    let name = call["name"].text
    guard let arguments = call["arguments"], arguments.objectValue != nil else {
      throw APIError.invalid("arguments", "is not an object")
    }
    let server = try currentToolServers().first { name.hasPrefix($0.spec.name + ToolServerSpec.separator) }
    if let answer = try await answerForSwarm(name, arguments, of: server) { return answer }
    guard let server else { throw APIError(.forbidden, "that is not a call for a server of spec.tools.servers") }
    do {
      return try await server.call(name, arguments)
    } catch {
      return ["text": .string("MCP server \(server.spec.name): \(error.reason)"), "isError": true]
    }
  }
}

extension AgentAPI {
  @Sendable package func tools(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let agent = try await find(request, context, for: .exec)
    let (lease, own) = try await agent.open(on: context.peer.loop) { try await $0.call(.get, "/tools")["items"].items }
    let (tools, servers) = try await lease.run { try await agent.servedTools() }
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
