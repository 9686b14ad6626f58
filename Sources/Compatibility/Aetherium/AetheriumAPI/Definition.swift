import AutomataSchema
import Bytes
import Control
import Crypto
import JSON
import Model

/// A resource `Automaton` as the IDE sees it.
///
/// One that the IDE has made selects the devices with a label of its own; deploying it sets that label.
struct Definition: Sendable {
  static let labelPrefix = "aetherium/"
  private static let idAnnotation = "aetherium/id"

  var resource: Resource
  /// As a project file has it.
  let document: JSON

  var name: String { resource.metadata.name }
  var id: String { resource.metadata.annotations[Self.idAnnotation] ?? name }
  /// `nil` if it is placed in another way.
  var label: String? {
    Typed<V1.Automaton>(resource)?.spec.device?.label == Self.labelPrefix + name ? Self.labelPrefix + name : nil
  }

  /// The IDE's ids need not be valid names.
  static func name(of id: String) -> String {
    guard !ResourceName.isValid(id) else { return id }
    let words = id.split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }.joined(separator: "-").prefix(40)
    return (words.isEmpty ? "automaton" : words) + "-" + Hex.encode(Digest.sha256(id.utf8).prefix(4))
  }

  // MARK: From the IDE

  /// A resource with the automaton that a client has sent.
  static func resource(_ given: JSON, id: String, owner: String, over previous: Resource?) -> Resource {
    let name = name(of: id)
    // Deploying starts anew, and what the IDE shows follows Aetherium's rules.
    let spec: JSON = ["device": ["label": .string(labelPrefix + name)], "semantics": "compat", "onChange": "reset"]
    var resource =
      previous ?? Resource(kind: V1.Automaton.kind, metadata: Metadata(name: name, owner: owner), spec: spec)
    if name != id { resource.metadata.annotations[idAnnotation] = id }
    let project: JSON = ["schemaVersion": "1.0.0", "automata": .object(JSONObject([(id, document(given, id: id))]))]
    resource.spec = resource.spec.with(["source": .string(project.text(.pretty))])
    return resource
  }

  /// Clients send the editor's form, the gateway's flat one in snake case, or the sections of a file.
  private static func document(_ message: JSON, id: String) -> JSON {
    let given = (message["automata"] ?? [:]).inCamelCase().merged(message.inCamelCase())
    var config = (given["config"]?.inCamelCase() ?? [:]).merged(given.members("name", "description"))
    config = config.with([
      "name": config.first("name") ?? .string(id), "version": config.first("version") ?? given.first("version"),
      "type": "inline",
    ])
    let states = entries(given["states"]) { state in
      let hooks = (state["hooks"]?.inCamelCase() ?? [:]).merged(state.members("onEnter", "onExit", "onTick"))
      return state.with(["hooks": hooks, "onEnter": nil, "onExit": nil, "onTick": nil])
    }
    let transitions = entries(given["transitions"]) { transition in
      var transition = transition.inCamelCase(isDeep: true)
      guard transition["type"] == "timed" else { return transition }
      var timed = transition.members("delayMs", "after", "jitterMs", "mode").merged(transition["timed"] ?? [:])
      if timed["delayMs"] == nil, let after = timed["after"] {
        timed = timed.with(["delayMs": after.doubleValue.map { .number($0 * 1000) } ?? after])
      }
      transition = transition.with(["timed": timed.with(["after": nil]), "after": nil, "delayMs": nil])
      return transition
    }
    let initial = states.objectValue?.members.first { $0.value["type"] == "initial" }?.name
    let box = given["blackBox"]?.objectValue?.isEmpty == false ? given["blackBox"]?.inCamelCase(isDeep: true) : nil
    return given.members("inputs", "outputs", "errorPolicy", "faultState").with([
      "id": .string(id), "config": config,
      "initialState": given.first("initialState") ?? (initial ?? states.objectValue?.names.first).map { .string($0) },
      "states": states, "transitions": transitions, "blackBox": box,
      "variables": .array(given["variables"].items.map { $0.inCamelCase().with(["type": $0.first("type") ?? "int"]) }),
    ])
  }

  /// States or transitions by id. The editor allows a name twice, which we do not; then the ids are the names.
  private static func entries(_ given: JSON?, _ convert: (JSON) -> JSON) -> JSON {
    let members =
      given?.objectValue?.members ?? given.items.enumerated().map { .init($1["id"]?.stringValue ?? "\($0)", $1) }
    let names = members.map { $0.value.first("name")?.stringValue ?? $0.name }
    let areUnique = Set(names).count == names.count
    let converted = members.map { member in
      let entry = convert(member.value.inCamelCase())
      return (member.name, areUnique ? entry : entry.with(["name": .string(member.name)]))
    }
    return .object(JSONObject(converted))
  }

  // MARK: For the IDE

  /// The editor's form together with the gateway's, which device servers read.
  var json: JSON {
    func each(_ name: String, _ convert: (JSON) -> JSON) -> JSON {
      .object(
        JSONObject(
          uniqueMembers: (document[name]?.objectValue?.members ?? []).map {
            .init($0.name, convert($0.value).with(["id": .string($0.name)]))
          }))
    }
    func inBothCases(_ json: JSON?) -> JSON? { json.map { $0.objectValue == nil ? $0 : $0.inSnakeCase().merged($0) } }
    let config = document["config"] ?? [:]
    return document.with([
      "id": .string(id), "name": config.first("name") ?? .string(name), "description": config["description"] ?? "",
      "version": config.first("version") ?? "1.0.0", "initial_state": document["initialState"],
      "states": each("states") { state in
        let hooks = state["hooks"]?.inSnakeCase() ?? [:]
        return state.with([
          "on_enter": hooks.first("on_enter"), "on_exit": hooks.first("on_exit"), "on_tick": hooks.first("on_tick"),
        ])
      },
      "transitions": each("transitions") {
        $0.with(["timed": inBothCases($0["timed"]), "event": inBothCases($0["event"])])
      },
      "black_box": document["blackBox"]?.inSnakeCase(isDeep: true) ?? [:],
      "created_at": .string(resource.metadata.createdAt.description),
    ])
  }

  /// The id of the state or transition with that name.
  func id(ofNamed name: String, in section: String) -> JSON {
    .string(document[section]?.objectValue?.members.first { $0.value["name"].text == name }?.name ?? name)
  }

  /// - Parameter state: an id or a name.
  func name(ofState state: String) -> String? {
    let states = document["states"]?.objectValue?.members ?? []
    let found = states.first { $0.name == state } ?? states.first { $0.value["name"].text == state }
    return found.map { $0.value.first("name")?.stringValue ?? $0.name }
  }

  func variable(_ name: String) -> JSON? { document["variables"].items.first { $0["name"].text == name } }

  /// The declared one. Ports that it lacks follow from the inputs and outputs.
  var contract: JSON {
    let declared = document["blackBox"]?.inSnakeCase(isDeep: true)
    let ports = declared?["ports"].items ?? []
    let derived = document["variables"].items.filter { variable in
      ["input", "output"].contains(variable["direction"].text) && !ports.contains { $0["name"] == variable["name"] }
    }
    let states = (document["states"]?.objectValue?.names ?? []).map { JSON.string($0) }
    return [
      "ports": .array(ports + derived.map { $0.members("name", "direction", "type") }),
      "observable_states": declared?["observable_states"] ?? .array(states),
      "emitted_events": declared?["emitted_events"] ?? [], "resources": declared?["resources"] ?? [],
    ]
  }

  /// Whether a value is one of the variable's type, without conversion.
  func fits(_ value: JSON, _ name: String) -> Bool {
    switch variable(name)?.first("valueType", "type")?.stringValue ?? "" {
    case "bool", "boolean": value.boolValue != nil
    case "int", "int32", "int64", "long": value.integerValue != nil
    case "float", "float32", "float64", "double", "number": value.doubleValue != nil
    case "string": value.stringValue != nil
    default: true
    }
  }
}

/// An entry of `spec.connections`.
struct Binding: Sendable {
  let target: Definition
  /// The name of the resource.
  let source: String
  let output: String
  let declared: JSON

  init(_ declared: JSON, of target: Definition) {
    self.target = target
    self.declared = declared
    source = ResourceName.parent(declared["from"].text) ?? ""
    output = ResourceName.leaf(declared["from"].text)
  }

  var input: String { declared["to"].text }
  /// An input has one connection.
  var id: String { "conn_" + Fingerprint([.string(target.name), .string(input)]).text }

  /// For values that go to or come from device servers.
  func transformed(_ value: JSON) -> JSON? {
    func calculated(_ function: (Double) -> Double) -> JSON? {
      guard let result = value.doubleValue.map(function), result.isFinite else { return nil }
      return Int64(exactly: result).map { .integer($0) } ?? .number(result)
    }
    let amount = declared["amount"]?.doubleValue ?? 0
    return switch declared["transform"].text {
    case "negate": calculated { -$0 }
    case "invert": value.boolValue.map { .bool(!$0) }
    case "double": calculated { $0 * 2 }
    case "half": calculated { $0 / 2 }
    case "scale": calculated { $0 * amount }
    case "offset": calculated { $0 + amount }
    case "to_string": .string(value.stringValue ?? value.text())
    default: value
    }
  }
}

/// The automata of an owner, by the names of their resources.
struct Catalog: Sendable {
  var definitions: [String: Definition] = [:]

  subscript(id id: String) -> Definition? { definitions[Definition.name(of: id)] }
  var all: [Definition] { definitions.values.sorted { $0.name < $1.name } }
  var bindings: [Binding] {
    all.flatMap { target in target.resource.spec["connections"].items.map { Binding($0, of: target) } }
  }
  func id(of name: String) -> String { definitions[name]?.id ?? name }
}

/// An automaton on a device, of this daemon or of a device server.
struct Deployment: Sendable {
  /// Under this id the daemon's own devices are listed.
  static let ownServer = "aether"

  var json: JSON

  init(json: JSON) { self.json = json }

  init(automaton: String, device: String, server: String, status: String) {
    json = [
      "deployment_id": .string("\(automaton):\(device)"), "automata_id": .string(automaton),
      "device_id": .string(device),
      "server_id": .string(server), "status": .string(status), "deployed_at": .null, "current_state": .null,
      "variables": [:], "error": .null, "deployment_metadata": [:],
    ]
  }

  /// - Parameter placed: an item of `GET /v1/devices/{name}/placements`.
  init(placed: JSON, _ definition: Definition) {
    let words = ["Running": "running", "Paused": "paused", "Stopped": "stopped", "Failed": "error", "Refused": "error"]
    let phase = placed["phase"].text
    let status = words[phase] ?? (phase == "Pending" ? "deploying" : "pending")
    self.init(automaton: definition.id, device: placed["device"].text, server: Self.ownServer, status: status)
    json = json.with([
      "deployed_at": .string(definition.resource.metadata.createdAt.description),
      "current_state": placed.first("state").map { definition.id(ofNamed: $0.stringValue ?? "", in: "states") }
        ?? .null,
      "variables": ["inputs", "outputs", "variables"].reduce([:]) { $0.merged(placed[$1] ?? [:]) },
      "error": status == "error" ? placed["message"] ?? .null : .null, "deployment_metadata": ["placement": "device"],
    ])
  }

  var id: String { json["deployment_id"].text }
  var automaton: String { json["automata_id"].text }
  var device: String { json["device_id"].text }
  var server: String { json["server_id"].text }
  var status: String { json["status"].text }
  var isOwn: Bool { server == Self.ownServer }
  var address: JSON { json.members("deployment_id", "automata_id", "device_id", "server_id") }
}
