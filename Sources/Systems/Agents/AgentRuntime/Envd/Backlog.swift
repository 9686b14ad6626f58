/// The recent output of a command, and how far its readers are. A position counts the bytes of all its channels.
struct Backlog {
  struct Piece: Equatable {
    /// `stdout`, `stderr` or `pty`.
    var channel: String
    var start: Int
    var bytes: [UInt8]
    var end: Int { start + bytes.count }
  }

  static let bytesMax = 1 << 20
  /// Holds the first output until the client that has started the command reads.
  static let starter: Int32 = -1
  private static let pieceOverhead = 128
  private static let mergedBytesMax = 32 << 10
  /// How long a command waits for a reader that takes nothing: alone, and if another one has taken all.
  private static let patience = (alone: Duration.seconds(30), withOthers: Duration.seconds(2))

  private var pieces: [Piece] = []
  private var end = 0
  /// The positions of the readers that are waited for.
  private var readers: [Int32: Int] = [starter: 0]
  private var fullSince: SuspendingClock.Instant?
  private(set) var furthestRead = 0

  private var start: Int { pieces.first?.start ?? end }
  var heldBytes: Int { end - start + pieces.count * Self.pieceOverhead }
  private var isFull: Bool { heldBytes > Self.bytesMax }

  mutating func add(_ bytes: [UInt8], from channel: String) {
    if pieces.last?.channel == channel, pieces[pieces.count - 1].bytes.count + bytes.count <= Self.mergedBytesMax {
      pieces[pieces.count - 1].bytes += bytes
    } else {
      pieces.append(Piece(channel: channel, start: end, bytes: bytes))
    }
    end += bytes.count
  }

  mutating func move(_ reader: Int32, to position: Int) {
    (readers[reader], furthestRead) = (position, max(furthestRead, position))
  }

  mutating func remove(_ reader: Int32) { readers[reader] = nil }

  /// Drops the oldest output that every reader has had. One that takes none is not waited for until it moves again.
  ///
  /// - Returns: `nil` if there is room, or else when to try again at the latest.
  mutating func makeRoom(at now: SuspendingClock.Instant) -> SuspendingClock.Instant? {
    while true {
      let slowest = readers.values.min() ?? end
      while isFull, let first = pieces.first, first.end <= slowest {
        pieces.removeFirst()
        fullSince = nil
      }
      guard isFull else { return nil }
      let since = fullSince ?? now
      let due = since + (readers.values.contains(end) ? Self.patience.withOthers : Self.patience.alone)
      fullSince = since
      if now < due { return due }
      readers = readers.filter { $1 != slowest }
    }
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
