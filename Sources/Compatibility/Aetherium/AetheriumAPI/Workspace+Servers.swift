import Bytes
import Crypto
import JSON
import Logging
import Model
import System

/// A device server of Aetherium Automata that has joined, now or earlier.
struct DeviceServer {
  struct Command {
    var event: String
    var payload: JSON
    var envelope: CommandEnvelope
  }

  static let countMax = 32
  static let devicesMax = 1024
  static let deploymentsMax = 1024
  static let outboxMax = 128
  /// Of what is kept of a device or a deployment.
  static let recordBytesMax = 16 << 10

  let id: String
  var member: Member?
  var connectedAt: JSON = .null
  var heartbeatAt: JSON = .null
  var link: JSON = [:]
  var devices: [JSON] = []
  var deployments: [String: Deployment] = [:]
  var outbox: [Command] = []

  var json: JSON {
    [
      "server_id": .string(id), "status": member == nil ? "offline" : "online", "connected_at": connectedAt,
      "last_heartbeat": heartbeatAt, "gateway_link": link,
    ]
  }

  var listedDevices: [JSON] {
    devices.map { $0.with(["server_id": .string(id), "status": member == nil ? "offline" : $0["status"]]) }
  }

  /// Takes over what the server tells of a deployment, within the bounds.
  mutating func update(_ report: JSON) -> Deployment? {
    guard let automaton = report["automata_id"]?.stringValue, let device = report["device_id"]?.stringValue else {
      return nil
    }
    var deployment = Deployment(automaton: automaton, device: device, server: id, status: "pending")
    guard deployments[deployment.id] != nil || deployments.count < Self.deploymentsMax else { return nil }
    deployment = deployments[deployment.id] ?? deployment
    let told = report.members("status", "deployed_at", "current_state", "error", "deployment_metadata").inSnakeCase()
    deployment.json = deployment.json.merged(told).with([
      "variables": (deployment.json["variables"] ?? [:]).merged(report["variables"] ?? [:])
    ])
    if deployment.status == "loading" { deployment.json = deployment.json.with(["status": "deploying"]) }
    if told["status"] != nil, deployment.status != "error" { deployment.json = deployment.json.with(["error": .null]) }
    guard deployment.json.bytes().count <= Self.recordBytesMax else { return nil }
    deployments[deployment.id] = deployment
    return deployment
  }
}

/// The topic `server:gateway`.
extension Workspace {
  private static let transitionsMax = 2000

  func admit(server id: String) throws(APIError) {
    guard id != Deployment.ownServer, id.utf8.count <= 128 else {
      throw .invalid(
        "server_id", "is \"\(id.prefix(80))\"", accepted: "up to 128 bytes, and not \(Deployment.ownServer)")
    }
    guard servers[id] == nil, servers.count >= DeviceServer.countMax else { return }
    let unused = servers.values.filter { $0.member == nil && $0.outbox.isEmpty }
    guard let oldest = unused.min(by: { $0.heartbeatAt.text() < $1.heartbeatAt.text() }) else {
      throw APIError(.failedPrecondition, "an owner has up to \(DeviceServer.countMax) device servers")
    }
    servers[oldest.id] = nil
  }

  /// Replaces a server with the same id, and sends what has waited for it.
  func connect(server member: Member) {
    if let earlier = servers[member.server]?.member {
      leave(earlier)
      earlier.outgoing.send(earlier.join.answered("phx_close", [:]))
    }
    expireCommands()
    var server = servers[member.server] ?? DeviceServer(id: member.server)
    server.member = member
    server.connectedAt = .string(Timestamp.now().description)
    server.heartbeatAt = server.connectedAt
    let waiting = Swift.exchange(&server.outbox, with: [])
    servers[server.id] = server
    // Before they are sent, so that none is sent twice.
    saveServers()
    for command in waiting { send(command, to: member) }
    refreshSoon()
  }

  func disconnect(server member: Member) {
    guard servers[member.server]?.member === member else { return }
    servers[member.server]?.member = nil
    saveServers()
    refreshSoon()
  }

  // MARK: Commands

  func dispatch(_ event: String, _ payload: JSON, _ envelope: CommandEnvelope, to id: String) throws -> Outcome {
    expireCommands()
    guard let server = servers[id] else { return .nak("server_not_found") }
    let command = DeviceServer.Command(event: event, payload: payload, envelope: envelope)
    if let member = server.member {
      send(command, to: member)
      return .sent
    }
    guard server.outbox.count < DeviceServer.outboxMax, payload.bytes().count <= 256 << 10 else {
      return .nak("outbox_full", ["server_id": .string(id)])
    }
    servers[id]?.outbox.append(command)
    do { try writeServers() } catch {
      servers[id]?.outbox.removeLast()
      throw APIError(.unavailable, "the command cannot be stored: \(error)")
    }
    Task {
      try? await Task.sleep(for: envelope.deadline - .now() + .milliseconds(1))
      expireCommands()
    }
    return .ack(["status": "queued"])
  }

  private func send(_ command: DeviceServer.Command, to member: Member) {
    member.push(command.event, command.payload.with(["envelope": command.envelope.json]))
    log(
      "dispatch_command", source: "server_channel",
      [
        "server_id": .string(member.server), "event": .string(command.event),
        "command_id": command.envelope.json["command_id"] ?? .null,
      ])
  }

  private func expireCommands() {
    let now = Timestamp.now()
    let late = servers.values.flatMap(\.outbox).filter { $0.envelope.deadline <= now }
    guard !late.isEmpty else { return }
    for id in servers.keys { servers[id]?.outbox.removeAll { $0.envelope.deadline <= now } }
    saveServers()
    for command in late { tell(command.envelope.event(.late)) }
  }

  func queuedCommands() -> Int {
    expireCommands()
    return servers.values.reduce(0) { $0 + $1.outbox.count }
  }

  /// A device of a server has one automaton.
  func note(_ deployment: Deployment) {
    let others = servers[deployment.server]?.deployments.filter { $0.value.device != deployment.device } ?? [:]
    servers[deployment.server]?.deployments = others
    _ = servers[deployment.server]?.update(deployment.json)
    saveServers()
  }

  /// The server of a device that is not the daemon's own.
  func server(ofDevice device: String) -> String? {
    let known = servers.values.filter { $0.devices.contains { $0["id"].text == device } }
    return (known.first { $0.member != nil } ?? known.first)?.id
  }

  // MARK: Events

  func take(_ event: String, _ given: JSON, from member: Member) async -> Reply? {
    let id = member.server
    let payload = given.with(["server_id": .string(id)])
    guard servers[id]?.member === member else { return .error("unmatched topic") }
    switch event {
    case "heartbeat":
      let now = Timestamp.now()
      let times: JSON = [
        "gateway_received_at_ms": .integer(now.milliseconds), "gateway_sent_at_ms": .integer(now.milliseconds),
      ]
      let link = given.members("server_sent_at_ms", "round_trip_latency_ms", "heartbeat_interval_ms", "clock_skew_ms")
      servers[id]?.heartbeatAt = .string(now.description)
      if link.bytes().count <= 1024 { servers[id]?.link = link.merged(times) }
      broadcast("server_link_status", payload.merged(times), to: .gateway)
      return Reply(times.with(["status": "ok"]))
    case "device_update":
      guard let devices = given["devices"]?.arrayValue, devices.count <= DeviceServer.devicesMax,
        devices.allSatisfy({ $0["id"]?.stringValue != nil && $0.bytes().count <= DeviceServer.recordBytesMax })
      else { return .error("invalid_payload") }
      servers[id]?.devices = devices
      broadcast("devices_updated", payload.with(["timestamp": .string(Timestamp.now().description)]), to: .gateway)
      refreshSoon()
    case "device_alert": broadcast("alert", payload, to: .gateway)
    case "device_log": broadcast(event, payload, to: .gateway)
    case "connector_status":
      log(event, source: "server_channel", payload)
      broadcast(event, payload, to: .gateway)
    case "deployment_transfer", "deployment_validation":
      if event == "deployment_validation" { log(event, source: "server_channel", payload) }
      broadcast(event, payload, to: .gateway, .automata)
    case "deployment_error": broadcast(event, payload, to: .automata)
    case "command_outcome": tell(payload)
    case "deployment_inventory":
      guard let reports = given["deployments"]?.arrayValue else { return .error("invalid_payload") }
      let before = servers[id]?.deployments ?? [:]
      servers[id]?.deployments = [:]
      for report in reports.prefix(DeviceServer.deploymentsMax) {
        guard let deployment = servers[id]?.update(report) else { continue }
        if deployment.status == "running", before[deployment.id]?.status != "running" { feed(deployment) }
      }
      broadcast("deployment_list", ["deployments": .array(await deployments().map(\.json))], to: .automata)
    case "deployment_status":
      let report = completed(payload)
      let before = servers[id]?.deployments["\(report["automata_id"].text):\(report["device_id"].text)"]?.status
      if let deployment = servers[id]?.update(report), deployment.status == "running", before != "running" {
        feed(deployment)
      }
      broadcast(event, payload, to: .automata)
    case "state_changed", "transition_fired", "variable_updated", "output_changed":
      takeChange(event, completed(payload))
    default: return .error("unsupported_event")
    }
    return nil
  }

  private func takeChange(_ event: String, _ payload: JSON) {
    let (id, address) = (payload["server_id"].text, payload.members("automata_id", "device_id"))
    switch event {
    case "state_changed":
      _ = servers[id]?.update(address.with(["current_state": payload["to_state"], "variables": payload["variables"]]))
      noteTransition(payload.with(["from": payload["from_state"], "to": payload["to_state"]]))
      broadcast(event, payload, to: .gateway, .automata)
    case "transition_fired":
      noteTransition(payload)
      broadcast(event, payload, to: .automata)
    default:
      guard let name = payload.first("name", "output")?.stringValue, let value = payload["value"] else { return }
      let deployment = servers[id]?.update(address.with(["variables": .object(JSONObject([(name, value)]))]))
      if event == "variable_updated" { broadcast(event, payload, to: .gateway, .automata) }
      if let source = deployment.flatMap({ catalog[id: $0.automaton] }) {
        carry(value, from: source, name, isOwn: false)
      }
    }
  }

  /// Some events name only the deployment, or only the device.
  private func completed(_ payload: JSON) -> JSON {
    let known = servers[payload["server_id"].text]?.deployments ?? [:]
    guard payload.first("automata_id") == nil || payload.first("device_id") == nil else { return payload }
    let found = known[payload["deployment_id"].text] ?? known.values.first { $0.device == payload["device_id"].text }
    return payload.merged(found?.address ?? [:])
  }

  /// A server tells each one twice, with `state_changed` and with `transition_fired`.
  private func noteTransition(_ payload: JSON) {
    let transition = payload.members("automata_id", "device_id", "from", "to", "transition_id")
    let isSecond = payload["to_state"] == nil
    guard transition.bytes().count <= 2048 else { return }
    if isSecond, let index = transitions.lastIndex(where: { $0["device_id"] == transition["device_id"] }),
      transitions[index]["told"] == 1, transitions[index]["transition_id"] == transition["transition_id"]
    {
      transitions[index] = transitions[index].with(["told": nil])
      return
    }
    transitions.append(
      transition.with(["timestamp": .integer(Timestamp.now().milliseconds), "told": isSecond ? nil : 1]))
    if transitions.count > Self.transitionsMax { transitions.removeFirst() }
  }

  // MARK: The file

  private var path: String { "\(parts.folder)/\(Hex.encode(Digest.sha256(owner.utf8).prefix(16))).json" }

  func readServers() -> [String: DeviceServer] {
    guard Files.exists(path) else { return [:] }
    guard
      let stored = try? JSON.parse(
        Files.read(path, limit: 1 << 31), limits: JSONLimits(depthMax: 128, sizeMax: 1 << 31))
    else {
      Logger("aetherium").error("cannot read the device servers and their commands", ["path": .string(path)])
      return [:]
    }
    var servers: [String: DeviceServer] = [:]
    for item in stored.arrayValue ?? [] {
      var server = DeviceServer(id: item["server_id"].text)
      (server.connectedAt, server.heartbeatAt) = (item["connected_at"] ?? .null, item["last_heartbeat"] ?? .null)
      server.devices = item["devices"].items
      for report in item["deployments"].items { _ = server.update(report) }
      server.outbox = item["outbox"].items.map {
        let envelope = CommandEnvelope(
          json: $0["envelope"] ?? [:], deadline: Timestamp(milliseconds: $0["deadline"].whole))
        return DeviceServer.Command(event: $0["event"].text, payload: $0["payload"] ?? [:], envelope: envelope)
      }
      servers[server.id] = server
    }
    return servers
  }

  private func saveServers() {
    do { try writeServers() } catch {
      Logger("aetherium").error("cannot store the device servers", ["error": .string(error.description)])
    }
  }

  private func writeServers() throws(SystemError) {
    let items = servers.values.map { server in
      let outbox = server.outbox.map { command -> JSON in
        [
          "event": .string(command.event), "payload": command.payload, "envelope": command.envelope.json,
          "deadline": .integer(command.envelope.deadline.milliseconds),
        ]
      }
      return server.json.with([
        "devices": .array(server.devices), "deployments": .array(server.deployments.values.map(\.json)),
        "outbox": .array(outbox),
      ])
    }
    try Files.replace(path, with: JSON.array(items).bytes(), mode: 0o600, durable: true)
  }
}
