import Gateway
import HTTPServer
import JSON
import Model

public struct DeviceTelemetryService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "deviceTelemetry"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static var contract: [UInt8] { PackageResources.device_telemetry_yaml }

  public init(_ settings: Settings, _ context: ServiceContext) async throws {}
  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) async {}
}
