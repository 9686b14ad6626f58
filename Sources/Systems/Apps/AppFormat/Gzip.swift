import Compression

/// A single gzip member (RFC 1952).
public enum Gzip {
  public static let magic: [UInt8] = [0x1F, 0x8B]

  public static func isGzip(_ bytes: [UInt8]) -> Bool { bytes.starts(with: magic) }

  /// - Parameter outputMax: larger output is refused before unpacking, since the trailer states the size.
  public static func unpack(_ bytes: [UInt8], outputMax: Int) throws(AppFormatError) -> [UInt8] {
    guard bytes.count >= 18 else { throw .compression("fewer than 18 bytes", offset: bytes.count) }
    let size = bytes.suffix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
    guard size <= outputMax else { throw .tooLarge(bytes: size, bytesMax: outputMax) }
    do throws(Compression.Failure) { return try Compression.unpack(bytes, from: .gzip, size: size) } catch {
      throw .compression(error.description, offset: error.offset)
    }
  }

  public static func pack(_ bytes: [UInt8]) -> [UInt8] { Compression.pack(bytes, as: .gzip) }
}
