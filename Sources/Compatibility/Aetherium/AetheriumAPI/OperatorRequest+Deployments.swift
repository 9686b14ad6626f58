import Async
import AutomataSchema
import DeviceModel
import DevicesSchema
import Gateway
import JSON
import Model
import PlacementService
import Wiring

/// Commands for devices. Each is answered with "sent", and its result follows as `command_outcome`.
extension OperatorRequest {
  /// Aetherium's device servers get these under other names.
  private static let controls: [String: (event: String, action: PlacedAction)] = [
    "start_execution": ("start_automata", .start), "stop_execution": ("stop_automata", .stop),
    "stop": ("stop_automata", .stop), "pause_execution": ("pause_automata", .pause),
    "resume_execution": ("resume_automata", .resume), "reset_execution": ("reset_automata", .reset),
  ]
  private static let others: Set<String> = [
    "request_state", "black_box_snapshot", "set_variable", "set_input", "black_box_set_input", "trigger_event",
    "black_box_trigger_event", "force_transition", "black_box_force_state", "time_travel_query",
  ]

  /// As for the routes of an automaton.
  private func authorize(_ action: AccessAction, _ deployment: Deployment, needsApproval: Bool) async throws {
    let name = Definition.name(of: deployment.automaton)
    try gateway.authorize(action, kind: V1.Automaton.kind, name: name, by: caller)
    if needsApproval { try await gateway.requireApproval(toAccess: key(V1.Automaton.kind, name), by: caller) }
  }

  private func start(
    _ envelope: CommandEnvelope, on device: String, _ body: @escaping @Sendable () async throws -> Outcome
  ) async throws -> Outcome {
    try await workspace.start(envelope, on: device, after: replied, body)
    return .sent
  }

  func command(_ event: String, _ payload: JSON, _ envelope: CommandEnvelope, _ catalog: Catalog) async throws
    -> Outcome
  {
    guard Self.controls[event] != nil || Self.others.contains(event) else { return .nak("unsupported_command") }
    let deployment = try await deployment(payload)
    let (definition, contract) = (catalog[id: deployment.automaton], contract(of: deployment, catalog))
    var forServer: (event: String, members: JSON) = ("request_state", [:])
    var action: PlacedAction?
    switch event {
    case "request_state", "black_box_snapshot": break
    case "time_travel_query":
      let period = JSON.object([:]).with([
        "after_ts": payload.first("after_ts", "from_ts"), "before_ts": payload.first("before_ts", "to_ts"),
        "limit": payload["limit"],
      ])
      forServer = (event, period)
      guard deployment.isOwn, let definition else { break }
      return try await start(envelope, on: "") {
        .ack(deployment.address.with(["timeline": try await timeline(of: deployment, definition, period)]))
      }
    case "set_variable", "set_input", "black_box_set_input":
      guard let name = payload.first("name", "port", "input")?.stringValue, let value = payload["value"] else {
        return event == "black_box_set_input" ? .nak("invalid_black_box_port") : .invalid("missing_name_or_value")
      }
      if event == "black_box_set_input" {
        let about = payload.members("device_id", "port")
        guard let port = contract["ports"].items.first(where: { $0["name"].text == name }) else {
          return .nak("invalid_black_box_port", about)
        }
        guard port["direction"] == "input" else { return .nak("black_box_port_not_input", about) }
        guard definition?.fits(value, name) != false else { return .nak("invalid_black_box_value", about) }
      }
      let isInput = event != "set_variable" || definition?.variable(name)?["direction"] == "input"
      try await authorize(.send, deployment, needsApproval: !isInput)
      forServer =
        event == "set_variable"
        ? (event, ["name": .string(name), "value": value]) : ("set_input", ["input": .string(name), "value": value])
      action = .set(JSONObject([(name, value)]), areInputs: isInput)
    case "trigger_event", "black_box_trigger_event":
      guard let name = payload.first("event") else { return .invalid("missing_event") }
      guard event == "trigger_event" || contract["emitted_events"].items.contains(name) else {
        return .nak("invalid_black_box_event", payload.members("device_id", "event"))
      }
      try await authorize(.control, deployment, needsApproval: true)
      // The device protocol has no such message.
      guard !deployment.isOwn else { return .nak("unsupported_command", deployment.address) }
      forServer = ("trigger_event", payload.members("event", "data"))
    case "force_transition", "black_box_force_state":
      let state = payload.first("state", "state_id", "to_state").text
      let name = definition?.name(ofState: state) ?? state
      let isObservable = contract["observable_states"].words.contains { (definition?.name(ofState: $0) ?? $0) == name }
      guard event == "force_transition" || isObservable else {
        return .nak("invalid_black_box_state", ["state": .string(state)])
      }
      try await authorize(.control, deployment, needsApproval: true)
      forServer = ("force_state", ["state_id": .string(state)])
      action = .force(state: name)
    default:
      try await authorize(.control, deployment, needsApproval: true)
      forServer.event = Self.controls[event]?.event ?? event
      action = Self.controls[event]?.action
    }
    guard deployment.isOwn, let definition else {
      let message = deployment.address.merged(forServer.members)
      return try await workspace.dispatch(forServer.event, message, envelope, to: deployment.server)
    }
    return try await start(envelope, on: deployment.device) { [action] in
      try await perform(action, definition, on: deployment.device)
    }
  }

  /// - Parameter action: `nil`: only tell the state.
  private func perform(_ action: PlacedAction?, _ definition: Definition, on device: String) async throws -> Outcome {
    let placed =
      if let action {
        try await parts.placements.perform(action, on: definition.resource, device: device)
      } else {
        try await parts.placements.state(of: definition.resource, on: device)
      }
    let deployment = Deployment(placed: placed, definition)
    await workspace.pushStatus(deployment)
    guard action == nil else { return .ack(deployment.address) }
    let state = deployment.json.merged(placed.members("inputs", "outputs")).with([
      "running": .bool(deployment.status == "running"), "execution_cycle": placed["ticks"],
      "observable_state": deployment.json["current_state"], "black_box": definition.contract,
    ])
    return .ack(deployment.address.with(["state": state]))
  }

  // MARK: Deploying

  func deploy(_ payload: JSON, _ envelope: CommandEnvelope, _ catalog: Catalog) async throws -> Outcome {
    guard let id = payload.first("automata_id")?.stringValue, let device = payload.first("device_id")?.stringValue
    else {
      return .invalid("missing_automata_id_or_device_id")
    }
    let own = try await ownDevice(device)
    // An IDE that has not seen the device's server yet names one of its own invention.
    var server = payload["server_id"].text
    if server != Deployment.ownServer, await workspace.servers[server] == nil {
      guard let known = own != nil ? Deployment.ownServer : await workspace.server(ofDevice: device) else {
        return .nak("server_not_found")
      }
      server = known
    }
    guard server != Deployment.ownServer || own != nil else {
      return .nak("device_not_found", payload.members("device_id"))
    }
    try gateway.authorize(.exec, kind: V1.Device.kind, name: device, by: caller)
    if let automaton = payload["automata"], automaton.objectValue != nil {
      do { _ = try await declare(automaton, id: id) } catch let error as APIError where error.code == .invalid {
        let diagnostics: JSON = [
          "errors": .array(error.message.split(separator: "\n").map { .string(String($0)) }), "warnings": [],
        ]
        let report = payload.members("automata_id", "device_id").with([
          "server_id": .string(server), "diagnostics": diagnostics,
        ])
        await workspace.broadcast("deployment_validation", report, to: .gateway, .automata)
        throw error
      }
    }
    guard let definition = try await workspace.readCatalog()[id: id] else { return .error("automata_not_found") }
    let deployment = Deployment(automaton: definition.id, device: device, server: server, status: "pending")
    if let own, deployment.isOwn {
      try await label(own, for: definition)
      _ = try await start(envelope, on: device) {
        try await waitForLoad(of: definition, deployment, until: envelope.deadline)
      }
    } else {
      try await authorize(.control, deployment, needsApproval: true)
      let message = payload.members("device_id").with([
        "automata_id": .string(definition.id), "automata": definition.json,
      ])
      let outcome = try await workspace.dispatch("deploy_automata", message, envelope, to: server)
      guard outcome.status == .ack else { return outcome }
      await workspace.note(deployment)
    }
    return .ack(["deployment": deployment.json])
  }

  /// Replaces what the IDE has deployed there before.
  private func label(_ device: Resource, for definition: Definition) async throws {
    guard let label = definition.label else {
      guard definition.resource.isPlaced, try DeviceTarget(definition.resource.spec).matches(device.metadata) else {
        throw Outcome.invalid(
          "automaton \(definition.name) was not made by the IDE, and runs where its spec.device says")
      }
      return
    }
    try await change(device.key) { device in
      device.metadata.labels = device.metadata.labels.filter { !$0.key.hasPrefix(Definition.labelPrefix) }
      device.metadata.labels[label] = "deployed"
    }
  }

  private func waitForLoad(of definition: Definition, _ deployment: Deployment, until deadline: Timestamp) async throws
    -> Outcome
  {
    while Timestamp.now() < deadline {
      let seen = parts.placements.changes.value
      let placed = await parts.placements.automata(of: caller.user, on: deployment.device).lazy.map { V1.Placement($0) }
        .first {
          $0.name == definition.name && $0.generation ?? 0 >= definition.resource.metadata.generation
        }
      switch placed?.phase ?? "" {
      case "Refused", "Failed":
        let failure = deployment.address.with(["error": placed?[.message], "message": placed?[.message]])
        await workspace.broadcast("deployment_error", failure, to: .automata)
        return .error(placed?[.message].text ?? "", failure)
      // It stays declared, and is loaded when the device is back or its maintenance window opens.
      case "Offline": return .error("device_not_connected", deployment.address)
      case "Waiting": return .error("maintenance_window", deployment.address.with(["message": placed?[.message]]))
      case "Running", "Paused", "Stopped":
        guard placed?.updated == true else { break }
        // Deploying again what has ended starts it anew.
        return try await perform(placed?.phase == "Stopped" ? .start : nil, definition, on: deployment.device)
      default: break
      }
      await parts.placements.changes.wait(atMost: deadline - .now()) { $0 != seen }
      try Task.checkCancellation()
    }
    return .late
  }

  // MARK: Time travel

  func rewind(_ event: String, _ payload: JSON, _ envelope: CommandEnvelope, _ catalog: Catalog) async throws -> Outcome
  {
    guard let time = payload.first("target_timestamp", "target_ts", "timestamp")?.looseInteger, time >= 0 else {
      return .invalid("missing_target_timestamp")
    }
    let (ids, devices) = (payload["deployment_ids"].words, payload["device_ids"].words)
    let chosen =
      event == "rewind_deployment"
      ? [try await deployment(payload)]
      : await workspace.deployments().filter { ids.contains($0.id) || devices.contains($0.device) }
    guard let first = chosen.first else { return .nak("no_deployment_found", payload.members("device_ids")) }
    guard Set(ids).isSubset(of: chosen.map(\.id)) else { return .nak("deployment_not_found") }
    guard chosen.allSatisfy({ $0.server == first.server }), chosen.count <= 256 else {
      return .invalid("a rewind takes up to 256 deployments of one server")
    }
    guard first.isOwn else {
      for deployment in chosen { try await authorize(.control, deployment, needsApproval: true) }
      let isOne = event == "rewind_deployment"
      let message = (isOne ? first.address : ["deployment_ids": .array(chosen.map { .string($0.id) })])
        .with(["target_timestamp": .integer(time)])
      return try await workspace.dispatch(
        isOne ? event : "rewind_deployment_batch", message, envelope, to: first.server)
    }
    let moment = min(Timestamp(milliseconds: time), .now())
    var request = RewindRequest(devices: Set(chosen.map(\.device)).sorted(), time: moment)
    request.automata = chosen.map { Definition.name(of: $0.automaton) }
    let rewind = try await parts.placements.authorized(request, gateway, by: caller)
    return try await start(envelope, on: first.device) {
      let done = try await rewind()
      let results = done["items"].items.map { item -> JSON in
        let definition = catalog.definitions[item["automaton"].text]
        let id = "\(catalog.id(of: item["automaton"].text)):\(item["device"].text)"
        let state = definition?.id(ofNamed: item["state"].text, in: "states") ?? .null
        return [
          "deployment_id": .string(id), "rewound_to": .integer(time), "requested_timestamp": .integer(time),
          "state": ["deployment_id": .string(id), "current_state": state, "variables": item["variables"] ?? [:]],
          "events_replayed": item["eventsReplayed"] ?? 0, "event_cursor_end": item["cursor"] ?? 0,
          "state_fingerprint": item["fingerprint"] ?? "", "source": "local", "device_restore": ["ok": true],
        ]
      }
      guard event == "rewind_network" else { return .ack(results.first ?? [:]) }
      return .ack([
        "rewound_to": .integer(time), "requested_timestamp": .integer(time), "source": "local",
        "results": .array(results),
        "events_replayed": .integer(results.reduce(0) { $0 + $1["events_replayed"].whole }),
        "state_fingerprint": done["fingerprint"] ?? "",
      ])
    }
  }

  /// The IDE steps through snapshots, so one is made for the end of each burst of events.
  func timeline(of deployment: Deployment, _ definition: Definition, _ query: JSON) async throws -> JSON {
    let (limit, after) = (Self.limit(query, default: 500, most: 5000), query["after_ts"]?.looseInteger ?? 0)
    let through = query["before_ts"]?.looseInteger.map { Timestamp(milliseconds: max(0, min($0, 1 << 48))) }
    let records = try await parts.history.records(
      of: key(V1.Device.kind, deployment.device), [.events, .snapshots], from: nil, through: through, limit: 20_000
    ).filter { $0.source == definition.name }
    var (events, snapshots): ([JSON], [JSON]) = ([], [])
    var present: (state: String, variables: JSONObject)?
    for (index, record) in records.enumerated() {
      let fields = JSON.object(record.fields)
      var event: (kind: String, payload: JSON)?
      switch fields["type"].text {
      case "" where record.series == .snapshots:
        present = (fields["state"].text, fields["variables"]?.objectValue ?? [:])
      case "transition":
        present?.state = fields["to"].text
        let fired = definition.transition(record)
        event = (
          "state_changed", fired.members("transition_id").with(["from_state": fired["from"], "to_state": fired["to"]])
        )
      case "input", "output", "variable":
        present?.variables[fields["name"].text] = fields["value"]
        let direction = fields["type"] == "variable" ? "internal" : fields["type"]
        event = ("variable_updated", fields.members("name", "value").with(["direction": direction]))
      case "error", "refused": event = ("deployment_error", ["error": fields["message"] ?? ""])
      case "rewind": event = ("time_travel_rewind_marker", fields.members("to", "message"))
      case "execution": event = ("deployment_status", ["status": fields["message"] ?? ""])
      default: break
      }
      guard record.at.milliseconds >= after else { continue }
      let place: JSON = ["deployment_id": .string(deployment.id), "timestamp": .integer(record.at.milliseconds)]
      if let (kind, payload) = event {
        events.append(place.with(["cursor": .integer(record.cursor), "event": .string(kind), "payload": payload]))
      }
      guard let present, index + 1 == records.count || records[index + 1].at - record.at > .milliseconds(20) else {
        continue
      }
      let state = deployment.address.with([
        "current_state": definition.id(ofNamed: present.state, in: "states"), "variables": .object(present.variables),
      ])
      snapshots.append(place.with(["snapshot_cursor": .integer(record.cursor), "state": state]))
    }
    return [
      "deployment_id": .string(deployment.id), "source": "local", "events": .array(events.suffix(limit)),
      "snapshots": .array(snapshots.suffix(limit)),
    ]
  }

  // MARK: The analyzer

  func analyze(_ payload: JSON, _ envelope: CommandEnvelope, _ catalog: Catalog) async throws -> Outcome {
    let (ids, automata) = (payload["deployment_ids"].words, payload["automata_ids"].words)
    let query = payload.members("after_ts", "before_ts").with([
      "scope": payload.first("scope") ?? "project", "deployment_ids": .array(ids.map { .string($0) }),
      "automata_ids": .array(automata.map { .string($0) }),
      "include_structural": .bool(payload["include_structural"] != false),
      "include_timeline": .bool(payload["include_timeline"] != false),
      "limit": .integer(Int64(Self.limit(payload, default: 1000, most: 5000))),
    ])
    let (all, connections) = (await workspace.deployments(), await workspace.connections())
    let chosen = all.filter {
      (ids.isEmpty || ids.contains($0.id)) && (automata.isEmpty || automata.contains($0.automaton))
    }
    let server = payload.first("server_id")?.stringValue ?? chosen.first?.server ?? Deployment.ownServer
    guard server == Deployment.ownServer else {
      let topology: JSON = [
        "automata": .array(catalog.all.map(\.json)), "deployments": .array(all.map(\.json)),
        "connections": .array(connections),
      ]
      return try await workspace.dispatch("analyzer_query", query.with(["topology": topology]), envelope, to: server)
    }
    return try await start(envelope, on: "") {
      let deployed = Set(chosen.map(\.automaton))
      let definitions = catalog.all.filter {
        deployed.contains($0.id) || (ids.isEmpty && (automata.isEmpty || automata.contains($0.id)))
      }
      var analysis = Analysis(query: query, definitions: definitions, deployments: chosen, connections: connections)
      for deployment in chosen.filter(\.isOwn).prefix(Analysis.timelinesMax) where query["include_timeline"] == true {
        guard let definition = catalog[id: deployment.automaton] else { continue }
        analysis.add(try await timeline(of: deployment, definition, query), of: deployment)
      }
      return .ack(analysis.bundle(at: .now()))
    }
  }
}
