import Gateway
import HTTPServer
import JSON
import Model

/// Routes, as the daemon serves them.
public struct RouteService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "routes"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { [] }

  public init(_ settings: Settings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) {}
}
