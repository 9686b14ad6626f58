import CAgent
import Glibc

/// Splits pieces of a stream into lines.
struct Lines {
  static let bytesMax = 16 << 20
  private var rest: [UInt8] = []

  /// - Returns: the lines that the piece completes, without their line feeds.
  mutating func add(_ piece: [UInt8]) throws -> [[UInt8]] {
    var (lines, start) = ([[UInt8]](), 0)
    while let end = piece.position(of: 10, from: start) {
      lines.append(exchange(&rest, with: []) + piece[start..<end])
      start = end + 1
    }
    rest += piece[start...]
    if rest.count > Self.bytesMax { throw Failure("a line is longer than \(Self.bytesMax >> 20) MiB") }
    return lines
  }
}

/// Decodes UTF-8 whose characters may be split between pieces.
struct TextDecoder {
  private var rest: [UInt8] = []

  mutating func add(_ piece: [UInt8]) -> String {
    var bytes = exchange(&rest, with: []) + piece
    if let lead = bytes.suffix(3).lastIndex(where: { $0 & 0xc0 != 0x80 }),
      (~bytes[lead]).leadingZeroBitCount > bytes.count - lead
    {
      rest = Array(bytes[lead...])
      bytes.removeSubrange(lead...)
    }
    return bytes.text
  }
}

extension [UInt8] {
  func position(of bytes: [UInt8]) -> Int? {
    let found = cagent_find(self, count, bytes, bytes.count)
    return found < 0 ? nil : found
  }

  func position(of byte: UInt8, from start: Int = 0) -> Int? {
    withUnsafeBytes { all in
      all.baseAddress.flatMap { base in
        memchr(base + start, Int32(byte), count - start).map { UnsafeRawPointer($0) - base }
      }
    }
  }
}

extension Collection<UInt8> {
  var text: String { String(decoding: self, as: UTF8.self) }
}

extension String {
  /// Its start and its end, with about that many bytes together.
  func clipped(to byteCount: Int) -> String {
    let excess = utf8.count - byteCount
    guard excess > 32 else { return self }
    return utf8.prefix(byteCount / 2).text + "\n[\(excess) bytes left out]\n" + utf8.suffix(byteCount / 2).text
  }
}
