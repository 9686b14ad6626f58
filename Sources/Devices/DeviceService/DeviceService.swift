import Control
import DataItems
import DeviceModel
import DeviceProtocol
import Gateway
import HTTPServer
import JSON
import Model

public struct DeviceService: Service, DeviceLinks {
  public struct Settings: ServiceSettings {
    public static let section = "devices"

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
  }

  public static let kinds = Hub.kinds
  public static var contract: [UInt8] { PackageResources.devices_yaml }

  private let hub = Hub()

  public init(_ settings: Settings, _ context: ServiceContext) async throws {}
  public var driver: (any Driver)? { hub }
  public func routes(_ gateway: Gateway) -> [Route] { [] }
  public func stop(endsWork: Bool) async {}

  private func away(_ device: ResourceKey) -> APIError {
    APIError(.failedPrecondition, "device \(device.name) is not online")
  }

  public func connection(of device: ResourceKey) -> DeviceConnection? { nil }
  public func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceEvent) -> Void) {}
  public func exchange(_ message: Message, with device: ResourceKey) async throws(APIError) -> Message {
    throw away(device)
  }
  public func load(
    _ whole: LoadChunk, on device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> [String] { throw away(device) }
  public func call(_ operation: DeviceOperation, _ arguments: DataItem, on device: ResourceKey) async throws(APIError)
    -> DataItem
  { throw away(device) }
  public func transfer(
    _ bytes: [UInt8], _ arguments: DataItem, to device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> DataItem { throw away(device) }

  public func maintenance(of device: Resource, from now: Timestamp) -> Timestamp {
    device.spec["maintenance"].flatMap { try? Maintenance($0) }?.next(from: now) ?? now
  }
}
