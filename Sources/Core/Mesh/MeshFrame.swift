import Bytes

/// The eight bytes that name a node, as a number that prints in their order.
public typealias NodeID = UInt64

/// A frame of AkiraMesh. Numbers are little-endian. It names no next hop: every neighbour hears it.
public struct MeshFrame: Sendable, Equatable {
  public enum Kind: UInt8, Sendable {
    case beacon, routeRequest, routeReply, routeError, data, acknowledgement, appChunk
    case appStart = 8
    case appStatusRequest, appStatus, streamData, streamStatusRequest, streamStatus, requestSignature, replySignature
  }

  public static var broadcast: NodeID { .max }
  public static var headerSize: Int { 21 }
  public static var sizeLimit: Int { 256 }

  public var kind: Kind
  public var timeToLive: UInt8
  public var source: NodeID
  public var destination: NodeID
  public var sequence: UInt16
  public var body: [UInt8]

  public var bytes: [UInt8] {
    [1, kind.rawValue, timeToLive] + wire(node: source) + wire(node: destination) + wire(sequence) + body
  }
}

extension MeshFrame {
  public init?(_ bytes: [UInt8]) {
    guard (Self.headerSize...Self.sizeLimit).contains(bytes.count), bytes[0] == 1, let kind = Kind(rawValue: bytes[1])
    else { return nil }
    self.init(
      kind: kind, timeToLive: bytes[2], source: bytes.node(at: 3), destination: bytes.node(at: 11),
      sequence: bytes.u16(at: 19), body: Array(bytes[Self.headerSize...]))
  }
}

func wire(_ value: UInt16) -> [UInt8] { [UInt8(value & 0xFF), UInt8(value >> 8)] }
func wire(_ value: UInt32) -> [UInt8] { wire(UInt16(value & 0xFFFF)) + wire(UInt16(value >> 16)) }

func wire(node: NodeID) -> [UInt8] {
  var writer = ByteWriter()
  writer.put(node)
  return writer.bytes
}

/// Callers have checked the length.
extension [UInt8] {
  func u16(at offset: Int) -> UInt16 { UInt16(self[offset]) | UInt16(self[offset + 1]) << 8 }
  func u32(at offset: Int) -> UInt32 { UInt32(u16(at: offset)) | UInt32(u16(at: offset + 2)) << 16 }
  func node(at offset: Int) -> NodeID { self[offset..<offset + 8].reduce(0) { $0 << 8 | NodeID($1) } }
}

/// Zephyr's `crc16_ccitt` from 0xFFFF, known as CRC-16/MCRF4XX.
func crc16(_ bytes: [UInt8]) -> UInt16 {
  var crc: UInt16 = 0xFFFF
  for byte in bytes {
    crc ^= UInt16(byte)
    for _ in 0..<8 { crc = crc & 1 == 1 ? crc >> 1 ^ 0x8408 : crc >> 1 }
  }
  return crc
}

extension Array {
  /// Appends, and drops the oldest element if there would be more than `limit`.
  mutating func append(_ element: Element, limit: Int) {
    if count >= limit { removeFirst() }
    append(element)
  }
}
