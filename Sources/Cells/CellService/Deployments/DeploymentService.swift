import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net

/// Deployments, as the daemon runs them.
public struct DeploymentService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "deployments"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static let kinds = DeploymentDriver.kinds
  /// Its route is described and served with those of cells.
  public static var contract: [UInt8] { [] }

  private let replicas: DeploymentDriver

  public init(_ settings: Settings, _ context: ServiceContext) { replicas = DeploymentDriver(context.store) }

  public var driver: (any Driver)? { replicas }
  public func routes(_ gateway: Gateway) -> [Route] { [] }

  /// The secrets and configs that it reads.
  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    guard resource.kind == DeploymentKind.name else { return [] }
    let (cell, process) = DeploymentKind.replica(of: resource)
    return [cell, process].flatMap { CellService.accesses(of: $0, previous: nil) }.filter { $0.action == .get }
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    replicas.gateway.withLock { $0 = gateway }
    return {}
  }

  public func stop(endsWork: Bool) { replicas.gateway.withLock { $0 = nil } }
}
