import AutomataSchema
import DeviceModel
import DevicesSchema
import JSON
import Model
import Store
import Wiring

/// The daemon's own devices, automata and records in Aetherium's shapes.
extension Workspace {
  private static let supportedCommands: JSON = [
    "deploy", "start_execution", "stop_execution", "pause_execution", "resume_execution", "reset_execution",
    "set_input",
    "set_variable", "request_state", "black_box_describe", "black_box_snapshot", "black_box_set_input",
    "black_box_force_state", "time_travel_query", "rewind_deployment",
  ]

  /// Parses only what has changed.
  @discardableResult
  func readCatalog() async throws -> Catalog {
    var definitions: [String: Definition] = [:]
    for automaton in try await parts.store.all(V1.Automaton.self, owner: owner) where !automaton.isDeleting {
      let resource = automaton.untyped
      let known = catalog.definitions[resource.metadata.name]
      let isSame = known.flatMap { Typed<V1.Automaton>($0.resource) }?.spec.source == automaton.spec.source
      guard let document = isSame ? known?.document : try? parts.automata.editorDocument(of: resource) else { continue }
      definitions[resource.metadata.name] = Definition(resource: resource, document: document)
    }
    catalog = Catalog(definitions: definitions)
    return catalog
  }

  /// The daemon's own first.
  func deployments(on device: String? = nil) async -> [Deployment] {
    let own = await parts.placements.automata(of: owner, on: device).compactMap { placed in
      catalog.definitions[placed["name"].text].map { Deployment(placed: placed, $0) }
    }
    let others = servers.values.flatMap(\.deployments.values).filter { device == nil || $0.device == device }
    return own + others.sorted { $0.id < $1.id }
  }

  func devices() async throws -> [JSON] {
    let assigned = Dictionary(grouping: ownDeployments.values, by: \.device).mapValues { $0.min { $0.id < $1.id } }
    let own = try await parts.store.all(kind: V1.Device.kind, owner: owner).filter { !$0.isDeleting }.map {
      device -> JSON in
      let (name, status, labels) = (device.metadata.name, device.status, device.metadata.labels)
      let transport = status["transport"] ?? .null
      return [
        "id": .string(name), "name": .string(name), "server_id": .string(Deployment.ownServer),
        "status": device.phase != "Online" ? "offline" : status["healthy"] == false ? "error" : "online",
        "connector_id": transport, "connector_type": transport, "transport": transport,
        "link": status["address"] ?? .null,
        "address": status["address"] ?? .null, "last_seen": status["lastSeen"] ?? .null,
        "target_profile": status["profile"] ?? .null, "engine_version": status["firmware"]?["version"] ?? .null,
        "error": device.phase == "Online" ? status["problems"].items.first ?? .null : .null,
        "supported_commands": Self.supportedCommands,
        "assigned_automata_id": assigned[name]??.json["automata_id"] ?? .null,
        "tags": .array(labels.map { "\($0.key)=\($0.value)" }.sorted().map { .string($0) }),
      ]
    }
    return own + servers.sorted { $0.key < $1.key }.flatMap { $0.value.listedDevices }
  }

  func serverList() -> [JSON] {
    let own: JSON = [
      "server_id": .string(Deployment.ownServer), "name": "Aether", "status": "online", "gateway_link": [:],
    ]
    return [own] + servers.sorted { $0.key < $1.key }.map(\.value.json)
  }

  func connections() async -> [JSON] {
    let figures = await parts.placements.connections(of: owner)
    return catalog.bindings.map { binding in
      let own = figures.first {
        $0["to"]?["automaton"].text == binding.target.name && $0["to"]?["input"].text == binding.input
      }
      let transform = binding.declared["transform"].flatMap { $0 == "none" ? nil : $0 }
      let time = own?["valueAt"]?.stringValue.flatMap(Timestamp.init)
      return [
        "id": .string(binding.id), "source_automata": .string(catalog.id(of: binding.source)),
        "source_output": .string(binding.output), "target_automata": .string(binding.target.id),
        "target_input": .string(binding.input), "transform": transform ?? .null, "enabled": true,
        "binding_type": transform == nil ? "direct" : "transform",
        "created_at": .integer(binding.target.resource.metadata.createdAt.milliseconds),
        "runtime": [
          "last_value": own?["value"] ?? .null, "last_value_timestamp": time.map { .integer($0.milliseconds) } ?? .null,
          "message_count": own?["delivered"] ?? 0, "error_count": own?["failed"] ?? 0,
          "last_error": own?["lastError"] ?? .null,
          "average_latency_ms": own?["latencyMilliseconds"]?["average"] ?? .null,
          "max_latency_ms": own?["latencyMilliseconds"]?["max"] ?? .null,
        ],
      ]
    }
  }

  // MARK: Pushing what has changed

  /// Later in a large fleet, whose lists are long.
  func refreshSoon() {
    guard !members.isEmpty, !Swift.exchange(&isRefreshDue, with: true) else { return }
    Task {
      try? await Task.sleep(for: .milliseconds(100 + (lists["device_list"]?["devices"]).items.count / 2))
      isRefreshDue = false
      try? await refresh()
    }
  }

  func refresh() async throws {
    try await readCatalog()
    outputs = outputs.filter { catalog.definitions[$0.key] != nil }
    let present = await deployments().filter(\.isOwn)
    let before = Swift.exchange(&ownDeployments, with: Dictionary(present.map { ($0.id, $0) }) { first, _ in first })
    let gone = before.values.filter { ownDeployments[$0.id] == nil }
    for deployment in gone { pushStatus(Deployment(json: deployment.json.with(["status": "stopped"]))) }
    for deployment in present where before[deployment.id]?.status != deployment.status {
      pushStatus(deployment)
      if deployment.status == "running" { feed(deployment) }
    }
    if !gone.isEmpty {
      broadcast("deployment_list", ["deployments": .array(await deployments().map(\.json))], to: .automata)
    }
    pushIfChanged("automata_list", ["automata": .array(catalog.all.map(\.json))], to: .automata)
    pushIfChanged("server_list", ["servers": .array(serverList())], to: .gateway)
    pushIfChanged("device_list", ["devices": .array(try await devices())], to: .gateway)
    await pushConnections()
  }

  private func pushIfChanged(_ event: String, _ payload: JSON, to topic: Topic) {
    if lists.updateValue(payload, forKey: event) != payload { broadcast(event, payload, to: topic) }
  }

  private func pushConnections() async {
    let all = await connections()
    let present = all.map { $0.with(["runtime": nil]) }
    let before = lists.updateValue(.array(present), forKey: "connection_list").items
    guard present != before else { return }
    for connection in present where !before.contains(connection) {
      let isNew = !before.contains { $0["id"] == connection["id"] }
      broadcast(isNew ? "connection_created" : "connection_updated", connection, to: .gateway)
    }
    for connection in before where !present.contains(where: { $0["id"] == connection["id"] }) {
      broadcast("connection_deleted", connection, to: .gateway)
    }
    broadcast("connection_list", ["connections": .array(all)], to: .automata)
  }

  func pushStatus(_ deployment: Deployment) {
    let payload = deployment.json.with(["timestamp": .integer(Timestamp.now().milliseconds)])
    broadcast("deployment_status", payload, to: .automata)
  }

  func push(_ record: DeviceRecord, of device: String) async {
    let (fields, time) = (JSON.object(record.fields), JSON.integer(record.at.milliseconds))
    if record.series == .logs {
      let line = fields.with([
        "device_id": .string(device), "server_id": .string(Deployment.ownServer), "timestamp": time,
      ])
      return broadcast("device_log", line, to: .gateway)
    }
    guard let definition = catalog.definitions[record.source] else { return }
    let about = Deployment(automaton: definition.id, device: device, server: Deployment.ownServer, status: "").address
      .with(["timestamp": time])
    switch fields["type"].text {
    case "transition":
      let fired = about.merged(definition.transition(record))
      let variables = await deployments(on: device).first { $0.id == about["deployment_id"].text }?.json["variables"]
      let changed = about.with([
        "from_state": fired["from"], "to_state": fired["to"], "transition_id": fired["transition_id"],
        "variables": variables ?? [:],
      ])
      broadcast("state_changed", changed, to: .gateway, .automata)
      broadcast("transition_fired", fired, to: .automata)
    case "input", "output", "variable":
      let direction = fields["type"] == "variable" ? "internal" : fields["type"]
      let update = about.merged(fields.members("name", "value")).with(["direction": direction])
      broadcast("variable_updated", update, to: .gateway, .automata)
      if direction == "input" { broadcast("input_changed", update, to: .automata) }
      if direction == "output" { carry(fields["value"] ?? .null, from: definition, fields["name"].text, isOwn: true) }
    case "error":
      broadcast(
        "deployment_error", about.with(["error": fields["message"], "message": fields["message"]]), to: .automata)
      broadcast(
        "alert", about.with(["type": "lua_error", "severity": "error", "message": fields["message"]]), to: .gateway)
    case "loaded", "refused":
      let isLoaded = fields["type"] == "loaded"
      let transfer = about.with([
        "stage": isLoaded ? "completed" : "failed", "success": .bool(isLoaded),
        "error": isLoaded ? nil : fields["message"],
      ])
      broadcast("deployment_transfer", transfer, to: .gateway, .automata)
    default: break
    }
  }

  // MARK: Connections with device servers

  /// Carries a value where one end of a connection is on a device server. Placements carry the rest.
  func carry(_ value: JSON, from source: Definition, _ output: String, isOwn: Bool) {
    guard !servers.isEmpty, source.variable(output)?["direction"] == "output" else { return }
    outputs[source.name, default: [:]][output] = value
    for binding in catalog.bindings where binding.source == source.name && binding.output == output {
      let targets = servers.values.flatMap(\.deployments.values) + (isOwn ? [] : Array(ownDeployments.values))
      for target in targets where target.automaton == binding.target.id { deliver(value, binding, to: target) }
    }
  }

  /// Gives an automaton that has started the last values of those connections.
  func feed(_ target: Deployment) {
    for binding in catalog.bindings where binding.target.id == target.automaton {
      let id = catalog.id(of: binding.source)
      let own = ownDeployments.values.first { $0.automaton == id }
      guard own == nil || !target.isOwn else { continue }
      let value = outputs[binding.source]?[binding.output] ?? own?.json["variables"]?[binding.output]
      if let value { deliver(value, binding, to: target) }
    }
  }

  private func deliver(_ value: JSON, _ binding: Binding, to target: Deployment) {
    guard let value = binding.transformed(value), ["running", "paused"].contains(target.status) else { return }
    guard target.isOwn else {
      servers[target.server]?.member?.push(
        "set_input", target.address.with(["input": .string(binding.input), "value": value]))
      return
    }
    let isIdle = waitingInputs[target.id] == nil
    // The device gets the last value of each input, however fast they come.
    waitingInputs[target.id, default: [:]][binding.input] = value
    guard isIdle else { return }
    Task {
      while let values = waitingInputs.updateValue([:], forKey: target.id), !values.isEmpty {
        _ = try? await parts.placements.perform(
          .set(values, areInputs: true), on: binding.target.resource, device: target.device)
      }
      waitingInputs[target.id] = nil
    }
  }
}

extension Definition {
  /// With the IDE's ids.
  func transition(_ record: DeviceRecord) -> JSON {
    [
      "from": id(ofNamed: record.fields["from"].text, in: "states"),
      "to": id(ofNamed: record.fields["to"].text, in: "states"),
      "transition_id": id(ofNamed: record.fields["transition"].text, in: "transitions"),
      "timestamp": .integer(record.at.milliseconds),
    ]
  }
}
