import Async
import Control
import DeviceModel
import Gateway
import HTTPServer
import JSON
import Model
import Net
import System
import Wiring

/// Keeps automata and apps with `spec.device` on their devices, carries their connections, and rewinds them.
public struct PlacementService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "placements"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { PackageResources.placements_yaml }

  private let placers: Placers

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    let folder = context.folders.state + "/placements"
    try Files.makeDirectories(folder, mode: 0o700)
    guard let links = context.service((any DeviceLinks).self), let history = context.service((any DeviceHistory).self)
    else { throw APIError(.unavailable, "placements need the services of devices and of their telemetry") }
    placers = Placers(Surroundings(links: links, history: history, folder: folder), store: context.store)
    context.membership.files.share("placements") {}
    try await context.membership.beforeLeading { [placers] in try await placers.open() }
  }

  public var driver: (any Driver)? { placers }
  public func routes(_ gateway: Gateway) -> [Route] { PlacementRoutes(gateway: gateway, placers: placers).all }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    placers.surroundings.approvals.withLock { $0 = gateway.configuration.policy.approvals }
    let following = Task { [placers] in if await gateway.membership.leadership() { await placers.run() } }
    return { [placers] in
      following.cancel()
      await following.value
      for placer in placers.all { await placer.end() }
    }
  }

  public func stop(endsWork: Bool) async { placers.surroundings.automata.update { $0 = nil } }
}

extension PlacementService: Placements {
  public func register(automata: any AutomatonCompiler) { placers.surroundings.automata.update { $0 = automata } }
  public func register(apps: any AppCompiler) { placers.surroundings.apps.withLock { $0 = apps } }

  public func connect(_ automaton: ResourceKey, _ connections: [PlacedConnection]) async {
    let placer = connections.isEmpty ? placers.existing(automaton.owner) : placers[automaton.owner]
    await placer?.connect(onNode: automaton.name, connections)
  }

  public func ports(of owner: String) -> any AutomatonPorts { placers[owner] }

  public func state(of work: Resource, on device: String?) async throws(APIError) -> JSON {
    try await placers[work.metadata.owner].state(of: work, on: device)
  }

  public func perform(_ action: PlacedAction, on work: Resource, device: String?) async throws(APIError) -> JSON {
    try await placers[work.metadata.owner].perform(action, on: work, device: device)
  }

  public func send(
    command: [UInt8], timeout: Duration, to app: Resource, on device: String?
  ) async throws(APIError) -> [UInt8] {
    try await placers[app.metadata.owner].send(command, timeout: timeout, to: app, on: device)
  }
}

/// For other protocols than the REST API, with its shapes.
extension PlacementService {
  /// Counts up when ``automata(of:on:)`` may have another answer.
  public var changes: Monitor<Int> { placers.surroundings.changes }

  /// The last known state of each automaton on each of its devices, or on one.
  public func automata(of owner: String, on device: String? = nil) async -> [JSON] {
    await placers.existing(owner)?.placedAutomata(on: device) ?? []
  }

  public func connections(of owner: String) async -> [JSON] { await placers.existing(owner)?.connections() ?? [] }

  /// Checks rights and approvals.
  ///
  /// - Returns: carries it out.
  public func authorized(
    _ request: RewindRequest, _ gateway: Gateway, by caller: Caller
  ) async throws -> @Sendable () async throws -> JSON { try await placers.authorized(request, gateway, by: caller) }
}
