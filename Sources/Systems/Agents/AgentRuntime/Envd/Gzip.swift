import CZlib

/// Compresses or decompresses a stream (RFC 1952) in pieces of at most 64 KiB.
final class Gzip {
  private static let pieceBytes = 65_536

  private let compresses: Bool
  private let source: () throws -> [UInt8]?
  /// zlib remembers its address.
  private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
  private var input: ArraySlice<UInt8> = []
  private var (hasAllInput, isAtEndOfMember) = (false, false)

  init(compresses: Bool, _ source: @escaping () throws -> [UInt8]?) throws {
    (self.compresses, self.source) = (compresses, source)
    stream.initialize(to: z_stream())
    let (gzip, size) = (Int32(15 + 16), Int32(MemoryLayout<z_stream>.size))
    let status =
      compresses
      ? deflateInit2_(stream, Z_BEST_SPEED, Z_DEFLATED, gzip, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size)
      : inflateInit2_(stream, gzip, ZLIB_VERSION, size)
    guard status == Z_OK else { throw Failure(.resourceExhausted, "there is no memory for gzip") }
  }

  deinit {
    _ = compresses ? deflateEnd(stream) : inflateEnd(stream)
    stream.deallocate()
  }

  func next() throws -> [UInt8]? {
    while true {
      while input.isEmpty, !hasAllInput {
        if let piece = try source() { input = piece[...] } else { hasAllInput = true }
      }
      if isAtEndOfMember {
        if input.isEmpty { return nil }
        inflateReset(stream)
      }
      var status = Z_OK
      let output = [UInt8](unsafeUninitializedCapacity: Self.pieceBytes) { output, count in
        input.withUnsafeBufferPointer { input in
          (stream.pointee.next_in, stream.pointee.avail_in) = (.init(mutating: input.baseAddress), UInt32(input.count))
          (stream.pointee.next_out, stream.pointee.avail_out) = (output.baseAddress, UInt32(Self.pieceBytes))
          status = compresses ? deflate(stream, hasAllInput ? Z_FINISH : Z_NO_FLUSH) : inflate(stream, Z_NO_FLUSH)
        }
        count = Self.pieceBytes - Int(stream.pointee.avail_out)
      }
      (input, isAtEndOfMember) = (input.suffix(Int(stream.pointee.avail_in)), status == Z_STREAM_END)
      guard status == Z_OK || isAtEndOfMember else {
        throw Failure(
          "the content is not valid gzip: " + (stream.pointee.msg.map { String(cString: $0) } ?? "it ends early"))
      }
      if !output.isEmpty { return output }
    }
  }
}
