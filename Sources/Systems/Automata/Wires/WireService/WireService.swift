import AppsSchema
import AutomataSchema
import ContainersSchema
import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net
import OperationsSchema
import Telemetry
import WireFormats

/// Carries values between the ports of automata and MQTT, HTTP, Modbus, apps and processes.
public struct WireService: Service {
  /// The section `wires` of the configuration, which has no settings.
  public struct Settings: ServiceSettings {
    public static let section = "wires"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static let kinds = Wires.kinds
  public static var contract: [UInt8] { PackageResources.wires_yaml }

  private let wires: Wires
  private let webhooks: WebhookRoutes

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    wires = Wires(try Surroundings(context))
    webhooks = WebhookRoutes(wires: wires, remote: RemoteWebhooks(wires.surroundings))
    context.metrics.addWires(wires)
  }

  public var driver: (any Driver)? { wires }
  public var adapter: HTTPMiddleware? { webhooks.admit }
  public func routes(_ gateway: Gateway) -> [Route] { webhooks.all(gateway) }

  /// Refuses a URL with `{value}` in its fragment, unless the stored wire already has that URL.
  public func admit(_ resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    guard case .http(let target) = try WireSpec(resource.spec).peer, target.hasValueInFragment else { return resource }
    let storedURL = previous.flatMap { V1.Wire.Spec($0.spec).to.http?.url }
    guard V1.Wire.Spec(resource.spec).to.http?.url == storedURL else {
      throw .invalid(
        "spec.to.http.url", "has {value} in its fragment, which is not sent", accepted: "{value} in the path or query")
    }
    return resource
  }

  /// Refuses a wire to an input that a sensor writes, unless the stored wire already leads there.
  public func validate(_ resource: Resource, previous: Resource?, among batch: [ResourceKey: Resource]) async throws {
    let storedTarget = previous.flatMap { V1.Wire.Spec($0.spec).to.automaton }
    guard V1.Wire.Spec(resource.spec).to.automaton != storedTarget else { return }
    let spec = try WireSpec(resource.spec)
    let key = spec.automatonKey(owner: resource.key.owner)
    var automaton = batch[key]
    if automaton == nil { automaton = try await wires.surroundings.store.find(key) }
    try spec.checkIsNotToSensor(of: automaton)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    wires.surroundings.gateway.withLock { $0 = gateway }
    guard gateway.membership.node != nil else { return {} }
    let task = Task { await webhooks.remote.follow(gateway.membership) }
    return { task.cancel() }
  }

  public func stop(endsWork: Bool) async {
    await wires.finish()
    wires.surroundings.gateway.withLock { $0 = nil }
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    guard resource.kind == WireKind.definition.kind, let spec = try? WireSpec(resource.spec) else { return [] }
    var accesses: [ResourceAccess] = [(spec.isInbound ? .send : .get, V1.Automaton.kind, spec.automaton)]
    if let secret = spec.secret { accesses.append((.get, V1.Secret.kind, secret)) }
    switch spec.peer {
    case .appTopic(let app, _): accesses.append((spec.isInbound ? .logs : .send, V1.App.kind, app))
    case .appCommand(let app, _): accesses.append((.send, V1.App.kind, app))
    case .processOutput(let process, _): accesses.append((.logs, V1.Process.kind, process))
    case .cellCommand(let cell, _): accesses.append((.exec, V1.Cell.kind, cell))
    case .mqtt, .http, .webhook, .modbus: break
    }
    return accesses
  }
}

enum WireKind {
  static let definition = KindDefinition.embedded(
    V1.Wire.kind, plural: "wires", singular: "wire", shortNames: [],
    summary: "Connects an automaton's input or output to MQTT, HTTP, Modbus, an app or a process.",
    schema: V1.Wire.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("FROM", "status.from"),
      PrinterColumn("TO", "status.to"),
      PrinterColumn("VALUE", "status.value"),
      PrinterColumn("SINCE", "status.valueAt", .age),
      PrinterColumn("REFUSED", "status.refused", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age, isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: { (resource, _) throws(APIError) in _ = try WireSpec(resource.spec) },
    // What listens on the node's own addresses is otherwise open only to cells that share its network.
    rights: { wire in
      var rights: [NodeRight.Request] =
        Typed<V1.Wire>(expecting: wire).spec.allowLocal ? [.init("spec.allowLocal", .namespace("network"))] : []
      if let spec = try? WireSpec(wire.spec), let path = spec.serialPort {
        rights.append(.init("spec.\(spec.isInbound ? "from" : "to").modbus.serial", .path(path, isModest: false)))
      }
      return rights
    }
  ).at(
    .node { resource in
      var needs = NodeNeeds()
      for end in WireService.accesses(of: resource, previous: nil) where end.kind != V1.Secret.kind {
        needs.tie(resource, to: end.kind, end.name)
      }
      return needs
    })
}

extension MetricsRegistry {
  fileprivate func addWires(_ wires: Wires) {
    func add(
      _ name: String, _ help: String, _ kind: MetricSnapshot.Kind, _ read: @escaping @Sendable (Wire.State) -> Double?
    ) {
      observe("aether_wire_\(name)", help: help, kind: kind, labels: ["owner", "wire"]) {
        wires.all.compactMap { wire in
          wire.state.withLock { read($0) }.map { Observation($0, labels: [wire.key.owner, wire.key.name]) }
        }
      }
    }
    add("connected", "1 while the wire is connected.", .gauge) { $0.link == .connected ? 1 : 0 }
    add("values_total", "Values that the wire has carried.", .counter) { Double($0.figures.values) }
    add("refused_total", "Values that did not fit, or were dropped.", .counter) { Double($0.figures.refused) }
    add("failures_total", "Attempts that failed, and connections that were lost.", .counter) {
      Double($0.figures.failures)
    }
    add("last_value_timestamp_seconds", "When the wire last carried a value.", .gauge) {
      $0.figures.last.map { Double($0.at.milliseconds) / 1000 }
    }
  }
}
