import Control
import Gateway
import HTTPServer
import JSON
import Model
import Net

/// Makes several daemons one cluster.
public struct ClusterService: Service {
  public static let kinds = [ControlledKind(NodeKind.definition) { preconditionFailure("\($0.kind) has no driver") }]
  public static var contract: [UInt8] { PackageResources.cluster_yaml }

  let settings: ClusterSettings
  let context: ServiceContext
  let links = NodeLinks()

  public init(_ settings: ClusterSettings, _ context: ServiceContext) async throws {
    if let failure = settings.failure { throw failure }
    (self.settings, self.context) = (settings, context)

    if settings.role == .controlPlane { context.membership.lead() }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    []
  }

  public func intercept(_ route: Route, _ gateway: Gateway) -> Route {
    route
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    guard settings.role != .single else { return {} }

    // Handlers of streams are registered above this line.
    let leading = Task { if await context.membership.leadership() { await lead(gateway) } }
    return {
      leading.cancel()
      await leading.value
    }
  }

  /// What runs once in a cluster, until the task is cancelled.
  private func lead(_ gateway: Gateway) async {
  }

  public func stop(endsWork: Bool) async {}
}
