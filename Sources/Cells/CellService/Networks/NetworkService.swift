import Gateway
import HTTPServer
import JSON
import Model

/// Declared networks.
public struct NetworkService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "networks"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { [] }

  public init(_ settings: Settings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) {}
}
