import Async
import ClusterAPI
import CommonSchema
import Gateway
import GuestProtocol
import HTTP
import HTTPServer
import JSON
import MachineRuntime
import MachinesSchema
import Model
import Node
import NodeAPI
import Store
import WebSocket

/// API routes of machines beyond their resources (schemas/machines.yaml).
struct MachineRoutes: Sendable {
  /// `spec.state` by action.
  private static let states: KeyValuePairs = [
    "start": "running", "stop": "stopped", "pause": "paused", "resume": "running", "hibernate": "hibernated",
    "wake": "running", "restart": "running",
  ]

  let gateway: Gateway
  let fleet: MachineFleet

  var all: [Route] {
    [
      Route(.get, "/v1/machines/{name}/state") { try await state(of: V1.Machine.kind, $0, $1) }.with(.needsOnlyStore),
      Route(.get, "/v1/machinesnapshots/{name}/state") { try await state(of: V1.MachineSnapshot.kind, $0, $1) }.with(
        .needsOnlyStore),
      Route(.get, "/v1/machines/{name}/console") { try await attach($0, $1) { try await $0.attachConsole() } },
      Route(.get, "/v1/machines/{name}/api") { try await attach($0, $1) { try await $0.connectAPI() } },
    ]
  }

  var workload: Workload {
    var workload = Workload(
      V1.Machine.kind, logs: .own(logs), exec: .own(exec), copy: .own(copy), ports: .own(forwardPort),
      control: .fromStore(control), usage: .parts)
    workload.alternatives[.scale] = "change a machine's size with aether machine resize"
    workload.describe = { row, resource, _ in
      let machine = Typed<V1.Machine>(expecting: resource)
      row.images = [machine.spec.image].compactMap(\.self)
      row.ports = machine.spec.ports.map { port in
        V1.WorkloadRow.port(
          ClosedRange(firstPort: port.port, count: port.count), port.protocol.rawValue, at: port.hostAddress,
          ClosedRange(firstPort: port.hostPort, count: port.count))
      }
      row.restarts = machine.status.restarts
      // A machine keeps running when its program has exited.
      guard machine.phase == "Running", let process = machine.status.process, process.finishedAt != nil else {
        return
      }
      if process.exitCode != 0 { row.setState("Degraded", message: "its program failed: \(process.message ?? "")") }
    }
    return workload
  }

  private func find(_ context: HTTPContext) async throws -> Typed<V1.Machine> {
    try await gateway.store.get(V1.Machine.self, gateway.key(kind: V1.Machine.kind, context))
  }

  private func use<Value>(_ resource: Typed<V1.Machine>, _ body: (Machine) async throws -> Value) async throws -> Value
  {
    guard let machine = fleet.machine(resource.metadata.uid) else {
      throw APIError(.failedPrecondition, "machine \(resource.metadata.name) has not been created yet")
    }
    do { return try await body(machine) } catch let error as NodeError {
      throw APIError(.failedPrecondition, error.description)
    }
  }

  @Sendable private func control(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    var reader = try FieldReader(await request.document(), path: "")
    let action = try reader.string("action")
    try reader.refuseUnknown()
    guard let state = Self.states.first(where: { $0.key == action })?.value else {
      throw APIError.invalid(
        "action", "is \"\(action.prefix(80))\"", accepted: Self.states.map(\.key).joined(separator: ", "))
    }
    var attempts = 10
    while true {
      var machine = try await find(context)
      if action == "restart", machine.spec.state == .running {
        if try await !gateway.relay(action: action, of: machine.untyped, context) {
          await gateway.controller.restart(machine.metadata.uid)
        }
        return .resource(machine.untyped)
      }
      if action == "restart", machine.spec.state != .stopped {
        throw APIError(
          .failedPrecondition,
          "machine \(machine.metadata.name) is \(machine.spec.state); start it or stop it first")
      }
      if machine.spec.state == .stopped, !["start", "stop", "restart"].contains(action) {
        throw APIError(
          .failedPrecondition, "machine \(machine.metadata.name) is stopped; aether machine start boots it")
      }
      machine.spec[.state] = .string(state)
      attempts -= 1
      do {
        return .resource(
          try await gateway.declare(machine.untyped, expected: machine.metadata.revision, isControl: true))
      } catch StoreError.conflict where attempts > 0 {}
    }
  }

  private func state(of kind: String, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    return .resource(try await settling(gateway.store.get(gateway.key(kind: kind, context))))
  }

  /// The resource when it has settled, or after a second.
  private func settling(_ resource: Resource) async throws -> Resource {
    if resource.isSettled { return resource }
    try await withTimeout(.seconds(1)) { try await gateway.store.wait(for: resource) { $0.isSettled } }
    return try await gateway.store.get(resource.key)
  }

  @Sendable private func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let log = try LogRequest(request, further: ["console"], hasPrevious: true)
    let wantsConsole = try request.queryFlag("console")
    let resource = try await find(context)
    if log.isPrevious {
      guard let lines = try await use(resource, { await $0.readPreviousConsole(log.query) }) else {
        throw APIError(
          .failedPrecondition, "machine \(resource.metadata.name) has no previous log: it has not shut down yet")
      }
      return log.response(lines) {}
    }
    let isConsole = wantsConsole || resource.spec.process == nil
    let lines = try await use(resource) {
      isConsole ? try await $0.readConsole(log.query) : try await $0.readLog(process: MachineSpec.processID, log.query)
    }
    return log.response(lines) {
      try await gateway.store.wait(for: resource.untyped) {
        !isConsole && Typed<V1.Machine>(expecting: $0).status.process?.finishedAt != nil
      }
    }
  }

  @Sendable private func copy(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let copy = try CopyRequest(request)
    return try await copy.response(use(find(context)) { try await $0.exec(copy.process.unconfined) })
  }

  @Sendable private func forwardPort(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let wanted = try PortRequest(request)
    return try await wanted.response(in: use(find(context)) { $0.id }, of: fleet.node)
  }

  private func attach(
    _ request: HTTPRequest, _ context: HTTPContext,
    _ open: @escaping @Sendable (Machine) async throws -> any CommandSession
  ) async throws -> HTTPResponse {
    try request.checkQuery([])
    let resource = try await find(context)
    return try WebSocketUpgrade.response(to: request, configuration: ExecConnection.configuration) { socket in
      let exit: JSON
      do { exit = await ExecConnection.run(try await use(resource, open), socket) } catch {
        exit = APIError(wrapping: error).json()
      }
      try await socket.send([ExecChannel.exit.rawValue] + exit.bytes())
    }
  }

  @Sendable private func exec(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try ExecConnection.checkQuery(of: request, further: ["entrypoint", "remove"])
    let command = try ExecConnection.command(of: request, usesEntryPoint: request.queryFlag("entrypoint")).unconfined
    let (hasInput, removes) = (try ExecConnection.hasInput(request), try request.queryFlag("remove"))
    let resource = try await find(context)
    if removes {
      try gateway.authorize(.delete, kind: V1.Machine.kind, name: resource.metadata.name, by: context.caller())
      try await gateway.requireApproval(toDelete: resource.key, by: context.caller())
    }
    return try await ExecConnection.response(to: request) { client in
      var exit: JSON
      do {
        try await untilStarted(resource, client, showsProgress: command.terminal != nil)
        exit = try await use(resource) { machine in
          try await client.send(.ready, [])
          return await ExecConnection.run(command, hasInput: hasInput, client) { () throws(NodeError) in
            try await machine.exec(command)
          }
        }
      } catch { exit = APIError(wrapping: error).json() }
      if removes {
        // In a task of its own, which the end of the connection does not cancel.
        try await Task {
          do { _ = try await gateway.store.delete(resource.key, uid: resource.metadata.uid) } catch StoreError.notFound
          {}
          try await gateway.store.wait(for: resource.untyped)
        }.value
      }
      return exit
    }
  }

  private func untilStarted(_ resource: Typed<V1.Machine>, _ client: any ExecClient, showsProgress: Bool) async throws {
    var (now, shown) = (try await settling(resource.untyped), "")
    while !now.isSettled {
      try await client.requirePresence()
      if showsProgress, now.commonStatus.message ?? "" != shown {
        shown = now.commonStatus.message ?? ""
        try await client.send(.stderr, Array("aether: \(shown)\n".utf8))
      }
      now = try await settling(now)
    }
    let status = Typed<V1.Machine>(expecting: now).status
    if now.phase == "Failed" || now.phase == "BackOff" || status.lacksDependency {
      throw APIError(.failedPrecondition, status.message ?? "")
    }
  }
}
