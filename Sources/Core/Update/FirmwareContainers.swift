import Flash

/// AkiraOS's `.akfw`, little-endian:
///
///     "AKFW" · u16 format 1 · Ed25519 signature of all that follows · u32 size · u32 CRC-32 · image
public enum FirmwareBundle {
  public static var signedOffset: Int { 70 }
  public static var headerSize: Int { 78 }
  public static var magic: [UInt8] { [0x41, 0x4B, 0x46, 0x57] }

  /// The magic is specified both as a text and as the number 0x414B4657, so both byte orders are accepted.
  public static func begins(_ bytes: [UInt8]) -> Bool {
    bytes.starts(with: magic) || bytes.starts(with: magic.reversed())
  }
}

/// CRC-32 (IEEE 802.3), as bundles and SMP use it. It is rarely needed, and so has no table.
public func crc32(_ bytes: [UInt8], continuing checksum: UInt32 = 0) -> UInt32 {
  var crc = ~checksum
  for byte in bytes {
    crc ^= UInt32(byte)
    var bits = 8
    while bits > 0 {
      crc = crc >> 1 ^ 0xEDB8_8320 & (0 &- crc & 1)
      bits -= 1
    }
  }
  return ~crc
}

/// The beginning of a delta, which makes one image, the target, out of another, the base. Little-endian:
///
///     "ADLT" · u16 format 1 · u16 size of the summary · digest of the base · its version · u32 size of the target
///     summary: the first 32 bytes and the TLVs of the target
///     instructions: LEB128 of count × 4 + ``Instruction``
public struct DeltaHeader: Sendable, Equatable {
  /// A cursor in the base starts at 0.
  public enum Instruction: UInt32, Sendable {
    /// Takes bytes at the cursor, and passes them.
    case copy
    /// Takes the bytes that follow, and passes as many of the base: most changes are of an address within code.
    case replace
    case forward, back
  }

  public static var size: Int { 52 }
  public static var magic: [UInt8] { [0x41, 0x44, 0x4C, 0x54] }
  /// Of base and target.
  public static var imageBytesMax: Int { 1 << 26 }

  public let baseDigest: [UInt8]
  public let baseVersion: FirmwareVersion
  public let targetSize: Int
  let summarySize: Int

  public init(_ bytes: [UInt8]) throws(FirmwareError) {
    guard bytes.count >= Self.size, bytes.starts(with: Self.magic) else { throw .malformedDelta }
    guard bytes.little(2, at: 4) == 1 else { throw .unsupported }
    guard bytes.little(4, at: 48) <= Self.imageBytesMax else { throw .tooLarge }
    summarySize = Int(bytes.little(2, at: 6))
    baseDigest = Array(bytes[8..<40])
    baseVersion = FirmwareVersion(bytes, at: 40)
    targetSize = Int(bytes.little(4, at: 48))
  }

  /// Header and summary of a delta.
  public static func encode(base: FirmwareRelease, target: FirmwareImage, _ targetBytes: [UInt8]) -> [UInt8] {
    let summary =
      targetBytes[..<FirmwareImage.Header.size] + targetBytes[target.headerSize + target.codeSize..<target.size]
    var bytes = magic
    bytes.append(little: 1, 2)
    bytes.append(little: UInt32(summary.count), 2)
    bytes += base.digest + base.version.bytes
    bytes.append(little: UInt32(target.size))
    return bytes + summary
  }

  /// What the summary in `delta` says of the target. Only its application shows whether that is true.
  public func target(in delta: [UInt8]) throws(FirmwareError) -> FirmwareImage {
    let first = FirmwareImage.Header.size
    guard summarySize >= first, Self.size + summarySize <= delta.count else { throw .malformedDelta }
    let omitted = targetSize - summarySize
    return try FirmwareImage(capacity: targetSize) { (range) throws(FirmwareError) in
      let start = range.lowerBound == 0 ? 0 : range.lowerBound - omitted
      guard start >= 0, start + range.count <= summarySize else { throw .malformedDelta }
      return Array(delta[Self.size + start..<Self.size + start + range.count])
    }
  }
}
