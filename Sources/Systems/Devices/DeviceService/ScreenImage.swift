import Compression
import DataItems

/// Collects the results of `readScreen`.
struct ScreenImage {
  private static let sideMax: Int64 = 1024

  private var size: (width: Int, height: Int)?
  private var pixels: [UInt16] = []

  var rows: Int { size.map { pixels.count / $0.width } ?? 0 }
  var isComplete: Bool { rows == size?.height }
  var png: [UInt8] { PNG.encode(pixels, width: size?.width ?? 0, height: rows) }

  /// - Returns: whether these are further whole rows of the same screen.
  mutating func append(_ part: DataItem) -> Bool {
    guard let width = part["width"].integer, let height = part["height"].integer, let runs = part["pixels"].bytes,
      (1...Self.sideMax).contains(width), (1...Self.sideMax).contains(height), runs.count % 3 == 0,
      size.map({ $0 == (Int(width), Int(height)) }) != false, part["row"].integer == Int64(rows)
    else { return false }
    size = (Int(width), Int(height))
    let before = pixels.count
    for start in stride(from: 0, to: runs.count, by: 3) {
      pixels += repeatElement(UInt16(runs[start + 1]) << 8 | UInt16(runs[start + 2]), count: Int(runs[start]))
      guard pixels.count <= width * height else { return false }
    }
    return pixels.count > before && pixels.count % Int(width) == 0
  }
}
