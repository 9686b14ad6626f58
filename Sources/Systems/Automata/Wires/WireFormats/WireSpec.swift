import AutomataSchema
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
  /// Of an automaton on devices.
  public let device: String?
  /// Values flow from the peer to an input; otherwise from an output to the peer.
  public let isInbound: Bool
  public let peer: Peer
  public let conversion: Conversion
  /// Time between polls, or between repetitions of an unchanged output.
  public let every: Duration?
  public let allowsLocal: Bool
  public var isStopped: Bool { V1.Wire.Spec(json).stopped == true }

  /// - Parameter spec: valid by the schema.
  public init(_ json: JSON) throws(APIError) {
    self.json = json
    let spec = V1.Wire.Spec(json)
    isInbound = spec.to.automaton != nil
    let (near, far) = isInbound ? ("to", "from") : ("from", "to")
    guard let address = spec.to.automaton ?? spec.from.automaton,
      let end = (isInbound ? spec.from.object : spec.to.object).members.first,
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
    conversion = try Conversion(json)
    peer = try Self.peer(spec, path: "spec.\(far).\(end.name)", isInbound: isInbound)
    device = spec.device
    allowsLocal = spec.allowLocal
    every = spec.every
    let milliseconds = every?.inMilliseconds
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

  /// The serial port of the node that it opens.
  public var serialPort: String? {
    guard case .modbus(let point) = peer, case .rtu(let serial) = point.place else { return nil }
    return serial.path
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
      case .modbus(let point): "modbus \(point.name) \(point.table.rawValue) \(point.address)"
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

  private static func peer(_ spec: V1.Wire.Spec, path: String, isInbound: Bool) throws(APIError) -> Peer {
    // The far end as either type, since each has fields and words that the other lacks.
    let (from, to) = (V1.Wire.Spec.From(spec[isInbound ? .from : .to]), V1.Wire.Spec.To(spec[isInbound ? .from : .to]))
    func end<Spec>(_ spec: Spec) -> End<Spec> { End(spec: spec, path: path, isInbound: isInbound) }
    if let mqtt = from.mqtt { return .mqtt(try MQTTTopic(end(mqtt))) }
    if let http = to.http { return .http(try HTTPTarget(end(http))) }
    if let modbus = from.modbus { return .modbus(try ModbusPoint(end(modbus))) }
    if let webhook = from.webhook { return .webhook(secret: try end(webhook).name(.secret)) }
    if let fields = from.app.map(end) {
      let app = try fields.name(.name) ?? ""
      switch (fields.spec.topic, fields.spec.command) {
      case (nil, let command?): return .appCommand(app: app, command: command)
      case (let topic?, nil):
        let levels = topic.split { $0 == "." || $0 == "/" }
        guard isInbound || !(levels.first == "akira" || levels.contains { $0 == "*" || $0 == "#" }) else {
          throw fields.invalid(.topic, accepted: "a topic without wildcards that is not below akira")
        }
        return .appTopic(app: app, topic: topic)
      default: throw .invalid(path, "needs either topic or command")
      }
    }
    guard let fields = to.process.map(end) else {
      throw .invalid(path, "is not known", accepted: "mqtt, http, webhook, modbus, app, process")
    }
    let name = try fields.name(.name) ?? ""
    if isInbound {
      guard ResourceName.parent(name) != nil else { throw fields.invalid(.name, accepted: "CELL/PROCESS") }
      return .processOutput(process: name, prefix: from.process?.prefix ?? "")
    }
    let command = fields.spec.command
    guard command.first?.isEmpty == false, !command.contains(where: { $0.utf8.contains(0) }) else {
      throw fields.invalid(.command, accepted: "a program and its arguments")
    }
    return .cellCommand(cell: name, command: command)
  }
}

/// The far end of a wire.
struct End<Spec: Fields> {
  let spec: Spec
  let path: String
  let isInbound: Bool

  /// The name of a resource.
  func name(_ field: Spec.Field) throws(APIError) -> String? {
    guard let name = spec[field]?.stringValue else { return nil }
    guard ResourceName.isValid(name, allowsUnderscores: true) else {
      throw invalid(field, accepted: ResourceName.accepted)
    }
    return name
  }

  func invalid(_ field: Spec.Field, accepted: String) -> APIError {
    .invalid("\(path).\(field)", "is \(spec[field]?.text().prefix(80) ?? "missing")", accepted: accepted)
  }

  func refuse(_ field: Spec.Field, because reason: String) throws(APIError) {
    if spec.has(field) { throw .invalid("\(path).\(field)", "has no effect \(reason)") }
  }
}
