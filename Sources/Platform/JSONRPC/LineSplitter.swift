import Glibc

/// Splits pieces of a stream into lines.
public struct LineSplitter: Sendable {
  public let bytesMax: Int
  private var rest: [UInt8] = []
  private var isSkipping = false

  public init(bytesMax: Int) { self.bytesMax = bytesMax }

  /// - Returns: lines without their ends. Of one that is too long, a start of more than `bytesMax`, at once.
  public mutating func add(_ piece: [UInt8]) -> [[UInt8]] {
    var (lines, start) = ([[UInt8]](), 0)
    while start < piece.count {
      let end = piece[start...].withUnsafeBytes { bytes in
        bytes.baseAddress.flatMap { base in memchr(base, 10, bytes.count).map { start + (UnsafeRawPointer($0) - base) }
        }
      }
      if !isSkipping { rest += piece[start..<(end ?? piece.count)] }
      if rest.count > bytesMax {
        lines.append(exchange(&rest, with: []))
        isSkipping = true
      }
      guard let end else { break }
      if rest.last == 13 { rest.removeLast() }
      if !exchange(&isSkipping, with: false) { lines.append(exchange(&rest, with: [])) }
      start = end + 1
    }
    return lines
  }
}
