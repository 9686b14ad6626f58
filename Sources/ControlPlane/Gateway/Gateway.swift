import Clocks
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Store
import Telemetry

/// The entry point for all requests from outside: REST and WebSocket API, authentication, authorization, rate limits,
/// audit log. The API is described in `schemas/openapi.yaml`.
///
/// This type only puts the parts together and builds the routers. What systems may ask of it is in
/// `Gateway+Systems.swift`.
public final class Gateway: Sendable {
  /// Maximum size of a request body in bytes.
  static let bodyBytesMax = 4 << 20
  /// Maximum size in bytes of the body of an apply, which may hold all resources of an owner.
  static let applyBytesMax = 16 << 20

  public struct Configuration: Sendable {
    public var version = "0.0.0"
    /// Where clients on this machine reach the API over TLS.
    public var origin = "https://127.0.0.1:7443"
    public var requestsPerSecond = 200.0
    public var burst = 400
    public var quotas = Quotas()
    /// The rights of users who are not administrators, to resources and to the node.
    public var policy = NodePolicy()
    /// The section of the configuration that `policy` was read from.
    public var declaredPolicy: JSON = [:]
    /// The daemon's configuration, for `GET /v1/settings`.
    public var settings: JSON = [:]

    public init() {}
  }

  public let kinds: KindRegistry
  public let store: ResourceStore
  /// Provides the live state of workloads.
  public let controller: Controller
  public let configuration: Configuration
  public let membership: Membership
  /// Tells how much time has really passed since a date.
  public let clock: ObservedClock
  public let services: [any Service]
  /// Authenticates callers and knows the users. gRPC services use it directly.
  public let access: Access

  // The parts that decide about resources.
  let authorizer: Authorizer
  let specAuthorizer: SpecAuthorizer
  let approvals: ApprovalGate
  let quotas: OwnerQuotas
  let pathLimiter: PathLimiter
  let resourceAdmission: ResourceAdmission
  let batchAdmission: BatchAdmission
  let writer: ResourceWriter
  let deleter: ResourceDeleter
  let restorer: ResourceRestorer
  let preview: ChangePreview
  private let pruner: Pruner
  private let lister: ResourceLister
  private let relationReader: RelationReader

  // The parts that a request passes through, in this order.
  let observer: RequestObserver
  let authenticator: Authenticator
  let tracker: RequestTracker
  private let routeGuard: RouteGuard

  // What routes need besides, shared by all routers.
  let readiness = Readiness()
  let userFolders: UserFolders
  private let metrics: MetricsRegistry
  private let audit: AuditLog
  private let features: [JSON]
  private let contractRoute: ContractRoute
  private let minimalKindList = CachedDocument()

  public init(_ context: ServiceContext, controller: Controller, access: Access, configuration: Configuration) {
    services = context.services
    membership = context.membership
    clock = context.clock
    kinds = KindRegistry(services.flatMap { type(of: $0).kinds.map(\.definition) })
    store = context.store
    userFolders = context.userFolders
    self.controller = controller
    self.access = access
    features = services.flatMap { type(of: $0).features() }.map(\.json)
    audit = context.audit
    metrics = context.metrics
    contractRoute = ContractRoute(services: services, kinds: kinds)
    let policy = configuration.policy.resolved(among: context.userFolders)
    var resolved = configuration
    resolved.policy = policy
    self.configuration = resolved

    authorizer = Authorizer(policy: policy, access: access)
    specAuthorizer = SpecAuthorizer(
      authorizer: authorizer, store: store, kinds: kinds, services: services, users: access.users)
    approvals = ApprovalGate(store: store, kinds: kinds, policy: policy.approvals, services: services)
    quotas = OwnerQuotas(
      configured: configuration.quotas, users: access.users, kinds: kinds,
      diskMeter: context.service((any DiskMeter).self), spendingMeter: context.service((any SpendingMeter).self))
    pathLimiter = PathLimiter(policy: policy, access: access)
    resourceAdmission = ResourceAdmission(
      store: store, kinds: kinds, services: services, specAuthorizer: specAuthorizer, approvals: approvals,
      quotas: quotas, pathLimiter: pathLimiter)
    batchAdmission = BatchAdmission(admission: resourceAdmission, store: store, kinds: kinds, services: services)
    writer = ResourceWriter(
      store: store, kinds: kinds, authorizer: authorizer, admission: resourceAdmission, approvals: approvals,
      quotas: quotas)
    deleter = ResourceDeleter(store: store, kinds: kinds, approvals: approvals)
    restorer = ResourceRestorer(
      store: store, kinds: kinds, authorizer: authorizer, specAuthorizer: specAuthorizer, approvals: approvals,
      quotas: quotas, pathLimiter: pathLimiter, writer: writer)
    preview = ChangePreview(store: store, kinds: kinds, controller: controller, authorizer: authorizer)
    pruner = Pruner(store: store, kinds: kinds, authorizer: authorizer, deleter: deleter, services: services)
    lister = ResourceLister(store: store, kinds: kinds, controller: controller, authorizer: authorizer)
    relationReader = RelationReader(store: store, kinds: kinds, authorizer: authorizer)

    let requestMetrics = RequestMetrics(context.metrics)
    observer = RequestObserver(
      metrics: requestMetrics, audit: audit, requestsPerSecond: configuration.requestsPerSecond,
      burst: configuration.burst)
    let rateLimit = UserRateLimit(
      requestsPerSecond: configuration.requestsPerSecond, burst: configuration.burst, quotas: quotas,
      refusals: requestMetrics.rateLimited)
    authenticator = Authenticator(access: access, authorizer: authorizer, kinds: kinds, rateLimit: rateLimit)
    tracker = RequestTracker(access: access, authenticator: authenticator, quotas: quotas, membership: membership)
    routeGuard = RouteGuard(
      kinds: kinds, authorizer: authorizer, specAuthorizer: specAuthorizer, approvals: approvals, lister: lister)
  }

  /// Sets the response of `GET /readyz`.
  public func setReady(_ ready: Bool) { readiness.isReady = ready }
  /// Whether the daemon accepts work, as last set with ``setReady(_:)``.
  public var isServing: Bool { readiness.isReady }

  // MARK: Routers

  /// Returns a router with all routes of the API behind the middleware.
  ///
  /// - Parameter local: additional routes, only for the Unix socket.
  public func router(local: [Route] = []) -> Router {
    let catalog = WorkloadCatalog(workloads, kinds: kinds)
    let resourceRoutes = resourceRoutes(catalog)
    var routes = daemonRoutes + accountRoutes + inspectionRoutes + systemRoutes(catalog)
    routes += [watchRoute, liveRoute] + workloadRoutes(catalog) + resourceRoutes + local
    // Every kind is below /v1/resources as well.
    let aliases = resourceRoutes.filter { $0.pattern.hasPrefix("/v1/{kinds}") }.map { route in
      let handler = routeGuard.enforcingRules(intercepted(route)).handler
      return Route(route.method, "/v1/resources" + route.pattern.dropFirst("/v1".count), handler)
    }
    let partRoutes = PartRoutes(
      store: store, kinds: kinds, controller: controller, authorizer: authorizer, catalog: catalog,
      partRouter: Router(catalog.routes.map(protected)))
    var middleware: [HTTPMiddleware] = [Subprotocols.adapt]
    middleware += services.compactMap(\.front)
    middleware += services.compactMap(\.adapter)
    middleware += [observer.observe, authenticator.authenticate, tracker.track]
    return Router(routes.map(protected) + aliases + partRoutes.all, middleware: middleware)
  }

  /// Returns the routes that other daemons of the cluster forward to, without the checks that those have made.
  public func relayedRouter() -> RelayedRouter {
    let catalog = WorkloadCatalog(workloads, kinds: kinds)
    return RelayedRouter(router: Router(daemonRoutes + systemRoutes(catalog)), tracker: tracker)
  }

  /// Returns the route behind the services' interceptors, and behind the checks of access rules and approvals.
  private func protected(_ route: Route) -> Route { routeGuard.protecting(intercepted(route)) }

  /// Returns the route after each service has had the chance to wrap it.
  private func intercepted(_ route: Route) -> Route { services.reduce(route) { $1.intercept($0, self) } }

  // MARK: Groups of routes

  /// The routes about this daemon and its load, which other daemons may forward to.
  var daemonRoutes: [Route] {
    let service = ServiceRoutes(
      readiness: readiness, storePath: store.path, metrics: metrics, kinds: kinds, version: configuration.version,
      features: features)
    let development = DevelopmentIssuerRoutes(development: access.development)
    let quota = QuotaRoutes(
      store: store, controller: controller, users: access.users, quotas: quotas, tracker: tracker,
      defaultRequestsPerSecond: configuration.requestsPerSecond)
    return service.all + [contractRoute.route] + development.all + quota.all
  }

  /// The routes for users, teams and certificates.
  var accountRoutes: [Route] {
    let validator = UserValidator(accounts: access.accounts, authorizer: authorizer)
    let users = UserRoutes(access: access, validator: validator, workloads: userWorkloads)
    let teams = TeamRoutes(users: access.users, kinds: kinds, validator: validator)
    let identities = IdentityRoutes(access: access, validator: validator)
    let workloadKeys = WorkloadKeysRoute(certificates: access.certificates, isWorker: membership.firstSync != nil)
    return users.all + teams.all + identities.all + [workloadKeys.route]
  }

  var userWorkloads: UserWorkloads {
    UserWorkloads(
      store: store, kinds: kinds, catalog: WorkloadCatalog(workloads, kinds: kinds), access: access,
      specAuthorizer: specAuthorizer, writer: writer)
  }

  private var inspectionRoutes: [Route] {
    let inspection = InspectionRoutes(
      kinds: kinds, authorizer: authorizer, audit: audit, settings: configuration.settings)
    return inspection.all + ConnectionRoutes(tracker: tracker).all
  }

  /// Returns the routes of all services, with those of the verbs for which their kinds have handlers.
  private func systemRoutes(_ catalog: WorkloadCatalog) -> [Route] {
    services.flatMap { $0.routes(self) } + catalog.routes
  }

  var watchRoute: Route { WatchRoute(store: store, kinds: kinds).route }

  private var liveRoute: Route {
    LiveRoute(store: store, kinds: kinds, controller: controller, authorizer: authorizer).route
  }

  private func workloadRoutes(_ catalog: WorkloadCatalog) -> [Route] {
    let list = WorkloadListRoute(
      store: store, kinds: kinds, controller: controller, authorizer: authorizer, catalog: catalog)
    let owners = OwnerRoute(store: store, kinds: kinds, catalog: catalog)
    let name = WorkloadNameRoute(store: store, kinds: kinds, authorizer: authorizer, catalog: catalog)
    return [list.route, name.route, owners.route]
  }

  /// Returns the routes that all kinds share.
  func resourceRoutes(_ catalog: WorkloadCatalog) -> [Route] {
    let kindList = KindListRoute(kinds: kinds, catalog: catalog, minimalList: minimalKindList)
    let apply = ApplyRoute(
      admission: batchAdmission, preview: preview, writer: writer, approvals: approvals, pruner: pruner)
    let writes = ResourceWriteRoutes(
      store: store, kinds: kinds, admission: resourceAdmission, writer: writer, deleter: deleter, approvals: approvals,
      relationReader: relationReader)
    return [kindList.route, apply.route] + resourceReadRoutes.all + writes.all
  }

  var resourceReadRoutes: ResourceReadRoutes {
    ResourceReadRoutes(
      store: store, kinds: kinds, controller: controller, lister: lister, relationReader: relationReader,
      approvals: approvals)
  }

  // MARK: Services and the server

  /// The kinds of workloads that the services offer, with their verbs.
  public var workloads: [Workload] { services.flatMap { $0.workloads(self) } }

  /// Returns the first service of a type or protocol.
  public func service<Wanted>(_ type: Wanted.Type = Wanted.self) -> Wanted? {
    services.lazy.compactMap { $0 as? Wanted }.first
  }

  /// Returns the limits and error responses for the server that uses the router.
  public func serverConfiguration() -> HTTPServerConfiguration {
    var configuration = HTTPServerConfiguration()
    // Each route enforces its own, lower limit.
    configuration.limits.bodyBytes = max(Gateway.applyBytesMax, services.map(\.bodyBytesMax).max() ?? 0)
    configuration.renderFailure = { failure, _ in Failures.response(for: failure, requestID: RequestID.make()) }
    return configuration
  }
}
