import Async
import ClusterAPI
import CommonSchema
import ContainersSchema
import Control
import Gateway
import HTTPServer
import JSON
import Model
import Node
import NodeAPI
import Store
import WebSocket

/// A run: a new cell with one command, which belongs to the connection that asked for it.
extension CellRoutes {
  /// Marks the cell while the command runs, so that the next daemon can finish what a killed one began.
  private static let runAnnotation = Metadata.attachedRun

  @Sendable func run(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["tty", "stdin", "columns", "rows"])
    let (caller, hasInput) = (try context.caller(), try request.queryFlag("stdin"))
    let terminal = try ExecConnection.terminal(of: request)
    try gateway.authorize(.exec, kind: V1.Cell.kind, .some, by: caller)
    let opened = ContinuousClock.now
    return try WebSocketUpgrade.response(to: request, configuration: ExecConnection.configuration) { [self] socket in
      var exit: JSON
      do {
        guard case .text(let text) = try await socket.receive(), let json = try? JSON.parse(text) else {
          throw APIError(.invalid, "the first message must be JSON with name, cell and process")
        }
        // The caller was authenticated when the connection was opened.
        guard .now - opened < .seconds(30) else { throw APIError(.requestTimeout, "the first message came too late") }
        if caller.isRelayed {
          exit = try await run(relayed: json, for: caller, terminal: terminal, hasInput: hasInput, socket)
          return try await socket.send([ExecChannel.exit.rawValue] + exit.bytes())
        }
        let (cell, process, command) = try await declare(json, by: caller)
        var hasFailed: Bool?
        do {
          let placed = try await gateway.relay?.placed(cell) ?? cell
          if let backend = gateway.backend(of: placed) {
            try await untilReady(placed, socket)
            exit = try await backend.run(process, terminal: terminal, hasInput: hasInput, socket, gateway)
          } else if let relay = gateway.relay, !gateway.membership.hosts(placed) {
            (exit, hasFailed) = try await run(
              process, with: command.secrets, in: placed, over: relay, request, context, socket)
          } else {
            exit = try await run(command, in: cell, terminal: terminal, hasInput: hasInput, socket)
          }
        } catch { exit = APIError(wrapping: error).json() }
        // In a task of its own, which the end of the connection does not cancel.
        try await Task { [hasFailed = hasFailed ?? (exit["error"] != nil)] in
          guard let changed = try await finishRun(in: cell, hasFailed: hasFailed) else { return }
          // Name and ports are free when the client learns of the end.
          try await gateway.store.wait(for: changed) {
            $0.phase == "Unknown" || (!$0.isDeleting && $0.observedGeneration >= changed.metadata.generation)
          }
        }.value
      } catch { exit = APIError(wrapping: error).json() }
      try await socket.send([ExecChannel.exit.rawValue] + exit.bytes())
    }
  }

  /// - Returns: the last message.
  func run(
    _ command: ProcessConfiguration, in cell: Resource, terminal: ProcessConfiguration.Terminal?, hasInput: Bool,
    _ socket: WebSocket
  ) async throws -> JSON {
    var command = command
    (command.terminal, command.keepsDescendants) = (terminal, false)
    try await untilReady(cell, socket)
    return await ExecConnection.run(
      command, hasInput: hasInput, in: cell.metadata.uid, of: node.host(of: cell.metadata.uid), socket)
  }

  private func untilReady(_ cell: Resource, _ socket: WebSocket) async throws {
    try await untilCreated(cell, socket)
    if let notice = await node.mountNotice(cell: cell.metadata.uid) {
      try await socket.send([ExecChannel.stderr.rawValue] + "aether: \(notice)\n".utf8)
    }
    try await socket.send([ExecChannel.ready.rawValue])
  }

  /// Checks the command as a process is checked, then stores the cell.
  private func declare(_ json: JSON, by caller: Caller) async throws -> (
    cell: Resource, process: Resource, ProcessConfiguration
  ) {
    var reader = try FieldReader(json, path: "")
    let name = try reader.string("name")
    var metadata = Metadata(name: name, owner: caller.user)
    metadata.labels = try reader.stringMap("labels")
    metadata.annotations = try reader.stringMap("annotations")
    metadata.annotations[CellRoutes.runAnnotation] = "attached"
    let cell = Resource(kind: V1.Cell.kind, metadata: metadata, spec: try reader.required("cell"))
    let process = Resource(
      kind: V1.Process.kind, metadata: Metadata(name: name + "/main", owner: caller.user),
      spec: try reader.required("process"))
    try reader.refuseUnknown()
    for field in ["restart", "log", "stdin", "tty", "stop", "keepDescendants"] where process.spec[field] != nil {
      throw APIError.invalid("process.\(field)", "is for declared processes only")
    }
    try gateway.authorize(.exec, kind: V1.Cell.kind, name: name, by: caller)
    try ProcessKind.validate(Typed(expecting: process), nil)
    try gateway.authorize(process, ProcessKind.definition, previous: nil, by: caller)
    try await gateway.refuseGuardedSecrets(in: cell)
    try await gateway.requireApproval(toSupply: process, by: caller)
    let spec = try ProcessSpec(process.spec)
    var command = try driver.configuration("run", process.key, spec)
    do { command.secrets = try await driver.supplies.values.variables(spec.secrets, owner: caller.user) } catch {
      throw APIError(.failedPrecondition, error.message)
    }
    return (try await gateway.create(cell, by: caller), process, command)
  }

  /// - Throws: with the reason when the cell cannot be created at present, and when the client leaves.
  private func untilCreated(_ cell: Resource, _ socket: WebSocket) async throws {
    let uid = cell.metadata.uid
    let events = node.events()
    try await race([
      // The node knows it before the status is on the disk.
      { for await event in events where event == .cellCreated(uid) { return } },
      { [self] in
        let now = try await gateway.store.wait(for: cell) { $0.isDecided && $0.phase != "Creating" }
        if now?.phase == "Running" || now?.phase == "Degraded" { return }
        throw APIError(.failedPrecondition, now?.commonStatus.message ?? "the cell was deleted")
      },
      {
        _ = try await socket.receive()
        throw CancellationError()
      },
      { [self] in
        var last = ""
        while true {
          try await Task.sleep(for: .seconds(1))
          guard let text = driver.supplies.progress(of: [uid])[uid], text != last else { continue }
          try await socket.send([ExecChannel.stderr.rawValue] + "aether: \(text)\n".utf8)
          last = text
        }
      },
    ])
  }

  /// Deletes the cell of a run, or keeps its files and gives up its ports.
  ///
  /// - Returns: `nil` if it is gone.
  @discardableResult
  private func finishRun(in cell: Resource, hasFailed: Bool) async throws -> Resource? {
    while var now = try await gateway.store.find(V1.Cell.self, cell.key), now.metadata.uid == cell.metadata.uid {
      do {
        if hasFailed || now.isDeleting || now.spec.autoRemove == true {
          return try await gateway.store.delete(now.key, uid: now.metadata.uid).resource
        }
        now.spec[.ports] = nil
        now.metadata.annotations[CellRoutes.runAnnotation] = nil
        return try await gateway.store.update(now.untyped, expected: now.metadata.revision)
      } catch {
        switch error {
        case .conflict, .notFound, .replaced, .deleting: continue
        default: throw error
        }
      }
    }
    return nil
  }

  /// Their commands have ended with the last daemon.
  func finishInterruptedRuns() async throws {
    for cell in try await gateway.store.all(kind: V1.Cell.kind)
    where cell.metadata.annotations[CellRoutes.runAnnotation] != nil && gateway.membership.hosts(cell) {
      // A full disk must not keep the daemon from starting; the mark then stays for the next start.
      guard await isPostponed(cell) else { continue }
      Task { repeat { try await Task.sleep(for: .seconds(1)) } while await isPostponed(cell) }
    }
  }

  /// Tries to finish the run. A worker cannot before it has reached its control plane.
  private func isPostponed(_ cell: Resource) async -> Bool {
    do { try await finishRun(in: cell, hasFailed: false) } catch {
      if case StoreError.refused(let refusal) = error { return refusal.code == .unavailable }
    }
    return false
  }
}
