/// Finds the frames of both versions in a stream of bytes that may also carry text, and may lose or damage bytes.
public struct FrameSplitter: Sendable {
  public enum Piece: Sendable, Equatable {
    case frame([UInt8])
    /// Bytes between frames.
    case text([UInt8])
  }

  private var buffer: [UInt8] = []
  /// How many bytes at the start of the buffer belong to a damaged frame, and so are not text.
  private var damaged = 0
  private let frameLimit: Int
  private let acceptsVersion1: Bool

  /// - Parameter frameLimit: the size of the largest frame, and so the most bytes that are held back.
  public init(frameLimit: Int = 65541, acceptsVersion1: Bool = true) {
    self.frameLimit = frameLimit
    self.acceptsVersion1 = acceptsVersion1
  }

  /// Whether the start of a frame waits for its rest.
  public var isInFrame: Bool { !buffer.isEmpty }

  public mutating func receive(_ bytes: [UInt8]) -> [Piece] {
    buffer += bytes
    return split(waits: true)
  }

  /// Gives up on a frame whose rest has not come, as after a reset of the sender. To be called when the line has been
  /// silent for a second or so while ``isInFrame``.
  public mutating func flush() -> [Piece] { split(waits: false) }

  private mutating func split(waits: Bool) -> [Piece] {
    var pieces: [Piece] = []
    var textStart = damaged
    var offset = 0
    func endText(at end: Int, in buffer: [UInt8]) {
      if textStart < end { pieces.append(.text(Array(buffer[textStart..<end]))) }
    }
    while offset < buffer.count {
      guard buffer[offset] == 0xAE, let size = frameSize(at: offset) else {
        offset += 1
        continue
      }
      let end = offset + size
      if end > buffer.count && waits { break }
      endText(at: offset, in: buffer)
      if end <= buffer.count, buffer[offset + 1] == 1 || SessionFrame.hasValidChecksum(buffer[offset..<end]) {
        pieces.append(.frame(Array(buffer[offset..<end])))
        textStart = end
        offset = end
      } else {
        // A frame that lost bytes ends inside the next one, so the search continues right after the magic.
        textStart = max(textStart, min(end, buffer.count))
        offset += 1
      }
    }
    endText(at: offset, in: buffer)
    damaged = max(0, textStart - offset)
    buffer = Array(buffer[offset...])
    return pieces
  }

  /// - Returns: `nil` if no frame begins there; the size of a header while that is incomplete.
  private func frameSize(at offset: Int) -> Int? {
    let available = buffer.count - offset
    if available < 2 { return 6 }
    let version = buffer[offset + 1]
    guard version == 2 || version == 1 && acceptsVersion1 && (available < 3 || buffer[offset + 2] == 1) else {
      return nil
    }
    if available < 6 { return 6 }
    let size = 6 + (Int(buffer[offset + 4]) << 8 | Int(buffer[offset + 5]))
    guard size >= 18, size <= frameLimit else { return nil }
    return version == 1 || SessionFrame.hasValidHeader(buffer[offset..<offset + 6]) ? size : nil
  }
}
