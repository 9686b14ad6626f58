import AgentsSchema
import Async
import ClusterAPI
import ContainersSchema
import Gateway
import Logging
import MachinesSchema
import Model
import Net
import Node
import OperationsSchema
import Secrets
import Store

/// Keeps the proxy, its listeners and the status of all routes in line with the store. A step reads only the routes for which
/// something has changed.
actor RouteKeeper {
  /// For files, certificates that are due, ports that were taken, and readiness on other nodes.
  private static let interval = Duration.seconds(1)
  /// With any certificate, for those that are nearly due, and for a clock that is set.
  private static let certificateInterval = Duration.seconds(10)
  /// After this, all routes are read again.
  private static let reviewInterval = Duration.seconds(300)
  private static let followedKinds = [
    V1.Route.kind, V1.Secret.kind, V1.Cell.kind, V1.Pod.kind, V1.Deployment.kind, V1.Machine.kind, V1.Agent.kind,
  ]
  /// Changes that come faster are handled together.
  private static let pause = Duration.milliseconds(20)

  private let store: ResourceStore
  private let table: RouteTable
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
  private var known: [ResourceKey: KnownRoute] = [:]
  /// The sources of all routes.
  private var watched: Set<ResourceKey> = []
  private var problems = ListenerProblems()
  private var nextReview = ContinuousClock.now
  /// In a cluster.
  private var cluster: (node: String, relay: any Relay, group: EventLoopGroup)?
  /// With the sources that have changed.
  private let steps = WorkQueue<ResourceKey>()

  init(
    _ table: RouteTable, _ link: ProxyLink, _ settings: RouteSettings, _ networks: DeclaredNetworks,
    _ context: ServiceContext
  ) {
    self.table = table
    link.onServingChange(steps.wake)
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
      for kind in Self.followedKinds { group.addTask { await self.follow(kind) } }
      group.addTask { await self.publisher.followChallenges() }
      await steps.run(pause: Self.pause) { await step(after: $0) }
    }
    await certificates.keepOnly([])
  }

  private func follow(_ kind: String) async {
    await store.follow(ChangeFilter(kind: kind), logger: logger) {
      nextReview = .now
      steps.wake()
    } take: { changes in
      guard kind != V1.Route.kind else { return steps.wake() }
      guard !watched.isEmpty else { return }
      steps.add(changes.flatMap { RouteSpec.sources(changedWith: $0.resource.key) }.filter(watched.contains))
    }
  }

  /// - Returns: when to call it again without a change.
  private func step(after changed: Set<ResourceKey>) async -> Duration? {
    do throws(StoreError) {
      let (routes, claims) = try await table.current()
      try await read(routes, claims, after: changed)
      var served: [String: ServedRoute] = [:]
      for site in known.values.compactMap(\.site) { served[site.plan.uid] = site }
      let secure = Set(served.compactMap { $1.spec.certificate == nil ? nil : $0 })
      await certificates.keepOnly(secure)
      // A daemon that stops must not leave the proxy with what it could not read any more.
      if Task.isCancelled { return nil }
      metrics.show(served)
      let found = await proxy.serve(served.mapValues(\.plan), peers: try await publish(served))
      await certificates.orderWhatIsDue(listeners: found) { [steps] in steps.wake() }
      try await save(found, releasing: routes.values.filter(\.isDeleting))
      guard !routes.isEmpty else { return nil }
      let now = Timestamp.now()
      if cluster != nil || problems != ListenerProblems() || known.values.contains(where: { polls($0, at: now) }) {
        return Self.interval
      }
      return secure.isEmpty ? max(.zero, nextReview - .now) : Self.certificateInterval
    } catch {
      if !Task.isCancelled { logger.error("cannot reconcile routes", ["error": .init(error)]) }
      nextReview = .now
      return Self.interval
    }
  }

  private nonisolated func polls(_ route: KnownRoute, at now: Timestamp) -> Bool {
    route.needsPolling(from: now, to: now + Self.certificateInterval * 2)
  }

  /// Brings ``known`` up to date.
  private func read(_ routes: [ResourceKey: Resource], _ claims: HostClaims, after changed: Set<ResourceKey>)
    async throws(StoreError)
  {
    let readsAll = nextReview <= .now
    if readsAll { nextReview = .now + Self.reviewInterval }
    let now = Timestamp.now()
    let stale = routes.filter { key, route in
      guard !readsAll, let before = known[key] else { return true }
      return before.report.route.metadata.revision != route.metadata.revision || before.rival != claims.losers[key]
        || before.sources.contains(where: changed.contains) || polls(before, at: now)
    }
    // Many routes may share a target.
    var targets: [ResourceKey: [Resource]?] = [:]
    for (key, route) in stale {
      known[key] = route.isDeleting ? nil : try await read(route, rival: claims.losers[key], &targets)
    }
    let gone = known.keys.filter { routes[$0] == nil }
    for key in gone { known[key] = nil }
    if readsAll || known.isEmpty { watched = Set(known.values.flatMap(\.sources)) }
  }

  private func read(_ route: Resource, rival: ResourceKey?, _ targets: inout [ResourceKey: [Resource]?])
    async throws(StoreError) -> KnownRoute
  {
    var result = KnownRoute(route, rival: rival)
    guard var site = site(of: route, rival: rival, &result.report) else { return result }
    result.sources = site.spec.sources(of: site.key.owner)
    // Before they are read, so that no change is missed.
    watched.formUnion(result.sources)
    if case .basic(let secret) = site.spec.login {
      site.users = try await site.users.refreshed(from: secret, of: site.key.owner, store, secrets)
      result.report.usersProblem = site.users.problem
    }
    for target in site.spec.endpoints.map(\.target) {
      let key = ResourceKey(owner: site.key.owner, kind: target.kind, name: target.name)
      if targets[key] == nil { targets[key] = .some(try await cells(ofTarget: key)) }
      result.cells.append(targets[key] ?? nil)
    }
    site.plan.cells = result.cells.map { $0?.map(\.metadata.uid) ?? [] }
    // Before the listeners open, so that the first client after a restart finds its certificate.
    if site.spec.certificate != nil { result.report.certificate = await certificates.state(of: route, site.spec) }
    // After a change of its source, the earlier one stays until there is a new one.
    if let new = result.report.certificate?.served { site.certificate = new }
    result.report.url = settings.url(of: site.spec)
    result.site = site
    return result
  }

  private func site(of route: Resource, rival: ResourceKey?, _ report: inout RouteReport) -> ServedRoute? {
    if let rival {
      let host = route.routeSpec.host
      report.refusal = ("HostTaken", HostClaims.refusal(of: host, heldBy: rival, to: route.metadata.owner))
      return nil
    }
    let earlier = known[route.key]?.site.flatMap { $0.plan.uid == route.metadata.uid ? $0 : nil }
    if let earlier, earlier.generation == route.metadata.generation { return earlier }
    do throws(APIError) {
      let spec = try RouteSpec(route.spec)
      // The configuration may have changed since the route was declared.
      try settings.check(spec)
      var site = ServedRoute(
        key: route.key, generation: route.metadata.generation, declared: route.spec,
        plan: SitePlan(uid: route.metadata.uid, spec: spec))
      if earlier?.spec.host == spec.host, spec.certificate != nil { site.certificate = earlier?.certificate }
      return site
    } catch {
      report.refusal = ("Invalid", error.message)
      return nil
    }
  }

  /// In a cluster, asks other nodes which of their cells serve, and tells them the routes.
  private func publish(_ served: [String: ServedRoute]) async throws(StoreError) -> PeerPlan {
    guard let (node, relay, group) = cluster else { return PeerPlan() }
    let cells = known.values.flatMap(\.cells).flatMap { $0 ?? [] }
    await link.update(cells.filter { $0.metadata.node != node && !$0.isDeleting }, over: relay, on: group)
    if Task.isCancelled { throw .closed }
    return try await publisher.publish(served, cells: cells)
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

  /// After the link has the targets, since it tells of their readiness only from then on.
  private func save(_ found: ListenerProblems, releasing deleted: [Resource]) async throws(StoreError) {
    let concernsAll = exchange(&problems, with: found) != found
    var reports: [RouteReport] = []
    var index = known.startIndex
    while index != known.endIndex {
      if known.values[index].count(serving: link.isServing) || concernsAll {
        reports.append(known.values[index].report)
      }
      known.formIndex(after: &index)
    }
    for route in deleted {
      try await unlessGone { () async throws(StoreError) in
        _ = try await store.removeFinalizer(route.key, KindDefinition.nodeFinalizer, uid: route.metadata.uid)
      }
    }
    for report in reports.sorted(by: { $0.route.key < $1.route.key }) {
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
