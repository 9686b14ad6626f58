import CZstd

/// Compresses a stream piece by piece into one frame of zstd (RFC 8878) with a checksum.
public final class ZstdCompressor {
  private let context: OpaquePointer
  private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: ZSTD_CStreamOutSize(), alignment: 16)

  public init() {
    guard let context = ZSTD_createCCtx() else { fatalError("zstd has no memory") }
    self.context = context
    ZSTD_CCtx_setParameter(context, ZSTD_c_checksumFlag, 1)
  }

  deinit {
    ZSTD_freeCCtx(context)
    buffer.deallocate()
  }

  /// - Parameter isLast: ends the frame.
  /// - Returns: the next compressed bytes, which may be none.
  public func compress(_ bytes: [UInt8], isLast: Bool = false) -> [UInt8] {
    bytes.withUnsafeBytes { bytes in
      var input = ZSTD_inBuffer(src: bytes.baseAddress, size: bytes.count, pos: 0)
      var result: [UInt8] = []
      while true {
        var output = ZSTD_outBuffer(dst: buffer.baseAddress, size: buffer.count, pos: 0)
        let rest = ZSTD_compressStream2(context, &output, &input, isLast ? ZSTD_e_end : ZSTD_e_continue)
        precondition(ZSTD_isError(rest) == 0, "zstd has no memory")
        result += buffer[..<output.pos]
        if isLast ? rest == 0 : input.pos == input.size { return result }
      }
    }
  }
}
