import CellService
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net

/// Checks the services that cells announce, and tells of them by DNS and by the API.
public struct DiscoveryService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "discovery"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { PackageResources.discovery_yaml }

  private let registry: ServiceRegistry

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    guard let cells = context.service(CellService.self) else { throw APIError(.internal, "discovery needs cells") }
    registry = ServiceRegistry(node: cells.node)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let task = Task { await registry.follow(gateway.store, gateway.membership, on: group.next()) }
    return {
      task.cancel()
      await task.value
    }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      Route(.get, "/v1/services") { request, context in
        try request.checkQuery(["name"])
        try request.requireAccept("application/json")
        let (caller, name) = (try context.caller(), request.query("name").first)
        let items = await registry.list(owner: caller.user) { cell, service in
          service == name ?? service && gateway.allows(.get, kind: V1.Cell.kind, name: cell, by: caller)
        }
        return .json(["items": .array(items)])
      }
    ]
  }

  public func stop(endsWork: Bool) async {}
}
