import Bytes

/// Packets on a serial line or another byte stream: SLIP (RFC 1055) around the packet and its CRC-32C, little-endian.
public struct PacketLine: Sendable {
  private var partial: [UInt8] = []
  private var isEscaped = false
  private let sizeLimit: Int

  /// - Parameter sizeLimit: longer packets are dropped.
  public init(sizeLimit: Int) { self.sizeLimit = sizeLimit + 4 }

  public static func encode(_ packet: [UInt8]) -> [UInt8] {
    var bytes: [UInt8] = [0xC0]
    for byte in packet + wire(CRC32C.checksum(packet)) {
      if byte == 0xC0 || byte == 0xDB { bytes += [0xDB, byte == 0xC0 ? 0xDC : 0xDD] } else { bytes.append(byte) }
    }
    return bytes + [0xC0]
  }

  /// - Returns: the packets that these bytes complete, without damaged ones.
  public mutating func receive(_ bytes: [UInt8]) -> [[UInt8]] {
    var packets: [[UInt8]] = []
    for byte in bytes {
      if byte == 0xC0 {
        let packet = Array(partial.dropLast(4))
        if !packet.isEmpty, partial.count <= sizeLimit, CRC32C.checksum(packet) == partial.u32(at: packet.count) {
          packets.append(packet)
        }
        partial = []
      } else if byte != 0xDB, partial.count <= sizeLimit {
        partial.append(isEscaped ? (byte == 0xDC ? 0xC0 : 0xDB) : byte)
      }
      isEscaped = byte == 0xDB
    }
    return packets
  }
}
