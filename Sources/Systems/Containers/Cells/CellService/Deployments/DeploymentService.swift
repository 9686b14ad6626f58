import ContainersSchema
import Control
import Gateway
import HTTPServer
import Images
import JSON
import Model
import Net
import Node
import NodeAPI
import Secrets
import Store

/// Deployments and pods, as the daemon runs them.
public struct DeploymentService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "deployments"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static let kinds = DeploymentDriver.kinds
  /// Empty, because the routes are described and served with those of cells.
  public static var contract: [UInt8] { [] }

  private let replicas: DeploymentDriver
  private var volumeWriters: VolumeWriters { VolumeWriters(store: replicas.store) }

  public init(_ settings: Settings, _ context: ServiceContext) {
    let checks = UpdateChecks(
      store: context.store, values: ValueSupply(context.service((any SecretSource).self)),
      images: context.service((any ImageProvider).self))
    replicas = DeploymentDriver(
      context.store, node: context.service((any NodeProvider).self)?.node,
      images: context.service((any ImageLibrary).self)?.store, checks: checks,
      isInCluster: context.membership.node != nil)
  }

  public var driver: (any Driver)? { replicas }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    if previous == nil {
      try await replicas.store.refuse(resource, ifNamedLike: [V1.Cell.kind, V1.Deployment.kind, V1.Pod.kind])
    }
    let workload = ReplicatedWorkload(expecting: resource)
    if let index = workload.spec.replicaVolumes.firstIndex(where: { $0.size != nil }),
      let obstacle = SizedDirectory.obstacle
    {
      throw .invalid("spec.replicaVolumes[\(index)].size", "cannot be enforced: \(obstacle)", accepted: "no size")
    }
    try await replicas.checkVolumeSizes(of: workload, previous: previous.flatMap(ReplicatedWorkload.init(_:)))
    switch workload {
    case .pod(let pod):
      let earlier = previous.flatMap(Typed<V1.Pod>.init(_:))
      try CellNetworkSpec.checkNames(in: pod.spec[.network], previous: earlier?.spec[.network])
    case .deployment(let deployment):
      let earlier = previous.flatMap(Typed<V1.Deployment>.init(_:))
      try CellNetworkSpec.checkNames(
        in: deployment.spec.cell?[.network], previous: earlier?.spec.cell?[.network],
        path: "spec.cell.network")
    }
    return try await admitPinnedImages(of: resource, previous: previous)
  }

  /// Checks the images that a resource newly pins, and asks for a rollout if the replicas would keep other ones.
  private func admitPinnedImages(of resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    let pinned = resource.metadata.pinnedImages
    guard let pins = replicas.pins[resource.kind], !pinned.isEmpty, pinned != previous?.metadata.pinnedImages else {
      return resource
    }
    var admitted = resource
    admitted.metadata.pinnedImages = try pins.effectivePins(
      of: ReplicatedWorkload(expecting: resource), previous: previous.map(ReplicatedWorkload.init(expecting:)))
    if let previous, try await hasNewImages(admitted, previous: previous) {
      admitted.metadata.imageUpdates = previous.metadata.imageUpdates + 1
    }
    return admitted
  }

  public func validate(_ resource: Resource, previous: Resource?, among batch: [ResourceKey: Resource]) async throws {
    try await volumeWriters.validate(resource, previous: previous, among: batch)
  }

  public func warning(about resource: Resource, among batch: [ResourceKey: Resource]) async throws -> String? {
    try await volumeWriters.warning(about: resource, among: batch)
  }

  public func routes(_ gateway: Gateway) -> [Route] { replicas.checks.map { [$0.nodeCall.route] } ?? [] }

  public func hasNewImages(_ resource: Resource, previous: Resource) async throws(APIError) -> Bool {
    guard let pins = replicas.pins[resource.kind], let workload = ReplicatedWorkload(resource),
      let previous = ReplicatedWorkload(previous)
    else { return false }
    do { return try await pins.areOutdated(for: workload, previous: previous, in: replicas.store) } catch {
      throw error.apiError
    }
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    DeploymentDriver.templates.first { $0.definition.kind == resource.kind }?.accesses(of: resource) ?? []
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    replicas.gateway.update { $0 = gateway }
    let releases = replicas.pins.values.map { pins in
      Task {
        await pins.follow(
          replicas.store, needs: { ImagePins.revisionsNeed(ReplicatedWorkload(expecting: $0), $1) },
          onChange: { pins.pinRecorded(of: ReplicatedWorkload(expecting: $0)) })
      }
    }
    let records = Self.kinds.map(\.definition.kind).map { kind in
      Task { if await gateway.membership.leadership() { await volumeWriters.follow(kind: kind) } }
    }
    return {
      for task in releases + records { task.cancel() }
      replicas.activities.withLock { $0.cancelAll() }
    }
  }

  public func stop(endsWork: Bool) { replicas.gateway.update { $0 = nil } }
}

extension ResourceStore {
  /// Throws if a resource of one of the other kinds has the same name. Replicas would otherwise run inside a cell that
  /// has the name of their deployment or pod, and end with it.
  func refuse(_ resource: Resource, ifNamedLike kinds: [String]) async throws(APIError) {
    let name = resource.metadata.name
    for kind in kinds where kind != resource.kind {
      guard try await has(ResourceKey(owner: resource.metadata.owner, kind: kind, name: name)) else { continue }
      throw .invalid(
        "metadata.name", "is the name of a \(kind.lowercased())",
        accepted: "another name, or this one after `aether delete \(kind.lowercased()) \(name)`")
    }
  }

  /// Throws if a cell in the form of a pod's replica would join a deployment, or the reverse. The permission to add a
  /// replica is checked for the kind that its form suggests.
  func refuse(ifForeignReplica cell: Typed<V1.Cell>) async throws(APIError) {
    guard cell.spec.replica == true, let name = ResourceName.parent(cell.metadata.name) else { return }
    let kind = cell.spec.pod == true ? V1.Deployment.kind : V1.Pod.kind
    guard try await has(ResourceKey(owner: cell.metadata.owner, kind: kind, name: name)) else { return }
    throw .invalid("spec.pod", "differs from that of the other replicas of \(kind.lowercased()) \(name)")
  }

  private func has(_ key: ResourceKey) async throws(APIError) -> Bool {
    do { return try await find(key)?.isDeleting == false } catch { throw error.apiError }
  }
}
