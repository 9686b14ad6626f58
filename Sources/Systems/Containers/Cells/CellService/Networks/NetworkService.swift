import ContainersSchema
import Control
import Dialer
import Gateway
import JSON
import Model
import Net
import Node
import NodeAPI
import Store

/// Declared networks.
public struct NetworkService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "networks"
    /// Where the ranges of networks are chosen.
    var pool = IPNetwork([10, 208, 0, 0], length: 12)

    public init() {}

    public mutating func read(_ section: JSON) throws(APIError) {
      var reader = try FieldReader(section, path: Self.section)
      if let text = try reader.optionalString("pool") {
        pool = try NetworkOptions.pool(text, field: reader.path("pool"), isIPv6: false, lengths: 8...28)
      }
      try reader.refuseUnknown()
    }
  }

  // The control loop makes cores only for the kinds of drivers.
  public static let kinds = [ControlledKind(NetworkKind.definition)]
  public static var contract: [UInt8] { [] }

  private let reconciler: NetworkReconciler

  public init(_ settings: Settings, _ context: ServiceContext) throws {
    guard let node = context.service((any NodeProvider).self)?.node else {
      throw APIError(.unavailable, "networks need the service of cells")
    }
    reconciler = NetworkReconciler(
      store: context.store, membership: context.membership, networks: node.networks, pool: settings.pool)
    node.networks.setSource(reconciler)
  }

  public func admit(_ resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    let definition = try NetworkDefinition(Typed(expecting: resource))
    do throws(NodeError) { try reconciler.networks.check(definition, pool: reconciler.pool) } catch {
      throw APIError(invalid: error)
    }
    return resource
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    let task = Task { await reconciler.run() }
    let names = Task { await reconciler.networks.reserveProjectNames(from: gateway.store) }
    return {
      names.cancel()
      task.cancel()
      await task.value
    }
  }

  public func stop(endsWork: Bool) { reconciler.networks.setSource(nil) }
}
