import JSON
import Model

/// A wire: one port of an automaton, and what is at the other end.
public struct WireSpec: Sendable, Equatable {
  public enum Peer: Sendable, Equatable {
    case mqtt(MQTTTopic)
    case http(HTTPTarget)
    case webhook(secret: String?)
    case modbus(ModbusPoint)
    case appTopic(app: String, topic: String)
    case appCommand(app: String, command: String)
    case processOutput(process: String, prefix: String)
    case cellCommand(cell: String, command: [String])
  }

  /// The document that this was read from.
  public let json: JSON
  public let automaton: String
  public let port: String
  /// Values flow from the peer to an input; otherwise from an output to the peer.
  public let isInbound: Bool
  public let peer: Peer
  public let conversion: Conversion
  /// Time between polls, or between repetitions of an unchanged output.
  public let every: Duration?
  public let allowsLocal: Bool

  /// - Parameter spec: valid by the schema.
  public init(_ spec: JSON) throws(APIError) {
    json = spec
    isInbound = spec["to"]?["automaton"] != nil
    let (near, far) = isInbound ? ("to", "from") : ("from", "to")
    guard let address = spec[near]?["automaton"]?.stringValue, let end = spec[far]?.objectValue?.members.first,
      end.name != "automaton"
    else {
      throw .invalid(
        "spec.to", isInbound ? "and spec.from are both automata" : "or spec.from must be an automaton",
        accepted: "automaton: NAME/PORT at one end; between two automata use spec.connections of the second")
    }
    guard let name = ResourceName.parent(address), ResourceName.isValid(name), !address.hasSuffix("/") else {
      throw .invalid("spec.\(near).automaton", "is \"\(address.prefix(80))\"", accepted: "AUTOMATON/PORT")
    }
    (automaton, port) = (name, ResourceName.leaf(address))
    conversion = try Conversion(spec)
    peer = try Self.peer(end.name, Fields(end.value, path: "spec.\(far).\(end.name)", isInbound: isInbound))
    allowsLocal = spec.flag("allowLocal") ?? false
    let milliseconds = spec.quantity("every", .duration)
    every = milliseconds.map { .milliseconds($0) }
    if let milliseconds, milliseconds < 100 {
      throw .invalid("spec.every", "is \(milliseconds)ms", accepted: "at least 100ms")
    }
    try checkCombination()
  }

  /// The secret that it reads.
  public var secret: String? {
    switch peer {
    case .mqtt(let topic): topic.secret
    case .http(let target): target.secret
    case .webhook(let secret): secret
    default: nil
    }
  }

  public var isPolled: Bool {
    switch peer {
    case .http, .modbus, .appCommand: isInbound
    default: false
    }
  }

  /// The two ends, for tables; without paths and queries of URLs, which often carry keys.
  public var ends: (from: String, to: String) {
    let far =
      switch peer {
      case .mqtt(let topic): "mqtt \(topic.topic)"
      case .http(let target): "http \(target.origin.host)"
      case .webhook: "webhook"
      case .modbus(let point): "modbus \(point.host) \(point.table.rawValue) \(point.address)"
      case .appTopic(let app, let word), .appCommand(let app, let word): "app \(app) \(word)"
      case .processOutput(let name, _), .cellCommand(let name, _): "process \(name)"
      }
    return isInbound ? (far, "\(automaton)/\(port)") : ("\(automaton)/\(port)", far)
  }

  private func checkCombination() throws(APIError) {
    if isInbound, !isPolled, every != nil {
      throw .invalid("spec.every", "has no effect: \(ends.from) is not polled")
    }
    let isText = !conversion.field.isEmpty || conversion.words != nil
    if case .modbus = peer, isText {
      throw .invalid(conversion.field.isEmpty ? "spec.words" : "spec.field", "has no effect with Modbus")
    }
    if case .mqtt(let topic) = peer, topic.homeAssistant != nil, !conversion.field.isEmpty {
      throw .invalid("spec.field", "cannot be combined with homeAssistant, whose entities get plain values")
    }
  }

  private static func peer(_ kind: String, _ fields: Fields) throws(APIError) -> Peer {
    switch kind {
    case "mqtt": return .mqtt(try MQTTTopic(fields))
    case "http": return .http(try HTTPTarget(fields))
    case "modbus": return .modbus(try ModbusPoint(fields))
    case "webhook": return .webhook(secret: try fields.name("secret"))
    case "app":
      let app = try fields.name("name") ?? ""
      switch (fields.text("topic"), fields.text("command")) {
      case (nil, let command?): return .appCommand(app: app, command: command)
      case (let topic?, nil):
        let levels = topic.split { $0 == "." || $0 == "/" }
        guard fields.isInbound || !(levels.first == "akira" || levels.contains { $0 == "*" || $0 == "#" }) else {
          throw fields.invalid("topic", accepted: "a topic without wildcards that is not below akira")
        }
        return .appTopic(app: app, topic: topic)
      default: throw .invalid(fields.path, "needs either topic or command")
      }
    case "process":
      let name = try fields.name("name") ?? ""
      if fields.isInbound {
        guard ResourceName.parent(name) != nil else { throw fields.invalid("name", accepted: "CELL/PROCESS") }
        return .processOutput(process: name, prefix: fields.text("prefix") ?? "")
      }
      let command = fields.json["command"].words
      guard command.first?.isEmpty == false, !command.contains(where: { $0.utf8.contains(0) }) else {
        throw fields.invalid("command", accepted: "a program and its arguments")
      }
      return .cellCommand(cell: name, command: command)
    default:
      throw .invalid(fields.path, "is not known", accepted: "mqtt, http, webhook, modbus, app, process")
    }
  }
}

/// The fields of the far end of a wire.
struct Fields {
  let json: JSON
  let path: String
  let isInbound: Bool

  init(_ json: JSON, path: String, isInbound: Bool) {
    self.json = json
    self.path = path
    self.isInbound = isInbound
  }

  func text(_ name: String) -> String? { json[name]?.stringValue }

  /// The name of a resource.
  func name(_ field: String) throws(APIError) -> String? {
    guard let name = text(field) else { return nil }
    guard ResourceName.isValid(name, allowsUnderscores: true) else {
      throw invalid(field, accepted: ResourceName.accepted)
    }
    return name
  }

  func invalid(_ name: String, accepted: String) -> APIError {
    .invalid("\(path).\(name)", "is \(json[name]?.text().prefix(80) ?? "missing")", accepted: accepted)
  }

  func refuse(_ name: String, because reason: String) throws(APIError) {
    if json[name] != nil { throw .invalid("\(path).\(name)", "has no effect \(reason)") }
  }
}
