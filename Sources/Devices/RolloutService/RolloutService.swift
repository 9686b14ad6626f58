import Gateway
import HTTPServer
import JSON
import Model

public struct RolloutService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "rollouts"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { PackageResources.rollouts_yaml }

  public init(_ settings: Settings, _ context: ServiceContext) async throws {}
  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) async {}
}
