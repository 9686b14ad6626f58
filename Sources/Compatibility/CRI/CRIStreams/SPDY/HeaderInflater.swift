import CZlib

/// Decompresses the header blocks of one direction, which form one zlib stream (SPDY/3.1 section 2.6.10.1).
final class HeaderInflater {
  static let blockBytesMax = 16 << 10

  /// zlib remembers the address of its stream.
  private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)

  init() {
    stream.initialize(to: z_stream())
    let status = inflateInit_(stream, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
    precondition(status == Z_OK, "zlib has no memory, or another version than its header")
  }

  deinit {
    inflateEnd(stream)
    stream.deallocate()
  }

  func inflate(_ block: ArraySlice<UInt8>) throws(SPDYError) -> [UInt8] {
    var (input, status) = (Array(block), Z_OK)
    let output = [UInt8](unsafeUninitializedCapacity: Self.blockBytesMax + 1) { output, count in
      input.withUnsafeMutableBufferPointer { input in
        (stream.pointee.next_in, stream.pointee.avail_in) = (input.baseAddress, UInt32(input.count))
        (stream.pointee.next_out, stream.pointee.avail_out) = (output.baseAddress, UInt32(Self.blockBytesMax + 1))
        status = CZlib.inflate(stream, Z_SYNC_FLUSH)
        if status == Z_NEED_DICT, inflateSetDictionary(stream, Self.dictionary, UInt32(Self.dictionary.count)) == Z_OK {
          status = CZlib.inflate(stream, Z_SYNC_FLUSH)
        }
      }
      count = Self.blockBytesMax + 1 - Int(stream.pointee.avail_out)
    }
    guard output.count <= Self.blockBytesMax else { throw .tooLarge }
    guard status == Z_OK else { throw .malformed }
    return output
  }

  /// Words with their lengths before them, then text. Its Adler-32 is 0xE3C6A7C2.
  static let dictionary: [UInt8] = words.flatMap { UInt32($0.utf8.count).bigEndianBytes + $0.utf8 } + text.joined().utf8

  private static let words = [
    "options", "head", "post", "put", "delete", "trace", "accept", "accept-charset", "accept-encoding",
    "accept-language", "accept-ranges", "age", "allow", "authorization", "cache-control", "connection",
    "content-base", "content-encoding", "content-language", "content-length", "content-location", "content-md5",
    "content-range", "content-type", "date", "etag", "expect", "expires", "from", "host", "if-match",
    "if-modified-since", "if-none-match", "if-range", "if-unmodified-since", "last-modified", "location",
    "max-forwards", "pragma", "proxy-authenticate", "proxy-authorization", "range", "referer", "retry-after",
    "server", "te", "trailer", "transfer-encoding", "upgrade", "user-agent", "vary", "via", "warning",
    "www-authenticate", "method", "get", "status", "200 OK", "version", "HTTP/1.1", "url", "public", "set-cookie",
    "keep-alive", "origin",
  ]
  private static let text = [
    "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Authoritat",
    "ive Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found5",
    "00 Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug Sept Oct N",
    "ov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,applic",
    "ation/xml,application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,deflate,sdchcharset=utf",
    "-8charset=iso-8859-1,utf-,*,enq=0.",
  ]
}
