/// Splits a stream of bytes into lines of a bounded length.
struct LineSplitter {
  let bytesMax: Int
  /// `nil` within a line that is too long.
  private var rest: [UInt8]? = []

  init(bytesMax: Int) { self.bytesMax = bytesMax }

  /// - Returns: the lines that end in this piece; `nil` for one that was too long.
  mutating func take(_ piece: [UInt8]) -> [[UInt8]?] {
    var lines: [[UInt8]?] = []
    for (index, part) in piece.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      if index > 0 { lines.append(exchange(&rest, with: [])) }
      if (rest?.count ?? 0) + part.count > bytesMax { rest = nil }
      rest?.append(contentsOf: part)
    }
    return lines
  }
}
