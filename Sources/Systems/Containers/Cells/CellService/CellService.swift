import Bytes
import ClusterAPI
import ContainersSchema
import Control
import Crypto
import Dialer
import Gateway
import HTTPServer
import Images
import JSON
import Linux
import Logging
import Model
import Net
import Node
import NodeAPI
import Secrets
import Store
import System

/// Cells and their processes, as the daemon runs them.
public struct CellService: Service, NodeProvider {
  public struct Settings: ServiceSettings {
    public static let section = "network"
    var network = NetworkOptions()

    public init() {}
    public var diagnoses: [Diagnosis] { CellDiagnoses(network).all }

    public mutating func read(_ section: JSON) throws(APIError) {
      network = try NetworkOptions(section, path: Settings.section)
    }
  }

  public static let kinds = CellDriver.kinds
  public static var contract: [UInt8] { PackageResources.cells_yaml }

  public static func features() -> [ServiceFeature] {
    NodeFeatures.probe().features.map { ServiceFeature(name: $0.name, reason: $0.reason) }
  }

  public let node: NodeRuntime
  let cells: CellDriver
  private let metrics: CellMetrics
  private let store: ResourceStore
  private let clusterOrder: ClusterOrder
  private let runtime: String
  let state: String

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    store = context.store
    state = context.folders.state
    runtime = context.folders.runtime
    var options = CellService.options(settings, context.folders)
    options.allUsersFor = context.service((any ImageProvider).self)?.allUsersFor
    options.userFolders = context.userFolders
    node = try await NodeRuntime.start(options)
    Dialer.shared.isInternalAddress = node.isInternalAddress
    var supplies = CellSupplies(
      images: context.service((any ImageProvider).self), secrets: context.service((any SecretSource).self))
    supplies.tenants = context.certificates.map {
      TenantDaemons(directory: context.folders.runtime + "/tenants", certificates: $0)
    }
    supplies.workloadSockets = context.service((any WorkloadSocketProvider).self)
    supplies.volumes = context.service((any VolumeProvider).self)
    supplies.layers = context.service((any ImageLibrary).self).map { [node] in WritableLayers($0.store, node, context) }
    supplies.pins = context.service((any ImageLibrary).self).map { ImagePins($0.store, kind: V1.Cell.kind) }
    supplies.logs = KeptLogs(context)
    let running = await node.list().map(\.configuration)
    let declared = try await store.all(V1.Cell.self).filter {
      !$0.isDeleting && $0.spec.autoRemove != true && ($0.metadata.node == nil || context.membership.hosts($0.untyped))
    }
    await supplies.layers?.record(running: running, declared: declared)
    let uids = Set(declared.map(\.metadata.uid))
    // Earlier versions made no pins.
    for cell in running where uids.contains(cell.id) { await supplies.pinImage(of: cell) }
    try await supplies.volumes?.adopt(running)
    supplies.keepOnly(Set(running.map(\.id)), declared: uids)
    supplies.changes = try ValueChanges(store, key: context.folders.state + "/node/values.key")
    // With a key of its own, a new leader would take every secret for changed, and replace all pods that use one.
    context.membership.files.share("node/values.key", reload: nil)
    let startGate = StartGate(store: store, node: node, membership: context.membership)
    supplies.startGate = startGate
    clusterOrder = ClusterOrder(startGate)
    StopOrder.discard(savedIn: runtime)
    cells = CellDriver(node, supplies)
    metrics = CellMetrics(context.metrics, cells.prober)
    let adoption = node.adoption
    Logger("aetherd").info(
      "node is ready",
      [
        "adopted": .init(adoption.adopted.count), "lost": .init(adoption.lost.count),
        "removed": .init(adoption.removed.count),
      ])
  }

  public var driver: (any Driver)? { cells }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard let cell = Typed<V1.Cell>(resource) else { return resource }
    if previous == nil { try await store.refuse(resource, ifNamedLike: [V1.Deployment.kind, V1.Pod.kind]) }
    try await store.refuse(ifForeignReplica: cell)
    let earlier = previous.flatMap(Typed<V1.Cell>.init(_:))
    try CellNetworkSpec.checkNames(in: cell.spec[.network], previous: earlier?.spec[.network])
    return resource
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    CellRoutes(gateway: gateway, driver: cells).all + (cells.supplies.logs?.calls.routes ?? []) + clusterOrder.routes
  }

  public func workloads(_ gateway: Gateway) -> [Workload] {
    let routes = CellRoutes(gateway: gateway, driver: cells)
    return routes.workloads.map(routes.withPreviousLogs)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    try await CellRoutes(gateway: gateway, driver: cells).finishInterruptedRuns()
    let renewal = Task { await cells.supplies.tenants?.keepValid() }
    let figures = Task { await metrics.follow(gateway.controller) }
    let cleaning = Task { await cells.supplies.layers?.follow() }
    let logs = Task { await cells.supplies.logs?.follow(gateway) }
    let pins = Task { await cells.supplies.pins?.follow(store) }
    let ordering = Task { await clusterOrder.run(gateway) }
    return {
      ordering.cancel()
      pins.cancel()
      logs.cancel()
      cleaning.cancel()
      renewal.cancel()
      figures.cancel()
    }
  }

  public func stop(endsWork: Bool) async {
    let cells = await node.list()
    let order = await StopOrder(of: cells, in: store)
    if endsWork {
      await node.endWork(in: order)
      do throws(StoreError) { try await ProcessHistory.noteOrderlyEnd(of: cells, in: store) } catch {
        Logger("aetherd").error("processes will be shown as lost after the next start", ["error": .init(error)])
      }
    } else {
      order.save(in: runtime)
    }
    await node.shutdown()
  }

  public static func endWork(_ settings: Settings, _ folders: ServiceFolders) async throws {
    let node = try await NodeRuntime.start(options(settings, folders))
    let cells = await node.list()
    let path = folders.state + "/store"
    // The workloads are stopped even if the store cannot be opened.
    let opening = Result { Files.exists(path + "/CURRENT") ? try ResourceStore(path: path) : nil }
    var order = StopOrder(savedIn: folders.runtime)
    if order == nil, case .success(let store?) = opening { order = await StopOrder(of: cells, in: store) }
    await node.endWork(in: order ?? StopOrder())
    await node.shutdown()
    guard let store = try opening.get() else { return }
    defer { store.close() }
    try await ProcessHistory.noteOrderlyEnd(of: cells, in: store)
  }

  /// The containers of pods and deployments that ran during the backup start again, as after an orderly reboot. One-off
  /// commands and the attempts of jobs do not, since the original may have completed them.
  public static func prepareRestoredState(at state: String, of node: String) async throws {
    let store = try ResourceStore(path: state + "/store")
    defer { store.close() }
    try await ProcessHistory.noteOrderlyEnd(in: store) { process in
      let maker = process.metadata.annotations[Metadata.madeBy] ?? ""
      let isReplica = [V1.Pod.kind, V1.Deployment.kind].contains { maker.hasPrefix($0.lowercased() + "/") }
      return isReplica && (process.metadata.node ?? node) == node
    }
  }

  private static func options(_ settings: Settings, _ folders: ServiceFolders) -> NodeRuntime.Options {
    NodeRuntime.Options(
      directories: NodeDirectories(state: folders.state + "/node", run: folders.runtime),
      instance: instance(of: folders), network: settings.network, hidden: [folders.state])
  }

  /// Freezes all workloads that an earlier daemon has left running.
  public static func freezeWork(_ folders: ServiceFolders) throws -> Freeze {
    try Freeze(["\(CgroupHierarchy.detect().unified)/aether-\(instance(of: folders))"])
  }

  /// Names the control groups of this daemon: daemons with other data directories must not share them.
  private static func instance(of folders: ServiceFolders) -> String {
    folders.state == "/var/lib/aether" ? "main" : Hex.encode(Digest.sha256(folders.state.utf8).prefix(6))
  }
}
