import DataItems
import DeviceProtocol
import JSON
import Model

public enum DeviceTransport: String, Sendable, CaseIterable { case serial, udp, websocket, mqtt, tcp, coap, ddi }

/// A device that is online.
public struct DeviceConnection: Sendable, Equatable {
  /// The version of the protocol: 1 or 2; 0 for a client of CoAP, which only reports metrics and can be sent nothing.
  public var version: Int
  public var transport: DeviceTransport
  public var address: String
  /// Changes when the device is reset; in version 1 with each connection.
  public var instance: UInt64
  /// The target profile: the one that is declared, or else the device's own.
  public var profile: String
  /// The result of `describe`, kept up to date; `null` in version 1.
  public var description: DataItem = .null
  /// What its last report of health named.
  public var problems: [String] = []
  /// When it last enrolled, which it does again with new hardware or storage; `nil` if that is not known.
  public var enrolledAt: Timestamp?

  public init(version: Int, transport: DeviceTransport, address: String, instance: UInt64, profile: String) {
    self.version = version
    self.transport = transport
    self.address = address
    self.instance = instance
    self.profile = profile
  }
}

public enum DeviceEvent: Sendable {
  /// A session has begun, or the description or health of the device has changed.
  case online(DeviceConnection)
  case offline
  /// Any message of the device, in the order in which it was sent, also those that answer a request.
  case received(Message)
}

/// The connections of the node to its devices. Callers check access rules.
public protocol DeviceLinks: Sendable {
  /// - Returns: `nil` while the device is away.
  func connection(of device: ResourceKey) -> DeviceConnection?
  /// - Parameter observer: called in order for each device, on the thread of its connection, which it must not block.
  ///   Observers are added before the API accepts requests, and so before any device connects.
  func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceEvent) -> Void)
  /// Sends a message of version 1, in either version, and waits for its answer: `ack`, `loadAck`, `status` or `pong`.
  ///
  /// - Throws: `failedPrecondition` for a `nak` or a device that is away; `unavailable` without an answer.
  func exchange(_ message: Message, with device: ResourceKey) async throws(APIError) -> Message
  /// Loads an automaton in the chunks of version 1, with its retries.
  ///
  /// - Returns: the warnings of the device.
  func load(
    _ whole: LoadChunk, on device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> [String]
  /// Asks a device of version 2, again if it is busy.
  func call(_ operation: DeviceOperation, _ arguments: DataItem, on device: ResourceKey) async throws(APIError)
    -> DataItem
  /// A transfer of version 2; one at a time for each device, others wait. Continues one that was interrupted.
  ///
  /// - Parameter arguments: `purpose` and what it needs.
  func transfer(
    _ bytes: [UInt8], _ arguments: DataItem, to device: ResourceKey, progress: @escaping @Sendable (_ sent: Int) -> Void
  ) async throws(APIError) -> DataItem
  /// - Returns: `now` if a maintenance window of the device is open or it has none; otherwise the next start of one.
  func maintenance(of device: Resource, from now: Timestamp) -> Timestamp
}

/// Takes the status of devices that another service hears from. They have no connection in ``DeviceLinks``.
public protocol PolledDevices: Sendable {
  /// Has no effect on a device that has a key or a session.
  func note(_ connection: DeviceConnection, isOnline: Bool, of device: ResourceKey) async
}
