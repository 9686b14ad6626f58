import Gateway
import HTTPServer
import JSON
import Model

/// A Kubernetes cluster as a node.
public struct KubernetesService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "kubernetes"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) {}
  }

  public static var contract: [UInt8] { [] }

  public init(_ settings: Settings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) {}
}
