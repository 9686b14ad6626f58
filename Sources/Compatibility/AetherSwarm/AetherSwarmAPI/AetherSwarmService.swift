import Gateway
import HTTPServer
import SwarmService

/// Serves the API of Aether Swarm's dashboard, backed by this daemon's swarms.
public struct AetherSwarmService: Service {
  public static var contract: [UInt8] { PackageResources.aether_swarm_yaml }

  public init(_ settings: NoSettings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] {
    gateway.service(SwarmService.self)?.api(gateway).aetherSwarm ?? []
  }

  public func stop(endsWork: Bool) {}
}
