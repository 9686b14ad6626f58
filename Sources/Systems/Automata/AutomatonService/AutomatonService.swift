import Automata
import AutomataHost
import AutomataSchema
import AutomatonFiles
import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net
import Store
import Wiring

/// The daemon's service for automata on this node.
public struct AutomatonService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "automata"
    /// Instruction limit for all scripts of an automaton in one tick.
    var tickInstructions: Int64?

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) {
      var reader = try FieldReader(section, path: Settings.section)
      if let count = try reader.optionalInteger("tickInstructions") {
        guard (1000...1_000_000_000_000).contains(count) else {
          throw .invalid("automata.tickInstructions", "is \(count)", accepted: "1000 to 1000000000000")
        }
        tickInstructions = count
      }
      try reader.refuseUnknown()
    }
  }

  public static let kinds = AutomatonDriver.kinds
  public static var contract: [UInt8] { PackageResources.automata_yaml }

  let host: AutomatonHost
  let store: ResourceStore
  public let staging: String
  let placements: (any Placements)?
  private let unloaded: UnloadedAutomata

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    var options = AutomatonHost.Options(directory: context.folders.state + "/automata")
    if let count = settings.tickInstructions { options.tickInstructions = count }
    host = try AutomatonHost(options)
    store = context.store
    staging = context.folders.state + "/automata/arriving"
    placements = context.service((any Placements).self)
    let membership = context.membership
    let doubtful = try await context.store.sharedList(kind: V1.Automaton.kind).filter { resource in
      membership.hosts(resource) && (resource.isDeleting || membership.firstSync != nil)
    }
    unloaded = UnloadedAutomata(doubtful.map(\.metadata.uid).filter(host.hasSnapshot))
    await host.start()
    context.metrics.addAutomata(host)
    placements?.register(automata: self)
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    resource.kind == V1.Automaton.kind ? DeviceTarget.accesses(of: resource) : []
  }

  public func warning(about resource: Resource, among batch: [ResourceKey: Resource]) async throws -> String? {
    guard resource.kind == V1.Automaton.kind else { return nil }
    let spec = try AutomatonSpec(resource.spec)
    let loaded = try spec.loaded()
    let model = loaded.automaton
    // These are values for which the automaton uses another, such as a timer that is too long.
    var warnings = loaded.warnings.filter { $0.rule == .outOfRange }.prefix(3).map { "spec.source: \($0.description)" }
    if let rounding = spec.roundingWarning(for: model) { warnings.append(rounding) }
    let integerInputs = model.variables.filter { $0.type == .int32 || $0.type == .int64 }.map(\.name)
    for link in spec.links where integerInputs.contains(link.input) {
      let key = ResourceKey(owner: resource.key.owner, kind: V1.Automaton.kind, name: link.source)
      var declared = batch[key]
      if declared == nil { declared = try await store.find(key) }
      guard let declared, let source = try? AutomatonSpec(declared.spec).automaton(),
        link.dropsFractions(from: source, to: model)
      else { continue }
      warnings.append("the connection \(link) drops fractions; give the input the type double to keep them")
    }
    return warnings.isEmpty ? nil : warnings.joined(separator: ". Also, ")
  }

  public var driver: (any Driver)? {
    var driver = AutomatonDriver(host, placements: placements)
    driver.unloaded = unloaded
    return driver
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    AutomatonRoutes(gateway: gateway, host: host, placements: placements).all
  }
  public func workloads(_ gateway: Gateway) -> [Workload] {
    [AutomatonRoutes(gateway: gateway, host: host, placements: placements).workload]
  }
  /// Outputs go to their safe values while listeners are still connected.
  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    { [host] in await host.halt() }
  }
  public func stop(endsWork: Bool) async { await host.shutdown() }
}
