import Control
import Gateway
import HTTPServer
import JSON
import Model

/// Makes several daemons one cluster.
public struct ClusterService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "cluster"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) {}
  }

  public static let kinds = [ControlledKind(NodeKind.definition) { preconditionFailure("\($0.kind) has no driver") }]
  public static var contract: [UInt8] { PackageResources.cluster_yaml }

  public init(_ settings: Settings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) {}
}
