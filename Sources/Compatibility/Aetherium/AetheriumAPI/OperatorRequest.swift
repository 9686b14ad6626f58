import AutomataSchema
import DevicesSchema
import Gateway
import JSON
import Model
import Store
import Wiring

/// One message of the IDE. That its caller may read all devices and automata was checked when it joined.
struct OperatorRequest: Sendable {
  let gateway: Gateway
  let caller: Caller
  let workspace: Workspace
  /// Ends when the reply has been sent.
  let replied: AsyncStream<Void>

  var parts: Workspace.Parts { workspace.parts }
  func key(_ kind: String, _ name: String) -> ResourceKey { ResourceKey(owner: caller.user, kind: kind, name: name) }

  static func limit(_ payload: JSON, default count: Int, most: Int) -> Int {
    payload["limit"]?.looseInteger.flatMap { $0 > 0 ? Int(min($0, Int64(most))) : nil } ?? count
  }

  func askGateway(_ event: String, _ payload: JSON) async throws -> Reply {
    switch event {
    case "ping": return Reply(["response": "pong", "timestamp": .string(Timestamp.now().description)])
    case "list_devices": return Reply(["devices": .array(try await workspace.devices())])
    case "list_servers": return Reply(["servers": .array(await workspace.serverList())])
    case "list_events", "list_recent_events":
      let cursor = event == "list_events" ? payload["cursor"]?.looseInteger ?? 0 : nil
      let limit = Self.limit(payload, default: 100, most: 1000)
      return Reply(["events": .array(await workspace.events(after: cursor, limit: limit))])
    case "outbox_status": return Reply(["queued_commands": .integer(Int64(await workspace.queuedCommands()))])
    default: return .error("unsupported_command")
    }
  }

  func askAutomata(_ event: String, _ message: JSON) async throws -> Workspace.Answer {
    let catalog = try await workspace.readCatalog()
    if let reply = try await read(event, message.merged(message["payload"]?.inSnakeCase() ?? [:]), catalog) {
      return .init(reply: reply)
    }
    let envelope: CommandEnvelope
    do { envelope = try CommandEnvelope(event, message, user: caller.account, now: .now()) } catch {
      return .init(reply: Reply(["status": "ERROR", "reason": .string(error.reason ?? "")], isOK: false))
    }
    return await workspace.once(envelope, by: caller.account) {
      guard envelope.deadline > .now() else { return .init(reply: envelope.reply(.late)) }
      do { return .init(reply: envelope.reply(try await carryOut(event, message, envelope, catalog))) } catch {
        if let outcome = error as? Outcome { return .init(reply: envelope.reply(outcome)) }
        let refusal = APIError(wrapping: error)
        return .init(reply: envelope.reply(.error(refusal)), refusal: refusal)
      }
    }
  }

  /// - Returns: `nil` for a command.
  private func read(_ event: String, _ payload: JSON, _ catalog: Catalog) async throws -> Reply? {
    switch event {
    case "list_automata": return Reply(["automata": .array(catalog.all.map(\.json))])
    case "get_automata":
      return catalog[id: payload["id"].text].map { Reply(["automata": $0.json]) } ?? .error("not_found")
    case "list_deployments": return Reply(["deployments": .array(await workspace.deployments().map(\.json))])
    case "list_connections": return Reply(["connections": .array(await workspace.connections())])
    case "get_automata_connections":
      let (all, id) = (await workspace.connections(), payload["automata_id"])
      return Reply([
        "incoming": .array(all.filter { $0["target_automata"] == id }),
        "outgoing": .array(all.filter { $0["source_automata"] == id }),
      ])
    case "get_deployment", "get_variables", "black_box_describe":
      guard let deployment = try? await deployment(payload) else { return .error("not_found") }
      if event == "get_deployment" { return Reply(["deployment": deployment.json]) }
      if event == "get_variables" { return Reply(deployment.json.members("variables")) }
      let described = deployment.address.merged(deployment.json.members("status", "deployment_metadata")).with([
        "observable_state": deployment.json["current_state"], "black_box": contract(of: deployment, catalog),
      ])
      return Reply(["black_box": described])
    case "get_transition_history":
      let history = try await transitions(on: payload["device_id"].text, catalog)
      return Reply(["history": .array(history.suffix(Self.limit(payload, default: 100, most: 1000)).reversed())])
    case "get_transition_stats":
      var counts: JSONObject = [:]
      for deployment in await workspace.deployments().filter({ $0.automaton == payload["automata_id"].text }).prefix(64)
      {
        for fired in try await transitions(on: deployment.device, catalog)
        where fired["automata_id"] == payload["automata_id"] && fired["from"] == payload["from_state"] {
          let id = fired["transition_id"].map { $0.stringValue ?? $0.text() } ?? ""
          counts[id] = .integer(counts[id].whole + 1)
        }
      }
      return Reply(["stats": .object(counts)])
    default: return nil
    }
  }

  /// Oldest first.
  private func transitions(on device: String, _ catalog: Catalog) async throws -> [JSON] {
    let others = await workspace.transitions.filter { $0["device_id"].text == device }.map { $0.with(["told": nil]) }
    guard others.isEmpty, try await ownDevice(device) != nil else { return others }
    let records = try await parts.history.records(
      of: key(V1.Device.kind, device), [.events], from: nil, through: nil, limit: 5000)
    return records.filter { $0.fields["type"] == "transition" }.compactMap { record in
      catalog.definitions[record.source].map {
        $0.transition(record).with(["automata_id": .string($0.id), "device_id": .string(device)])
      }
    }
  }

  func ownDevice(_ name: String) async throws -> Resource? {
    ResourceName.isValid(name, allowsUnderscores: true) ? try await gateway.store.find(key(V1.Device.kind, name)) : nil
  }

  func contract(of deployment: Deployment, _ catalog: Catalog) -> JSON {
    catalog[id: deployment.automaton]?.contract ?? deployment.json["deployment_metadata"]?["black_box"] ?? [:]
  }

  /// The one that a message names; of several on a device, one that runs.
  func deployment(_ payload: JSON) async throws(Outcome) -> Deployment {
    let device = payload.first("device_id")?.stringValue
    guard device != nil || payload.first("deployment_id") != nil else { throw .invalid("missing_device_id") }
    let found = await workspace.deployments(on: device).filter { deployment in
      ["deployment_id", "automata_id"].allSatisfy { payload.first($0) == nil || payload[$0] == deployment.json[$0] }
    }
    let server = payload["server_id"].text
    guard
      let chosen = found.first(where: { $0.server == server && $0.status == "running" })
        ?? found.first(where: { $0.server == server }) ?? found.first(where: { $0.status == "running" }) ?? found.first
    else { throw .nak(device == nil ? "deployment_not_found" : "no_deployment_found", payload.members("device_id")) }
    return chosen
  }

  // MARK: Automata and connections

  private func carryOut(
    _ event: String, _ message: JSON, _ envelope: CommandEnvelope, _ catalog: Catalog
  ) async throws -> Outcome {
    // `version` belongs to the envelope as a number, and to an automaton as text.
    let version = message["version"]?.stringValue.map { JSON.string($0) }
    let payload = envelope.payload.with(["version": envelope.payload["version"] ?? version])
    switch event {
    case "create_automata":
      let id = payload.first("id")?.stringValue ?? makeID("aut-")
      guard catalog[id: id] == nil else { return .error("already_exists") }
      _ = try await declare(payload, id: id)
      return .ack(["automata_id": .string(id), "status": "created"])
    case "update_automata":
      guard let definition = catalog[id: payload["id"].text] else { return .error("not_found") }
      _ = try await declare(definition.document.inSnakeCase().merged(payload), id: definition.id)
      return .ack(["status": "updated"])
    case "delete_automata":
      guard let definition = catalog[id: payload["id"].text] else { return .error("not_found") }
      try await delete(definition)
      return .ack(["status": "deleted"])
    case "create_connection": return try await connect(payload, catalog)
    case "delete_connection":
      guard let binding = catalog.bindings.first(where: { $0.id == payload["id"].text }) else {
        return .error("not_found")
      }
      try await change(binding.target.resource.key) { resource in
        let kept = resource.spec["connections"].items.filter { $0["to"].text != binding.input }
        resource.spec = resource.spec.with(["connections": .array(kept)])
      }
      return .ack(["status": "deleted"])
    case "deploy": return try await deploy(payload, envelope, catalog)
    case "step_execution": return .nak("unsupported_by_engine_protocol")
    case "analyzer_query": return try await analyze(payload, envelope, catalog)
    case "rewind_network", "rewind_deployment": return try await rewind(event, payload, envelope, catalog)
    default: return try await command(event, payload, envelope, catalog)
    }
  }

  func declare(_ automaton: JSON, id: String) async throws -> Resource {
    guard id.utf8.count <= 200 else { throw Outcome.invalid("the id has more than 200 bytes") }
    let key = key(V1.Automaton.kind, Definition.name(of: id))
    guard try await gateway.store.find(key) == nil else {
      return try await change(key) { $0 = Definition.resource(automaton, id: id, owner: key.owner, over: $0) }
    }
    return try await gateway.create(Definition.resource(automaton, id: id, owner: key.owner, over: nil), by: caller)
  }

  /// Again if the resource is written meanwhile, as its status often is.
  @discardableResult
  func change(_ key: ResourceKey, _ edit: (inout Resource) throws -> Void) async throws -> Resource {
    for _ in 0..<10 {
      let previous = try await gateway.store.get(key)
      var resource = previous
      try edit(&resource)
      guard resource != previous else { return previous }
      do { return try await gateway.replace(previous, with: resource, by: caller) } catch StoreError.conflict {
        continue
      }
    }
    throw APIError(.conflict, "\(key.name) keeps being modified concurrently; try again")
  }

  /// With its labels, or one that is made with this id later would be deployed at once.
  private func delete(_ definition: Definition) async throws {
    try gateway.authorize(.delete, kind: V1.Automaton.kind, name: definition.name, by: caller)
    let devices = await workspace.deployments().filter { $0.isOwn && $0.automaton == definition.id }.map(\.device)
    try await gateway.delete(definition.resource.key, by: caller)
    guard let label = definition.label else { return }
    for device in devices { _ = try? await change(key(V1.Device.kind, device)) { $0.metadata.labels[label] = nil } }
  }

  private func connect(_ payload: JSON, _ catalog: Catalog) async throws -> Outcome {
    guard let source = catalog[id: payload.first("source_automata_id", "source_automata").text],
      let target = catalog[id: payload.first("target_automata_id", "target_automata").text]
    else { return .error("automata_not_found") }
    let (output, input) = (payload["source_output"].text, payload["target_input"].text)
    guard source.name != target.name else { return .error("self_connection") }
    guard source.variable(output)?["direction"] == "output" else { return .error("output_not_found") }
    guard target.variable(input)?["direction"] == "input" else { return .error("input_not_found") }
    guard payload["enabled"] != false else { return .invalid("connections are always enabled; delete one instead") }
    let declared = JSON.object(["from": .string("\(source.name)/\(output)"), "to": .string(input)])
      .with(["transform": payload.first("transform")])
    do {
      try await change(target.resource.key) { resource in
        resource.spec = resource.spec.with(["connections": .array(resource.spec["connections"].items + [declared])])
      }
    } catch let error as APIError where error.code == .invalid {
      let isKnown = ["", "none", "negate", "invert", "double", "half", "to_string"].contains(payload["transform"].text)
      let reason =
        error.field == "spec.connections"
        ? "creates_cycle"
        : error.field?.hasSuffix(".transform") == true && isKnown ? "type_mismatch" : "invalid_payload"
      return .error(reason, ["message": .string(error.message)])
    }
    return .ack(["connection_id": .string(Binding(declared, of: target).id), "status": "created"])
  }
}
