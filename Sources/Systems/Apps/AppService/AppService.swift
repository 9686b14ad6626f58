import AppFormat
import AppManager
import AppSigning
import Apps
import AppsSchema
import Arguments
import Artifacts
import Control
import Gateway
import HTTPServer
import JSON
import Logging
import Model
import Store
import Wiring

/// Runs WebAssembly apps.
public struct AppService: Service, ArtifactKeeper {
  public static let kinds = AppDriver.kinds
  public static var contract: [UInt8] { PackageResources.apps_yaml }

  let apps: NodeApps
  let installed: InstalledApps
  public let artifacts: ArtifactStore
  public let staging: String
  private let placements: (any Placements)?

  public init(_ settings: AppServiceSettings, _ context: ServiceContext) async throws {
    let folder = context.folders.state + "/apps"
    artifacts = try ArtifactStore(root: folder + "/artifacts", clock: context.clock)
    staging = folder + "/arriving"
    let audit = context.audit
    let updater = context.services.lazy.compactMap { $0 as? any HostUpdater }.first
    let runtimes = try AppRuntimes(broker: settings.mqtt, folder: folder, updater: updater) { owner, entry in
      audit.record(
        .init(
          time: Timestamp(milliseconds: entry.time), user: owner, kind: "app", name: entry.app, event: entry.event.name,
          detail: entry.detail))
    }
    let options = try settings.managerOptions(folder)
    placements = context.service((any Placements).self)
    placements?.register(apps: DeviceAppCompiler(rules: options.rules, artifacts: artifacts))
    apps = NodeApps(
      NodeApps.Options(root: folder, manager: options) { owner, folder in
        try runtimes.make(owner: owner, folder: folder)
      }, artifacts: artifacts)
    installed = InstalledApps(apps: apps, runtimes: runtimes, allowsUnsigned: settings.allowsUnsigned)
    if settings.allowsUnsigned {
      Logger("aetherd").warning("accepting unsigned apps: for development only")
    }
    let stopped = try await context.store.all(kind: V1.App.kind).filter(\.isDeclaredStopped)
    let store = context.store
    let firstSync = context.membership.firstSync
    try await apps.open(stopped: Set(stopped.map(\.metadata.uid))) { () async -> Set<String>? in
      guard let firstSync else { return nil }
      try? await firstSync.wait()
      // If the store cannot be read, all apps start, and the control loop stops those that have left.
      guard let placed = try? await store.all(kind: V1.App.kind) else { return nil }
      return Set(placed.filter { !$0.isDeleting }.map(\.metadata.uid))
    }
    context.metrics.beforeSnapshot { runtimes.refresh() }
    context.metrics.addApps(apps, runtimes)
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    resource.kind == V1.App.kind ? DeviceTarget.accesses(of: resource) : []
  }

  /// Local addresses need the right that opens them to cells and wires, except on a daemon for development.
  public func rights(of resource: Resource) -> [NodeRight.Request] {
    guard let app = Typed<V1.App>(resource), app.spec.network.allowLocal, !installed.allowsUnsigned else {
      return []
    }
    return [.init("spec.network.allowLocal", .namespace("network"))]
  }

  public var driver: (any Driver)? { AppDriver(apps) }
  public var bodyBytesMax: Int { artifacts.limits.artifactBytesMax }

  public func routes(_ gateway: Gateway) -> [Route] {
    installed.runtimes.gateway.update { $0 = gateway }
    return AppRoutes(gateway: gateway, apps: installed, artifacts: artifacts, placements: placements).all
  }

  public func workloads(_ gateway: Gateway) -> [Workload] {
    [AppRoutes(gateway: gateway, apps: installed, artifacts: artifacts, placements: placements).workload]
  }

  public func stop(endsWork: Bool) async {
    await apps.close()
    installed.runtimes.gateway.update { $0 = nil }
  }
}
