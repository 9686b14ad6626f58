import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net
import Store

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

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    if previous == nil { try await replicas.store.refuse(resource, ifNamedLike: "Cell") }
    return resource
  }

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

extension ResourceStore {
  /// Replicas would run inside a cell that has the name of their deployment, and end with it.
  func refuse(_ resource: Resource, ifNamedLike kind: String) async throws(APIError) {
    let (owner, name) = (resource.metadata.owner, resource.metadata.name)
    let other: Resource?
    do { other = try await find(ResourceKey(owner: owner, kind: kind, name: name)) } catch { throw error.apiError }
    guard other?.isDeleting == false else { return }
    throw .invalid(
      "metadata.name", "is the name of a \(kind.lowercased())",
      accepted: "another name, or this one after `aether delete \(kind.lowercased()) \(name)`")
  }
}
