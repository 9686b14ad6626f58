enum SPDYError: Error { case version, malformed, tooLarge }

/// The frames of SPDY/3.1 (section 2.6) that Kubernetes has a use for.
enum SPDYFrame: Equatable {
  /// SYN_STREAM.
  case open(stream: UInt32, headers: [String: String], isLast: Bool)
  /// A long data frame is passed on in pieces, as it arrives.
  case data(stream: UInt32, [UInt8], isLast: Bool)
  case reset(stream: UInt32)
  case ping(UInt32)
}

private enum ControlType: UInt16 {
  case synStream = 1
  case synReply, resetStream, settings
  case ping = 6
  case goAway, headers
}

private let version: UInt32 = 0x8003
private let finFlag: UInt8 = 1
private let headBytes = 8

/// Turns the bytes of a client into frames. After an error it must not be used again.
struct SPDYDecoder {
  static let controlBytesMax = 16 << 10

  private let inflater = HeaderInflater()
  private var input: [UInt8] = []
  private var position = 0
  /// The data frame whose content is arriving.
  private var partial: (stream: UInt32, missing: Int, isLast: Bool)?

  mutating func append(_ bytes: [UInt8]) {
    input.removeFirst(position)
    position = 0
    input += bytes
  }

  /// `nil`: more bytes are needed.
  mutating func next() throws(SPDYError) -> SPDYFrame? {
    while true {
      if let (stream, missing, isLast) = partial {
        let piece = input[position...].prefix(missing)
        guard !piece.isEmpty || missing == 0 else { return nil }
        position += piece.count
        partial = piece.count == missing ? nil : (stream, missing - piece.count, isLast)
        return .data(stream: stream, Array(piece), isLast: isLast && partial == nil)
      }
      var rest = input[position...]
      guard rest.count >= headBytes else { return nil }
      let (first, second) = (try rest.takeNumber(), try rest.takeNumber())
      let (isLast, length) = (UInt8(second >> 24) & finFlag != 0, Int(second & 0xFF_FFFF))
      guard first >> 31 == 1 else {
        position += headBytes
        partial = (first, length, isLast)
        continue
      }
      guard first >> 16 == version else { throw .version }
      guard length <= Self.controlBytesMax else { throw .tooLarge }
      guard rest.count >= length else { return nil }
      position += headBytes + length
      let type = ControlType(rawValue: UInt16(truncatingIfNeeded: first))
      if let frame = try control(type, rest.prefix(length), isLast: isLast) { return frame }
    }
  }

  private func control(_ type: ControlType?, _ content: ArraySlice<UInt8>, isLast: Bool) throws(SPDYError) -> SPDYFrame?
  {
    var content = content
    switch type {
    case .synStream:
      let stream = try content.takeNumber() & 0x7FFF_FFFF
      // After the associated stream, the priority and the slot.
      return .open(stream: stream, headers: try headers(content.dropFirst(6)), isLast: isLast)
    case .synReply, .headers:
      let stream = try content.takeNumber() & 0x7FFF_FFFF
      // Later blocks refer to this one.
      _ = try headers(content)
      return isLast ? .data(stream: stream, [], isLast: true) : nil
    case .resetStream: return .reset(stream: try content.takeNumber() & 0x7FFF_FFFF)
    case .ping: return .ping(try content.takeNumber())
    // Open streams go on after GOAWAY. Kubernetes' library has no flow control: it neither sends window updates nor
    // waits for them, so a peer that kept to the windows would stall after 64 KiB.
    case .settings, .goAway, nil: return nil
    }
  }

  private func headers(_ compressed: ArraySlice<UInt8>) throws(SPDYError) -> [String: String] {
    var block = try inflater.inflate(compressed)[...]
    var headers: [String: String] = [:]
    for _ in 0..<(try block.takeNumber()) {
      let name = try block.takeText().lowercased()
      headers[name] = try block.takeText()
    }
    return headers
  }
}

/// The frames of a server.
struct SPDYEncoder {
  enum ResetStatus: UInt32 {
    case refused = 3
    case cancel = 5
  }

  private var hasBegunHeaders = false

  /// SYN_REPLY without headers. There is nothing to compress, so it is a stored block and the empty one of a flush
  /// (RFC 1951 section 3.2.4), the first time after a zlib header that names the dictionary.
  mutating func reply(stream: UInt32) -> [UInt8] {
    let start: [UInt8] = hasBegunHeaders ? [] : [0x78, 0xBB, 0xE3, 0xC6, 0xA7, 0xC2]
    let blocks: [UInt8] = [0, 4, 0, 0xFB, 0xFF, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
    hasBegunHeaders = true
    return Self.control(.synReply, stream.bigEndianBytes + start + blocks)
  }

  /// - Parameter bytes: less than 16 MiB.
  static func data(stream: UInt32, _ bytes: ArraySlice<UInt8>, isLast: Bool = false) -> [UInt8] {
    stream.bigEndianBytes + (UInt32(isLast ? finFlag : 0) << 24 | UInt32(bytes.count)).bigEndianBytes + bytes
  }

  static func reset(stream: UInt32, _ status: ResetStatus) -> [UInt8] {
    control(.resetStream, stream.bigEndianBytes + status.rawValue.bigEndianBytes)
  }

  static func ping(_ id: UInt32) -> [UInt8] { control(.ping, id.bigEndianBytes) }

  /// Changes nothing and, unlike a ping, needs no answer from a client whose output is blocked.
  static let emptySettings = control(.settings, [0, 0, 0, 0])

  private static func control(_ type: ControlType, _ content: [UInt8]) -> [UInt8] {
    (version << 16 | UInt32(type.rawValue)).bigEndianBytes + UInt32(content.count).bigEndianBytes + content
  }
}

extension UInt32 {
  var bigEndianBytes: [UInt8] { Swift.withUnsafeBytes(of: bigEndian) { Array($0) } }
}

extension ArraySlice<UInt8> {
  fileprivate mutating func takeNumber() throws(SPDYError) -> UInt32 {
    try take(4).reduce(0) { $0 << 8 | UInt32($1) }
  }

  fileprivate mutating func takeText() throws(SPDYError) -> String {
    let length = Int(try takeNumber())
    return String(decoding: try take(length), as: UTF8.self)
  }

  private mutating func take(_ length: Int) throws(SPDYError) -> Self {
    guard length <= count else { throw .malformed }
    defer { self = dropFirst(length) }
    return prefix(length)
  }
}
