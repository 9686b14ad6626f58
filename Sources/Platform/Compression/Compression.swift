import CZlib

/// Deflate (RFC 1951) in one piece, by zlib.
public enum Compression {
  /// What surrounds the compressed data.
  public enum Frame: Sendable {
    /// RFC 1950, as in PNG files.
    case zlib
    /// RFC 1952, without file name and time, so that equal input gives equal bytes.
    case gzip

    /// The window size of 32 KiB, and zlib's mark for the frame.
    var windowBits: Int32 { self == .zlib ? 15 : 15 + 16 }
  }

  public struct Failure: Error, Equatable, CustomStringConvertible {
    public var description: String
    /// Number of input bytes before the fault.
    public var offset: Int
  }

  public static func pack(_ bytes: [UInt8], as frame: Frame) -> [UInt8] {
    // zlib remembers the address of its stream.
    let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    stream.initialize(to: z_stream())
    defer { stream.deallocate() }
    let status = deflateInit2_(
      stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, frame.windowBits, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
      Int32(MemoryLayout<z_stream>.size))
    precondition(status == Z_OK, "zlib has no memory, or another version than its header")
    defer { deflateEnd(stream) }
    return [UInt8](unsafeUninitializedCapacity: Int(deflateBound(stream, UInt(bytes.count)))) { output, count in
      let end = run(stream, bytes, output, deflate)
      precondition(end == Z_STREAM_END, "deflateBound promised enough room")
      count = Int(stream.pointee.total_out)
    }
  }

  /// Unpacks one member that fills all of `bytes`; its checksum is verified.
  ///
  /// - Parameter size: the exact size of the output.
  public static func unpack(_ bytes: [UInt8], from frame: Frame, size: Int) throws(Failure) -> [UInt8] {
    let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    stream.initialize(to: z_stream())
    defer { stream.deallocate() }
    let status = inflateInit2_(stream, frame.windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
    precondition(status == Z_OK, "zlib has no memory, or another version than its header")
    defer { inflateEnd(stream) }
    var end = Z_OK
    let result = [UInt8](unsafeUninitializedCapacity: size) { output, count in
      end = run(stream, bytes, output, inflate)
      count = Int(stream.pointee.total_out)
    }
    let offset = Int(stream.pointee.total_in)
    guard end == Z_STREAM_END else {
      let reason = stream.pointee.msg.map { String(cString: $0) }
      throw Failure(description: reason ?? "the data ends early, or is larger than stated", offset: offset)
    }
    guard offset == bytes.count else {
      throw Failure(description: "there are bytes after the compressed data", offset: offset)
    }
    guard result.count == size else { throw Failure(description: "the size does not match", offset: offset) }
    return result
  }

  /// CRC-32/ISO-HDLC, as in gzip and PNG.
  public static func crc32(_ bytes: [UInt8]) -> UInt32 {
    UInt32(truncatingIfNeeded: CZlib.crc32_z(0, bytes, bytes.count))
  }

  /// Calls `step` until the end, or until it makes no progress: zlib counts in 32 bits.
  private static func run(
    _ stream: UnsafeMutablePointer<z_stream>, _ input: [UInt8], _ output: UnsafeMutableBufferPointer<UInt8>,
    _ step: (UnsafeMutablePointer<z_stream>, Int32) -> Int32
  ) -> Int32 {
    input.withUnsafeBufferPointer { input in
      // An empty buffer may have no address, which zlib refuses.
      var nothing: UInt8 = 0
      return withUnsafeMutablePointer(to: &nothing) { nothing in
        stream.pointee.next_in = input.baseAddress.map { UnsafeMutablePointer(mutating: $0) } ?? nothing
        stream.pointee.next_out = output.baseAddress ?? nothing
        while true {
          let before = (stream.pointee.total_in, stream.pointee.total_out)
          let rest = input.count - Int(before.0)
          stream.pointee.avail_in = UInt32(clamping: rest)
          stream.pointee.avail_out = UInt32(clamping: output.count - Int(before.1))
          let status = step(stream, rest > Int(UInt32.max) ? Z_NO_FLUSH : Z_FINISH)
          if status == Z_STREAM_END || (status != Z_OK && status != Z_BUF_ERROR) { return status }
          if before == (stream.pointee.total_in, stream.pointee.total_out) { return status }
        }
      }
    }
  }
}
