import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Synchronization

/// The API as tools and resources of the Model Context Protocol. Described in `docs/reference/mcp.md`.
public final class MCPService: Service {
  /// The section `mcp` of the configuration, which has no settings.
  public struct Settings: ServiceSettings {
    public static let section = "mcp"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  /// The protocol's own specification describes the routes.
  public static let contract: [UInt8] = []

  let tools = Mutex<[Tool]>([])
  let running = RunningRequests()
  /// While the API accepts requests.
  let router = Mutex<Router?>(nil)

  public init(_ settings: Settings, _ context: ServiceContext) {}

  public var adapter: HTTPMiddleware? { ProtectedResource.adapt }

  public func routes(_ gateway: Gateway) -> [Route] {
    Endpoint(service: self, gateway: gateway).routes + ProtectedResource.routes(gateway)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) throws -> @Sendable () async -> Void {
    let all = try Tool.all(gateway)
    tools.withLock { $0 = all }
    let made = gateway.router()
    router.withLock { $0 = made }
    return { [self] in
      router.withLock { $0 = nil }
      running.cancel { _ in true }
    }
  }

  public func stop(endsWork: Bool) {}
}
