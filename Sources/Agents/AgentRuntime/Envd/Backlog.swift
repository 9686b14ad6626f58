/// The recent output of a command. A position counts the bytes of all its channels.
struct Backlog {
  struct Piece: Equatable {
    /// `stdout`, `stderr` or `pty`.
    var channel: String
    var start: Int
    var bytes: [UInt8]
    var end: Int { start + bytes.count }
  }

  static let bytesMax = 1 << 20
  private static let pieceOverhead = 128
  private static let mergedBytesMax = 32 << 10

  private var pieces: [Piece] = []
  private(set) var end = 0

  private var start: Int { pieces.first?.start ?? end }
  var heldBytes: Int { end - start + pieces.count * Self.pieceOverhead }
  var isFull: Bool { heldBytes > Self.bytesMax }

  mutating func add(_ bytes: [UInt8], from channel: String) {
    if pieces.last?.channel == channel, pieces[pieces.count - 1].bytes.count + bytes.count <= Self.mergedBytesMax {
      pieces[pieces.count - 1].bytes += bytes
    } else {
      pieces.append(Piece(channel: channel, start: end, bytes: bytes))
    }
    end += bytes.count
  }

  /// Drops the oldest output until there is room, but none from a position on.
  mutating func trim(keeping position: Int) {
    while isFull, let first = pieces.first, first.end <= position { pieces.removeFirst() }
  }

  /// It starts later than asked if output has been dropped.
  func piece(from position: Int) -> Piece? {
    guard position < end, var piece = pieces.last(where: { $0.start <= position }) ?? pieces.first else { return nil }
    if piece.start < position {
      (piece.start, piece.bytes) = (position, Array(piece.bytes[(position - piece.start)...]))
    }
    return piece
  }
}
