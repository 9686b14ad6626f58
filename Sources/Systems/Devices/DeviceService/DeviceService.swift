import Control
import Crypto
import DataItems
import DeviceModel
import DeviceProtocol
import DevicesSchema
import Gateway
import HTTPServer
import Model
import Net

/// The kind `Device`, the transports by which devices connect, and their enrolment.
public struct DeviceService: Service {
  public static let kinds = Hub.kinds
  public static var contract: [UInt8] { PackageResources.devices_yaml }

  private let group: EventLoopGroup
  private let hub: Hub
  private let transports: Transports

  public static func reservePorts(_ settings: DeviceSettings, _ context: ServiceContext) {
    Transports.reservePorts(state: context.folders.state)
  }

  public init(_ settings: DeviceSettings, _ context: ServiceContext) async throws {
    group = try EventLoopGroup(count: 1, name: "aether-devices")
    hub = try Hub(try settings.resolved(), context, loop: group.next())
    transports = Transports(hub, group: group, state: context.folders.state, runtime: context.folders.runtime)
    context.membership.files.share("devices.key", reload: nil)
    // Read when the listeners open.
    context.membership.files.share("device-ports.json") {}
    try await context.membership.beforeLeading { [hub] in try await hub.load() }
  }

  public var driver: (any Driver)? { hub }

  public func routes(_ gateway: Gateway) -> [Route] {
    DeviceRoutes(hub: hub, transports: transports, gateway: gateway).all
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    await hub.prepare(gateway)
    try await gateway.membership.beforeLeading { try await transports.start() }
    return {
      await hub.stop()
      await transports.stop()
    }
  }

  /// Frames are taken only now, when every service observes.
  public func ready() { hub.loop.execute { hub.assumeIsolated { $0.isServing = true } } }

  /// The loop is left running: tasks of other services may still call the hub.
  public func stop(endsWork: Bool) async {}
}

extension DeviceService: DeviceLinks, PolledDevices {
  public func connection(of device: ResourceKey) -> DeviceConnection? { hub.connections.withLock { $0[device] } }

  public func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceEvent) -> Void) {
    hub.observers.withLock { $0.append(observer) }
  }

  public func exchange(_ message: Message, with device: ResourceKey) async throws(APIError) -> Message {
    try await hub.exchange(message, with: device)
  }

  public func load(
    _ whole: LoadChunk, on device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> [String] {
    try await hub.load(whole, on: device, progress: progress)
  }

  public func call(_ operation: DeviceOperation, _ arguments: DataItem, on device: ResourceKey) async throws(APIError)
    -> DataItem
  {
    try await hub.call(operation, arguments, on: device)
  }

  public func transfer(
    _ bytes: [UInt8], _ arguments: DataItem, to device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> DataItem {
    try await hub.transfer(bytes, arguments, sha256: Digest.sha256(bytes), to: device, progress: progress)
  }

  public func maintenance(of device: Resource, from now: Timestamp) -> Timestamp {
    Typed<V1.Device>(device)?.spec.maintenance.flatMap { try? Maintenance($0) }?.next(from: now) ?? now
  }

  public func note(_ connection: DeviceConnection, isOnline: Bool, of device: ResourceKey) async {
    await hub.note(connection, isOnline: isOnline, of: device)
  }
}
