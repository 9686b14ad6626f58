/// Finds the server name in the first bytes of a TLS client (RFC 8446 section 4.1.2, RFC 6066 section 3).
enum ClientHello: Equatable {
  case incomplete
  case malformed
  case names([String])

  static let recordType: UInt8 = 22
  private static let bytesMax = 32 << 10

  private struct Reader {
    struct End: Error {}
    var rest: ArraySlice<UInt8>

    @discardableResult mutating func take(_ count: Int) throws(End) -> ArraySlice<UInt8> {
      guard rest.count >= count else { throw End() }
      defer { rest = rest.dropFirst(count) }
      return rest.prefix(count)
    }

    /// Bytes whose count precedes them.
    @discardableResult mutating func vector(_ width: Int) throws(End) -> Reader {
      Reader(rest: try take(take(width).reduce(0) { $0 << 8 | Int($1) }))
    }
  }

  init(_ bytes: [UInt8]) {
    var (records, handshake) = (Reader(rest: bytes[...]), [UInt8]())
    // The message may be spread over several records.
    while records.rest.first == Self.recordType {
      guard (try? records.take(3)) != nil, let record = try? records.vector(2) else {
        records.rest = []
        break
      }
      handshake += record.rest
    }
    var message = Reader(rest: handshake.dropFirst())
    if let body = try? message.vector(3) {
      self = handshake[0] == 1 ? (try? .names(Self.names(body))) ?? .malformed : .malformed
    } else {
      self = records.rest.isEmpty && bytes.count < Self.bytesMax ? .incomplete : .malformed
    }
  }

  private static func names(_ body: Reader) throws -> [String] {
    var (body, names) = (body, [String]())
    // Version and random; session, ciphers and compression.
    try body.take(34)
    for width in [1, 2, 1] { try body.vector(width) }
    var extensions = try body.vector(2)
    while !extensions.rest.isEmpty {
      var (type, content) = (try extensions.take(2), try extensions.vector(2))
      guard type == [0, 0] else { continue }
      var list = try content.vector(2)
      while !list.rest.isEmpty {
        try list.take(1)
        names.append(String(decoding: try list.vector(2).rest, as: UTF8.self))
      }
    }
    return names
  }
}
