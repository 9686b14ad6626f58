/// A message between the two ends of a ``Bridge``: its kind, a stream of 4 bytes, a length of 2, and that many bytes.
/// Numbers are big-endian.
struct Frame: Equatable {
  enum Kind: UInt8 {
    /// The first one of each end.
    case hello
    /// With a port. Answered by `opened` or `reset`.
    case open
    case opened
    case data
    /// With the number of bytes that the receiver has passed on, and has room for again.
    case credit
    /// No more `data` in this direction.
    case end
    case reset
  }

  static let bytesMax = 32 << 10
  private static let headBytes = 7

  var kind: Kind
  var stream: UInt32
  var bytes: [UInt8] = []

  var encoded: [UInt8] { [kind.rawValue] + Self.bytes(of: stream) + Self.bytes(of: UInt16(bytes.count)) + bytes }
  var number: Int { Self.number(bytes.prefix(4)) }

  static func bytes(of number: some FixedWidthInteger) -> [UInt8] { withUnsafeBytes(of: number.bigEndian, Array.init) }
  private static func number(_ bytes: ArraySlice<UInt8>) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }

  /// Removes the complete frames from `input`.
  static func take(from input: inout [UInt8]) throws(Bridge.Broken) -> [Frame] {
    var (frames, rest) = ([Frame](), input[...])
    while rest.count >= headBytes {
      let count = number(rest.dropFirst(5).prefix(2))
      guard let kind = Kind(rawValue: rest[rest.startIndex]), count <= bytesMax else {
        throw Bridge.Broken(description: "the other end has sent something that is not a frame")
      }
      guard rest.count >= headBytes + count else { break }
      let stream = UInt32(number(rest.dropFirst().prefix(4)))
      frames.append(Frame(kind: kind, stream: stream, bytes: Array(rest.dropFirst(headBytes).prefix(count))))
      rest = rest.dropFirst(headBytes + count)
    }
    input = Array(rest)
    return frames
  }
}
