import Control
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Net
import Store
import Synchronization
import Telemetry

/// The entry point for all requests from outside: REST and WebSocket API, authentication, authorization, rate limits,
/// audit log.
/// Described in `schemas/openapi.yaml`.
public final class Gateway: Sendable {
  /// Maximum size of a request body in bytes.
  static let bodyBytesMax = 4 << 20
  /// The same for an apply, which may hold all resources of an owner.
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
  let userFolders: UserFolders
  public let services: [any Service]
  let approvers: [any Approver]
  /// Who callers are; gRPC services use it directly.
  public let access: Access
  let features: [JSON]
  let metrics: MetricsRegistry
  let requestMetrics: RequestMetrics
  let audit: AuditLog
  let logger = Logger("gateway")
  let limiter: Mutex<RateLimiter>
  /// Rate limits of requests without a valid token, by address.
  let strangers: Mutex<RateLimiter>
  let shares = OwnerShares()
  let isReady = Atomic<Bool>(false)
  /// Created on first use.
  let contract = Mutex<[UInt8]?>(nil)
  /// The list of kinds without their schemas, which most commands ask for. Created on first use.
  let minimalKinds = Mutex<[UInt8]?>(nil)

  public init(_ context: ServiceContext, controller: Controller, access: Access, configuration: Configuration) {
    services = context.services
    membership = context.membership
    approvers = services.compactMap { $0 as? any Approver }
    kinds = KindRegistry(services.flatMap { type(of: $0).kinds.map(\.definition) })
    store = context.store
    userFolders = context.userFolders
    self.controller = controller
    self.access = access
    features = services.flatMap { type(of: $0).features() }.map(\.json)
    audit = context.audit
    metrics = context.metrics
    requestMetrics = RequestMetrics(context.metrics)
    var resolved = configuration
    resolved.policy = configuration.policy.resolved(among: context.userFolders)
    self.configuration = resolved
    limiter = Mutex(
      RateLimiter(ratePerSecond: configuration.requestsPerSecond, burst: configuration.burst))
    strangers = Mutex(
      RateLimiter(ratePerSecond: configuration.requestsPerSecond, burst: configuration.burst))
  }

  /// Sets the response of `GET /readyz`.
  public func setReady(_ ready: Bool) { isReady.store(ready, ordering: .releasing) }
  public var isServing: Bool { isReady.load(ordering: .acquiring) }

  /// All routes behind the middleware.
  ///
  /// - Parameter local: additional routes, only for the Unix socket.
  public func router(local: [Route] = []) -> Router {
    let routes =
      serviceRoutes + userRoutes + teamRoutes + identityRoutes + inspectionRoutes + connectionRoutes
      + systemRoutes + [watchRoute, liveRoute] + workloadNameRoutes + resourceRoutes + local
    // Every kind is below /v1/resources as well.
    let aliases = resourceRoutes.filter { $0.pattern.hasPrefix("/v1/{kinds}") }.map(intercepted).map(limited).map {
      Route($0.method, "/v1/resources" + $0.pattern.dropFirst(3), $0.handler)
    }
    let parts = PartRoutes(gateway: self, inner: Router(workloadRoutes.map(checked)))
    return Router(
      routes.map(checked) + aliases + parts.all,
      middleware: [Subprotocols.adapt] + services.compactMap(\.front) + services.compactMap(\.adapter) + [
        observe, authenticate, share,
      ])
  }

  private func checked(_ route: Route) -> Route { limited(guarded(intercepted(route))) }

  private func intercepted(_ route: Route) -> Route { services.reduce(route) { $1.intercept($0, self) } }

  /// The first service of that type or protocol.
  public func service<Wanted>(_ type: Wanted.Type = Wanted.self) -> Wanted? {
    services.lazy.compactMap { $0 as? Wanted }.first
  }

  /// Limits and error responses for the server that uses the router.
  public func serverConfiguration() -> HTTPServerConfiguration {
    var configuration = HTTPServerConfiguration()
    // Each route enforces its own, lower limit.
    configuration.limits.bodyBytes = max(Gateway.applyBytesMax, services.map(\.bodyBytesMax).max() ?? 0)
    configuration.renderFailure = { failure, _ in Failures.response(for: failure, requestID: RequestID.make()) }
    return configuration
  }
}
