import CZlib

/// Compresses a stream incrementally into one gzip member (RFC 1952). The same input always gives the same output.
public final class GzipCompressor {
  /// The stream is allocated separately, because zlib remembers its address.
  private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
  private let buffer = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: 256 << 10)

  /// - Parameter level: The compression level, from 1 (fastest) to 9 (smallest).
  public init(level: Int32) {
    stream.initialize(to: z_stream())
    let status = deflateInit2_(
      stream, level, Z_DEFLATED, Compression.Frame.gzip.windowBits, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
      Int32(MemoryLayout<z_stream>.size))
    precondition(status == Z_OK, "zlib has no memory, or another version than its header")
  }

  deinit {
    deflateEnd(stream)
    stream.deallocate()
    buffer.deallocate()
  }

  /// Compresses the next part of the input.
  ///
  /// - Parameters:
  ///   - bytes: The input, which must be smaller than 4 GiB.
  ///   - output: Receives the compressed bytes, and returns `false` to abort.
  /// - Returns: `false` if `output` has aborted.
  public func compress(_ bytes: UnsafeRawBufferPointer, to output: (UnsafeRawBufferPointer) -> Bool) -> Bool {
    stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress?.assumingMemoryBound(to: UInt8.self))
    stream.pointee.avail_in = UInt32(bytes.count)
    return compressPendingInput(Z_NO_FLUSH, output)
  }

  /// Writes the remaining output and the checksum. Returns `false` if `output` has aborted.
  public func finish(to output: (UnsafeRawBufferPointer) -> Bool) -> Bool {
    stream.pointee.avail_in = 0
    return compressPendingInput(Z_FINISH, output)
  }

  /// Compresses the pending input with zlib's `flush` mode, and passes the result to `output` in pieces. Returns
  /// `false` if `output` has aborted.
  private func compressPendingInput(_ flush: Int32, _ output: (UnsafeRawBufferPointer) -> Bool) -> Bool {
    while true {
      stream.pointee.next_out = buffer.baseAddress
      stream.pointee.avail_out = UInt32(buffer.count)
      let status = deflate(stream, flush)
      precondition(status != Z_STREAM_ERROR, "the stream was used after its end")
      let count = buffer.count - Int(stream.pointee.avail_out)
      if count > 0, !output(UnsafeRawBufferPointer(start: buffer.baseAddress, count: count)) { return false }
      if count < buffer.count { return true }
    }
  }
}
