import AgentService
import Gateway
import HTTPServer
import Synchronization

/// Serves E2B's API, backed by this daemon's agents. Its settings are under `agents.e2b`.
public final class E2BService: Service {
  /// The contract is empty, because E2B publishes the description of these routes.
  public static let contract: [UInt8] = []

  /// The agents, which are set when the routes are created. The agent service starts after this one, so that its
  /// adapter runs after this service's.
  private let fleet = Mutex<AgentFleet?>(nil)
  private let builds = BuildRegistry()

  public init(_ settings: NoSettings, _ context: ServiceContext) {}

  public var adapter: HTTPMiddleware? {
    { [self] request, context, next in
      guard let fleet = fleet.withLock({ $0 }), let response = try await E2BAPI.adapt(request, context, next, fleet)
      else {
        return try await next(request, context)
      }
      return response
    }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    guard let agents = gateway.service(AgentService.self)?.api(gateway) else { return [] }
    fleet.withLock { $0 = agents.fleet }
    return E2BAPI(agents: agents, builds: builds).routes.map(agents.relaying)
  }

  public func stop(endsWork: Bool) {}
}
