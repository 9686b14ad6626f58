import AgentService
import Gateway
import HTTPServer
import Synchronization

/// E2B's API in front of agents. Its settings are those of `agents.e2b`.
public final class E2BService: Service {
  /// E2B describes the routes.
  public static let contract: [UInt8] = []

  /// Known with the routes: agents start after this service, so that their adapter comes after this one.
  private let fleet = Mutex<AgentFleet?>(nil)
  private let builds = Builds()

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
