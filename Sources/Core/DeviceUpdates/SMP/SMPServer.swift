import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Update

/// The device's side of the Simple Management Protocol, which mcumgr and smpmgr speak. A packet is a header and a CBOR map:
///
///     u8 version << 3 | operation · u8 flags · u16 length · u16 group · u8 sequence · u8 command
///
/// SMP has no authentication. Whoever reaches it can do what the device's shell can.
public final class SMPServer: DevicePart {
  public static var port: UInt16 { 1337 }
  /// Of a request, as clients are told.
  public static var packetBytesMax: Int { 1024 }
  /// Over UDP, smpclient fills the MTU whatever it is told.
  private static var requestBytesMax: Int { 2048 }
  /// Fits into one Ethernet frame.
  private static var datagramBytesMax: Int { 1400 }
  private static var headerBytes: Int { 8 }

  private var groups: [SMPGroup]
  private let isOnNetwork: () -> Bool
  private var files: SMPFiles?
  private var serial = SMPSerial(packetBytesMax: SMPServer.requestBytesMax)

  private init(_ groups: [SMPGroup], isOnNetwork: @escaping () -> Bool) {
    self.groups = groups + [.enumeration(of: groups)]
    self.isOnNetwork = isOnNetwork
  }

  public convenience init(_ device: Device, _ updates: FirmwareUpdates) {
    let files = SMPFiles(device)
    self.init(
      [.system(device, updates), .images(updates), .settings(device), files.group, .shell(device)],
      isOnNetwork: { device.setting("smp.udp")?.spells("on") ?? false })
    self.files = files
  }

  /// For a bootloader: takes an image for the primary slot, on a serial line only.
  ///
  /// - Parameter reset: called before the answer is returned, so it should only take note.
  public static func recovery(
    _ flash: any Flash, _ layout: FlashLayout, verify: @escaping SignatureCheck, reset: @escaping () -> Void
  ) -> SMPServer {
    SMPServer([.system(reset: reset), .images(Recovery(Slots(flash, layout, verify: verify)))], isOnNetwork: { false })
  }

  /// - Returns: `nil` if there is nothing to send, as always unless the setting `smp.udp` is `on`.
  public func answer(datagram: [UInt8]) -> [UInt8]? {
    isOnNetwork() ? answer(datagram, bytesMax: Self.datagramBytesMax) : nil
  }

  /// Takes what has arrived on the console.
  ///
  /// - Returns: the bytes that are for the shell, and those to send.
  public func receive(console bytes: [UInt8]) -> (text: [UInt8], answer: [UInt8]) {
    let (packets, text) = serial.decode(bytes)
    var lines: [UInt8] = []
    for packet in packets { if let answer = answer(packet, bytesMax: 16_384) { lines += SMPSerial.encode(answer) } }
    return (text, lines)
  }

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  public func advance(now: UInt64) -> UInt64? { files?.dropAbandonedUpload(now: now) }

  private func answer(_ packet: [UInt8], bytesMax: Int) -> [UInt8]? {
    guard packet.count >= Self.headerBytes else { return nil }
    let (operation, version) = (packet[0] & 7, packet[0] >> 3 & 3)
    // Answering an answer could go on for ever.
    guard operation == 0 || operation == 2 else { return nil }
    let group = UInt16(packet[4]) << 8 | UInt16(packet[5])
    var result: DataItem
    do throws(SMPError) {
      guard version <= 1 else { throw SMPError(.versionTooNew, "accepted: versions 1 and 2 of SMP") }
      let request = SMPRequest(arguments: try Self.arguments(of: packet), answerBytesMax: bytesMax - Self.headerBytes)
      let commands = groups.first { $0.id == group }?.commands
      guard let command = commands?.first(where: { $0.id == packet[7] && $0.isWrite == (operation == 2) }) else {
        throw SMPError(.unsupported, "no such command")
      }
      result = try command.run(request)
    } catch {
      if version == 1, let code = error.groupCode {
        result = ["err": ["group": .integer(Int64(group)), "rc": .integer(Int64(code))]]
      } else {
        result = ["rc": .integer(Int64(error.code.rawValue)), "rsn": .utf8(error.reason)]
      }
    }
    let body = CBOR.encode(result)
    var writer = ByteWriter()
    writer.put(raw: [min(version, 1) << 3 | (operation + 1), 0])
    writer.put(UInt16(truncatingIfNeeded: body.count))
    return writer.bytes + packet[4..<Self.headerBytes] + body
  }

  private static func arguments(of packet: [UInt8]) throws(SMPError) -> DataItem {
    guard packet.count <= requestBytesMax else { throw SMPError(.tooLong, "a request has at most 2048 bytes") }
    let body = Array(packet[headerBytes...])
    guard Int(packet[2]) << 8 | Int(packet[3]) == body.count else {
      throw SMPError(.invalid, "the length in the header is not that of the request")
    }
    if body.isEmpty { return [:] }
    guard let item = try? CBOR.decode(body, limits: ItemLimits(depth: 4, items: 128)), item.members != nil else {
      throw SMPError(.invalid, "a request must be a CBOR map")
    }
    return item
  }
}
