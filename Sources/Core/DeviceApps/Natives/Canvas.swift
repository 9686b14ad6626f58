/// A view of the RGB565 framebuffer that draws the same pixels as the canvas of a node.
///
/// Coordinates are any 32-bit numbers, and calculations have 64 bits. Shapes are clipped before any loop.
struct Canvas {
  typealias Span = (left: Int64, right: Int64)

  let pixels: UnsafeMutablePointer<UInt16>
  let width: Int
  let height: Int
  var color: UInt16 = 0
  /// The fuel for what has been drawn through this view.
  private(set) var work = 0

  init(_ memory: UnsafeMutableRawPointer, _ width: Int, _ height: Int) {
    pixels = memory.bindMemory(to: UInt16.self, capacity: width * height)
    self.width = width
    self.height = height
  }

  var byteCount: Int { width * height * 2 }

  func release() { UnsafeMutableRawPointer(pixels).deallocate() }

  private func clip(_ start: Int64, _ length: Int64, to limit: Int) -> Range<Int> {
    let first = Int(min(max(start, 0), Int64(limit)))
    return first..<Int(min(max(start + length, Int64(first)), Int64(limit)))
  }

  mutating func fill(_ x: Int64, _ y: Int64, _ width: Int64, _ height: Int64) {
    let columns = clip(x, width, to: self.width)
    for row in clip(y, height, to: self.height) {
      (pixels + row * self.width + columns.lowerBound).update(repeating: color, count: columns.count)
      work += columns.count + 32
    }
  }

  private mutating func fill(_ span: Span, row: Int64) { fill(span.left, row, span.right - span.left + 1, 1) }

  /// Copies little-endian pixels, of which there are enough.
  mutating func copy(
    _ source: UnsafeMutableRawBufferPointer, _ x: Int64, _ y: Int64, _ width: Int64, _ height: Int64,
    skipping key: UInt16?
  ) {
    let columns = clip(x, width, to: self.width)
    for row in clip(y, height, to: self.height) where !columns.isEmpty {
      var offset = Int((Int64(row) - y) * width + Int64(columns.lowerBound) - x) * 2
      for column in columns {
        let pixel = UInt16(source[offset]) | UInt16(source[offset + 1]) << 8
        if pixel != key { pixels[row * self.width + column] = pixel }
        offset += 2
      }
      work += columns.count * 8
    }
  }

  /// A rectangle whose corners hold the pixels with d² ≤ r² + r. Its outline is those with a neighbour outside.
  mutating func rounded(_ x: Int64, _ y: Int64, _ width: Int64, _ height: Int64, _ radius: Int64, isFilled: Bool) {
    guard width > 0, height > 0 else { return }
    let radius = max(0, min(radius, (width - 1) / 2, (height - 1) / 2))
    func span(_ row: Int64) -> Span? {
      guard row >= y, row < y + height else { return nil }
      let rows = max(0, y + radius - row, row - (y + height - 1 - radius))
      let inset = rows == 0 ? 0 : radius - Self.root(radius * radius + radius - rows * rows)
      return (x + inset, x + width - 1 - inset)
    }
    for row in clip(y, height, to: self.height) {
      let row = Int64(row)
      guard let own = span(row) else { continue }
      work += 512
      guard !isFilled, let above = span(row - 1), let below = span(row + 1) else {
        fill(own, row: row)
        continue
      }
      fill((own.left, min(own.right, max(own.left + 1, above.left, below.left) - 1)), row: row)
      fill((max(own.left, min(own.right - 1, above.right, below.right) + 1), own.right), row: row)
    }
  }

  /// The square root of a number below 2^62, rounded down.
  private static func root(_ number: Int64) -> Int64 {
    var root: Int64 = 0
    for bit in (0...(64 - number.leadingZeroBitCount) / 2).reversed() {
      let larger = root | 1 << Int64(bit)
      if larger * larger <= number { root = larger }
    }
    return root
  }

  /// Lines, or all that lies between them in each row.
  mutating func draw(_ lines: [Line], isFilled: Bool) {
    for row in 0..<Int64(height) {
      var whole: Span = (.max, .min)
      for line in lines {
        work += 32
        guard let span = line.span(row: row) else { continue }
        whole = (min(whole.left, span.left), max(whole.right, span.right))
        fill(isFilled ? whole : span, row: row)
      }
    }
  }

  /// Draws UTF-8 text without its background; characters that the font lacks are boxes.
  ///
  /// - Parameter doublings: 0 to 2, for cells of 7 by 10, 11 by 18 and 22 by 36 pixels.
  mutating func write(_ text: [UInt8], _ x: Int64, _ y: Int64, doublings: Int) {
    let (cellWidth, cellHeight): (Int64, Int64) = doublings == 0 ? (7, 10) : doublings == 1 ? (11, 18) : (22, 36)
    var (left, top) = (x, y)
    for byte in text where byte & 0xC0 != 0x80 {
      if byte == 0x0A {
        (left, top) = (x, top + cellHeight)
        continue
      }
      left += cellWidth
      guard left > 0, left - cellWidth < Int64(width), top > -cellHeight, top < Int64(height) else { continue }
      var rows = Self.glyph(byte)
      for step in 0..<doublings { rows = Self.doubled(rows, columns: 5 << step) }
      for (row, bits) in rows.enumerated() {
        for column in 0..<5 << doublings where bits >> UInt32(column) & 1 == 1 {
          fill(left - 2 - Int64(column), top + Int64(doublings == 0 ? row + 1 : row), 1, 1)
        }
      }
    }
  }

  /// Nine rows of five bits; the highest is the leftmost.
  private static func glyph(_ byte: UInt8) -> [UInt32] {
    let start = NativeTable.font.utf8Start + Int(min(byte &- 32, 95)) * 9
    return (0..<9).map { UInt32(start[$0] - 0x30) }
  }

  /// Twice the size; a corner between two equal neighbours takes their value, which smooths diagonals.
  private static func doubled(_ rows: [UInt32], columns: Int) -> [UInt32] {
    var larger = [UInt32](repeating: 0, count: rows.count * 2)
    for half in larger.indices {
      let row = half / 2
      let (above, below) = (row > 0 ? rows[row - 1] : 0, row + 1 < rows.count ? rows[row + 1] : 0)
      let (near, far) = half & 1 == 0 ? (above, below) : (below, above)
      for side in 0..<2 {
        let (beside, opposite) = side == 0 ? (rows[row] << 1, rows[row] >> 1) : (rows[row] >> 1, rows[row] << 1)
        let isCorner = ~(near ^ beside) & (near ^ opposite) & (beside ^ far)
        let bits = isCorner & near | ~isCorner & rows[row]
        for column in 0..<columns { larger[half] |= (bits >> UInt32(column) & 1) << UInt32(column * 2 + side) }
      }
    }
    return larger
  }

  /// Runs of equal pixels: a length, then the colour, big-endian.
  func runs(ofRow row: Int) -> [UInt8] {
    var runs: [UInt8] = []
    let line = pixels + row * width
    for column in 0..<width {
      if column > 0, line[column] == line[column - 1], runs[runs.count - 3] < 255 {
        runs[runs.count - 3] += 1
      } else {
        runs += [1, UInt8(line[column] >> 8), UInt8(line[column] & 0xFF)]
      }
    }
    return runs
  }
}

/// A line with one pixel for each step along its longer side: the nearest, or at a tie that away from the start.
struct Line {
  private let x: Int64
  private let y: Int64
  private let run: Int64
  private let rise: Int64

  init(_ x0: Int64, _ y0: Int64, _ x1: Int64, _ y1: Int64) { (x, y, run, rise) = (x0, y0, x1 - x0, y1 - y0) }

  /// Its columns in a row. The products stay below 2^64.
  func span(row: Int64) -> Canvas.Span? {
    guard row >= min(y, y + rise), row <= max(y, y + rise) else { return nil }
    let (across, down, offset) = (run.magnitude, rise.magnitude, (row - y).magnitude)
    var (first, last): (UInt64, UInt64) = (0, across)
    if down > across {
      first = (offset * across + down / 2) / down
      last = first
    } else if down > 0 {
      first = offset == 0 ? 0 : (offset * across - across / 2 + down - 1) / down
      last = min(across, ((offset + 1) * across - 1 - across / 2) / down)
    }
    return run >= 0 ? (x + Int64(first), x + Int64(last)) : (x - Int64(last), x - Int64(first))
  }
}
