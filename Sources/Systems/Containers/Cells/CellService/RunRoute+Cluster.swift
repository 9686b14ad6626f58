import ClusterAPI
import ContainersSchema
import Gateway
import HTTPServer
import JSON
import Model
import Node
import NodeAPI
import WebSocket

/// The first message of a run that a gateway relays to the node of its cell.
private struct RelayedRun {
  /// The name of the cell.
  var cell: String
  /// The spec of the process.
  var process: JSON
  /// The values of the variables that come from secrets and configs.
  var secrets: [String: String]

  var json: JSON {
    [
      "name": .string(cell), "process": process,
      "secrets": .object(JSONObject(secrets.map { ($0.key, .string($0.value)) })),
    ]
  }
}

extension RelayedRun {
  /// Returns `nil` if a field is missing or has the wrong type.
  init?(_ json: JSON) {
    guard let cell = json["name"]?.stringValue, let process = json["process"],
      let secrets = json["secrets"]?.objectValue
    else { return nil }
    self.init(cell: cell, process: process, secrets: [:])
    for secret in secrets.members {
      guard let value = secret.value.stringValue else { return nil }
      self.secrets[secret.name] = value
    }
  }
}

/// A run whose cell is on another node. The client's gateway creates and deletes the cell, and the node runs the command.
extension CellRoutes {
  /// - Returns: the last message, and whether the command could not be run.
  func run(
    _ process: Resource, with secrets: [String: String], in cell: Resource, over relay: any Relay,
    _ request: HTTPRequest, _ context: HTTPContext, _ client: WebSocket
  ) async throws -> (exit: JSON, hasFailed: Bool) {
    let upgrade = HTTPRequest(webSocket: request.path, query: request.head.query, protocols: [ExecChannel.subprotocol])
    guard let response = try await relay.respond(to: upgrade, context, route: request.path, about: cell) else {
      throw APIError(.conflict, "cell \(cell.metadata.name) has moved to another node")
    }
    let node = try await WebSocket.client(of: response, on: client.loop)
    // The process is not stored, so that the node has none of its secrets.
    let command = RelayedRun(cell: cell.metadata.name, process: process.spec, secrets: secrets)
    try await node.send(command.json.text())
    let end = await withTaskGroup(of: (exit: JSON?, wasReady: Bool)?.self) { group in
      group.addTask {
        // A command that has ended takes no input, and its last message is still to be read.
        while let message = try? await client.receive() { try? await node.send(message) }
        return nil
      }
      group.addTask {
        var isReady = false
        while case .binary(let bytes)? = try? await node.receive() {
          if bytes.first == ExecChannel.exit.rawValue { return (try? JSON.parse(Array(bytes.dropFirst())), isReady) }
          if bytes.first == ExecChannel.ready.rawValue { isReady = true }
          guard (try? await client.send(bytes)) != nil else { break }
        }
        return (.none, isReady)
      }
      group.addTask {
        while (try? await Task.sleep(for: .seconds(2))) != nil, (try? await client.requirePresence()) != nil {}
        return nil
      }
      let first = await group.next() ?? nil
      client.loop.execute { node.connection.abort() }
      group.cancelAll()
      return await group.reduce(first) { $0 ?? $1 }
    }
    if let exit = end?.exit { return (exit, exit["error"] != nil) }
    let lost = APIError(
      .unavailable, "the connection to node \(cell.metadata.node ?? "") has ended, and the command with it")
    // What it has written is kept, as when a daemon ends.
    return (lost.json(), end?.wasReady != true)
  }

  /// The node's side of that.
  func run(
    relayed json: JSON, for caller: Caller, terminal: ProcessConfiguration.Terminal?, hasInput: Bool,
    _ socket: WebSocket
  )
    async throws -> JSON
  {
    guard let relayed = RelayedRun(json) else { throw APIError(.invalid, "the relayed run is not valid") }
    let cell = try await gateway.store.get(ResourceKey(owner: caller.user, kind: V1.Cell.kind, name: relayed.cell))
    let process = ResourceKey(owner: caller.user, kind: V1.Process.kind, name: cell.metadata.name + "/main")
    var command = try driver.configuration("run", process, ProcessSpec(relayed.process))
    command.secrets.merge(relayed.secrets) { $1 }
    return try await run(command, in: cell, terminal: terminal, hasInput: hasInput, socket)
  }
}
