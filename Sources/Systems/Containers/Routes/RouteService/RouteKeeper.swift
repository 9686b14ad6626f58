import Async
import ClusterAPI
import CommonSchema
import ContainersSchema
import Gateway
import JSON
import Logging
import MachinesSchema
import Model
import Net
import Node
import Secrets
import Store

/// One generation of a route that has its host.
struct ServedRoute: Sendable {
  let key: ResourceKey
  let generation: Int64
  let declared: JSON
  var plan: SitePlan
  var certificate: ServedCertificate? { didSet { plan.identity = certificate?.pair } }
  var users = RouteUsers() { didSet { plan.users = users.file } }

  var spec: RouteSpec { plan.spec }
}

/// Keeps the proxy, its listeners and the status of all routes in line with the store.
actor RouteKeeper {
  /// While there are routes: for readiness, secrets, files, certificates that are due, and ports that were taken.
  private static let interval = Duration.seconds(1)
  /// Changes that come faster are handled together.
  private static let pause = Duration.milliseconds(20)

  private let store: ResourceStore
  nonisolated let proxy: ProxyKeeper
  private let link: ProxyLink
  private let settings: RouteSettings
  nonisolated let metrics: RouteMetrics
  /// Those of the ``RouteMirror`` that has the proxy until this daemon leads.
  nonisolated let mirrorSteps = WorkQueue<Never>()
  private nonisolated let publisher: RoutePublisher
  private let certificates: Certificates
  private let secrets: (any SecretSource)?
  private let logger = Logger("routes")
  /// By the uid of their routes.
  private var sites: [String: ServedRoute] = [:]
  /// The targets of all routes, as keys of cells.
  private var targets: Set<ResourceKey> = []
  /// In a cluster.
  private var cluster: (node: String, relay: any Relay, group: EventLoopGroup)?
  private let steps = WorkQueue<Never>()
  /// What was read from the store at a revision. Most steps follow no write, and many routes may share a target.
  private var stored: (revision: Int64, routes: [Resource], cells: [ResourceKey: [Resource]?])?

  init(_ link: ProxyLink, _ settings: RouteSettings, _ networks: DeclaredNetworks, _ context: ServiceContext) {
    self.link = link
    self.settings = settings
    store = context.store
    metrics = RouteMetrics(context.metrics, link)
    proxy = ProxyKeeper(link, settings, folder: context.folders.runtime, networks: networks) { [steps, mirrorSteps] in
      steps.wake()
      mirrorSteps.wake()
    }
    publisher = RoutePublisher(link, settings, context)
    secrets = context.service((any SecretSource).self)
    certificates = Certificates(
      folders: context.folders, userFolders: context.userFolders, acme: settings.acme, proxy: link, store: store,
      secrets: secrets)
  }

  /// Before the links to other nodes are started.
  nonisolated func accept(over relay: any Relay, on group: EventLoopGroup) {
    publisher.accept(over: relay, on: group, wake: steps.wake)
  }

  /// Until the task is cancelled.
  func run(on node: String?, over relay: (any Relay)?, _ loops: EventLoopGroup) async {
    if let node, let relay { cluster = (node, relay, loops) }
    await withDiscardingTaskGroup { group in
      for kind in [V1.Route.kind, V1.Cell.kind] { group.addTask { await self.follow(kind) } }
      group.addTask { await self.publisher.followChallenges() }
      await steps.run(pause: Self.pause) { _ in await step() ? Self.interval : nil }
    }
    await certificates.keepOnly([])
  }

  private func follow(_ kind: String) async {
    await store.follow(ChangeFilter(kind: kind), logger: logger) {
      steps.wake()
    } take: { changes in
      if kind == V1.Route.kind || changes.contains(where: { isTarget($0.resource.key) }) { steps.wake() }
    }
  }

  private func isTarget(_ cell: ResourceKey) -> Bool {
    var parent = cell
    parent.name = ResourceName.parent(cell.name) ?? ""
    return targets.contains(cell) || targets.contains(parent)
  }

  /// - Returns: whether to call it again without a change.
  private func step() async -> Bool {
    do throws(StoreError) {
      let routes = try await routes()
      let claims = HostClaims(routes)
      var reports: [RouteReport] = []
      var served: [String: ServedRoute] = [:]
      var targetCells: [String: [[Resource]?]] = [:]
      for route in routes where !route.isDeleting {
        var report = RouteReport(route)
        if var site = site(of: route, claims, &report) {
          if case .basic(let secret) = site.spec.login {
            site.users = try await site.users.refreshed(from: secret, of: site.key.owner, store, secrets)
            report.usersProblem = site.users.problem
          }
          served[route.metadata.uid] = site
          targetCells[route.metadata.uid] = try await cells(of: site)
        }
        reports.append(report)
      }
      let all = targetCells.values.joined().flatMap { $0 ?? [] }
      if let (node, relay, group) = cluster {
        await link.update(all.filter { $0.metadata.node != node && !$0.isDeleting }, over: relay, on: group)
      }
      for index in reports.indices {
        let uid = reports[index].route.metadata.uid
        if let site = served[uid], let cells = targetCells[uid] {
          served[uid] = resolve(site, to: cells, &reports[index])
        }
      }
      targets = Set(
        served.values.flatMap { site in
          site.spec.endpoints.map { ResourceKey(owner: site.key.owner, kind: V1.Cell.kind, name: $0.target.name) }
        })
      await certificates.keepOnly(Set(served.keys))
      // Before the listeners open, so that the first client after a restart finds its certificate.
      for index in reports.indices {
        guard let site = served[reports[index].route.metadata.uid] else { continue }
        let state = await certificates.state(of: reports[index].route, site.spec)
        // After a change of its source, the earlier one stays until there is a new one.
        if let new = state?.served { served[site.plan.uid]?.certificate = new }
        reports[index].certificate = state
      }
      // A daemon that stops must not leave the proxy with what it could not read any more.
      if Task.isCancelled { return false }
      sites = served
      metrics.show(served)
      let peers = cluster == nil ? PeerPlan() : try await publisher.publish(served, cells: all)
      let problems = await proxy.serve(served.mapValues(\.plan), peers: peers)
      await certificates.orderWhatIsDue(listeners: problems) { [steps] in steps.wake() }
      try await save(reports, problems, releasing: routes.filter(\.isDeleting))
      return !routes.isEmpty
    } catch {
      if !Task.isCancelled { logger.error("cannot reconcile routes", ["error": .init(error)]) }
      return true
    }
  }

  private func routes() async throws(StoreError) -> [Resource] {
    let revision = store.revision
    if let stored, stored.revision == revision { return stored.routes }
    let routes = try await store.all(kind: V1.Route.kind)
    stored = (revision, routes, [:])
    return routes
  }

  private func site(of route: Resource, _ claims: HostClaims, _ report: inout RouteReport) -> ServedRoute? {
    if let holder = claims.losers[route.key] {
      let host = route.routeSpec.host
      report.refusal = ("HostTaken", HostClaims.refusal(of: host, heldBy: holder, to: route.metadata.owner))
      return nil
    }
    let known = sites[route.metadata.uid]
    if let known, known.generation == route.metadata.generation { return known }
    do throws(APIError) {
      let spec = try RouteSpec(route.spec)
      // The configuration may have changed since the route was declared.
      try settings.check(spec)
      var site = ServedRoute(
        key: route.key, generation: route.metadata.generation, declared: route.spec,
        plan: SitePlan(uid: route.metadata.uid, spec: spec))
      if known?.spec.host == spec.host, spec.certificate != nil { site.certificate = known?.certificate }
      return site
    } catch {
      report.refusal = ("Invalid", error.message)
      return nil
    }
  }

  private func resolve(_ site: ServedRoute, to cells: [[Resource]?], _ report: inout RouteReport) -> ServedRoute {
    var site = site
    let ids = cells.map { $0?.map(\.metadata.uid) }
    site.plan.cells = ids.map { $0 ?? [] }
    report.paths = zip(site.spec.paths, ids).map { ($0, $1?.count(where: link.isServing)) }
    if let service = site.spec.login?.service, let last = ids.last {
      report.authService = (service.endpoint.target, last?.count(where: link.isServing))
    }
    let outside = zip(site.spec.endpoints, cells).filter { $1?.first?.commonStatus.kubernetes != nil }
    report.unreachable = Set(outside.map(\.0.target).filter { $0.kind == V1.Machine.kind })
    report.url = settings.url(of: site.spec)
    return site
  }

  /// - Returns: those of each of its endpoints.
  private func cells(of site: ServedRoute) async throws(StoreError) -> [[Resource]?] {
    var found: [[Resource]?] = []
    for target in site.spec.endpoints.map(\.target) {
      let key = ResourceKey(owner: site.key.owner, kind: target.kind, name: target.name)
      if let known = stored?.cells[key] {
        found.append(known)
      } else {
        let cells = try await cells(ofTarget: key)
        stored?.cells[key] = .some(cells)
        found.append(cells)
      }
    }
    return found
  }

  /// - Returns: `nil` if there is no such target.
  private func cells(ofTarget key: ResourceKey) async throws(StoreError) -> [Resource]? {
    guard let resource = try await store.find(key) else { return nil }
    guard [V1.Pod.kind, V1.Deployment.kind].contains(key.kind) else { return [resource] }
    var cells: [Resource] = []
    for name in try await store.keys(of: V1.Cell.kind, inside: key) where ResourceName.parent(name.name) == key.name {
      if let cell = try await store.find(name), cell.cellSpec.replica == true { cells.append(cell) }
    }
    return cells
  }

  private func save(_ reports: [RouteReport], _ problems: ListenerProblems, releasing deleted: [Resource])
    async throws(StoreError)
  {
    for route in deleted {
      try await unlessGone { () async throws(StoreError) in
        _ = try await store.removeFinalizer(route.key, KindDefinition.nodeFinalizer, uid: route.metadata.uid)
      }
    }
    for report in reports {
      let (route, status) = (report.route, report.status(problems, at: .now()))
      guard status != route.status else { continue }
      try await unlessGone { () async throws(StoreError) in
        _ = try await store.updateStatus(route.key, uid: route.metadata.uid, status: status)
      }
    }
  }

  private func unlessGone(_ write: () async throws(StoreError) -> Void) async throws(StoreError) {
    do { try await write() } catch {
      switch error {
      case .notFound, .replaced: return
      default: throw error
      }
    }
  }
}
