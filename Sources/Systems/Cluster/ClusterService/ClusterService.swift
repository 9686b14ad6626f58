import Async
import ClusterAPI
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Scheduler

/// Makes several daemons one cluster.
public struct ClusterService: Service, RelayProvider {
  public static let kinds = [ControlledKind(NodeKind.definition)]
  public static var contract: [UInt8] { PackageResources.cluster_yaml }

  let settings: ClusterSettings
  let context: ServiceContext
  let links = NodeLinks()
  let content: Content
  /// `nil` on a single machine.
  let node: ClusterNode?
  private let joining: Joining
  private let forwarding: Forwarding
  /// `nil` unless the store is etcd.
  private let planes: Planes?
  private let rotation: KeyRotation
  /// On the leader.
  private let scheduler = Monitor<Scheduler?>(nil)

  public init(_ settings: ClusterSettings, _ context: ServiceContext) async throws {
    if let failure = settings.failure { throw failure }
    (self.settings, self.context) = (settings, context)
    content = try Content(context, links)
    guard settings.role != .worker || !context.store.isShared else {
      throw APIError.invalid("store.etcd", "is for control planes, and this host is a worker")
    }
    // Before this daemon can give the cluster its keys.
    try await Adoption.requireOwnWork(context)
    planes = try await Planes(settings.planes, context)
    node = try await ClusterNode(settings, context, links, content)
    if settings.role == .controlPlane { try await content.reclaimArrivals() }
    joining = Joining(settings, context, node)
    forwarding = Forwarding(context, links)
    rotation = KeyRotation(settings.planes, context, links, authority: node?.plane?.authority, files: planes?.files)

    guard settings.role == .controlPlane, planes == nil else { return }
    try await context.membership.prepareToLead()
    context.membership.lead()
  }

  public var relay: (any Relay)? { settings.role == .single ? nil : forwarding }
  public var front: HTTPMiddleware? {
    settings.role == .controlPlane ? planes?.catchingUp(before: forwarding.front) ?? forwarding.front : nil
  }
  public var adapter: HTTPMiddleware? { settings.role == .controlPlane ? forwarding.adapt : nil }

  public func admit(_ resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    guard node != nil else {
      throw APIError(.failedPrecondition, "this daemon is not in a cluster; start it with the section `cluster`")
    }
    return resource
  }

  private func clusterRoutes(_ gateway: Gateway) -> ClusterRoutes {
    ClusterRoutes(
      gateway: gateway, node: node, joining: joining, links: links, planes: planes, scheduler: scheduler,
      rotation: rotation)
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    let routes = clusterRoutes(gateway)
    let metrics = Route(.get, "/v1/nodes/{name}/metrics") { try await forwarding.metrics($0, $1, gateway) }
    return routes.all + routes.availabilityRoutes + [metrics]
  }

  public func intercept(_ route: Route, _ gateway: Gateway) -> Route {
    let route = clusterRoutes(gateway).guarding(planes?.publishing(route) ?? route)
    return settings.role == .controlPlane ? forwarding.intercept(route, gateway) : route
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let endJoining = joining.serve(gateway, on: group)
    guard let node else { return endJoining }
    let contentWork = await content.serve(gateway, isControlPlane: settings.role == .controlPlane)

    let endForwarding = forwarding.serve(gateway, on: group, isControlPlane: settings.role == .controlPlane)
    if settings.role == .worker { Recovery.answer(over: links, gateway) }
    if let roster = node.plane?.roster { MissedDeletions.answer(over: links, gateway, roster) }
    rotation.answer()
    let spanning = node.spanNetworks(over: forwarding)
    // Handlers of streams are registered above this line.
    let endNode = try node.serve(gateway, on: group) { await lead(gateway) }
    let endElection = await planes?.serve(redial: node.uplink.redial)
    return {
      contentWork.cancel()
      spanning.cancel()
      await endElection?()
      await endNode()
      await contentWork.value
      await spanning.value
      endForwarding()
    }
  }

  /// What runs once in a cluster, until the task is cancelled.
  private func lead(_ gateway: Gateway) async {
    let scheduler = Scheduler(
      store: gateway.store, controller: gateway.controller, kinds: gateway.kinds,
      leader: context.membership.node ?? "", mover: content.mover)
    self.scheduler.update { $0 = scheduler }
    async let _: Void = rotation.resume()
    await scheduler.run()
  }

  public func stop(endsWork: Bool) async {
    if endsWork { node?.overlay?.closeTunnel() }
    await planes?.stop()
  }

  public static func endWork(_ settings: ClusterSettings, _ folders: ServiceFolders) throws {
    OverlayNode.removeTunnel(state: folders.state)
    try ManagedEtcd.stopProcess(state: folders.state)
  }
}
