/// The beginning and the end of output of any length.
struct Excerpt: Sendable {
  private let headBytes: Int
  private let tailBytes: Int
  private(set) var head: [UInt8] = []
  private var tail: [UInt8] = []
  private var count = 0

  init(head: Int, tail: Int = 0, of bytes: [UInt8] = []) {
    (headBytes, tailBytes) = (head, tail)
    append(bytes)
  }

  var isTruncated: Bool { count > headBytes + tailBytes }

  /// Bytes that are not UTF-8 become U+FFFD.
  var text: String {
    let gap = isTruncated ? "\n[\(count - headBytes - tailBytes) bytes left out]\n" : ""
    return String(decoding: head + gap.utf8 + tail.suffix(tailBytes), as: UTF8.self)
  }

  mutating func append(_ bytes: [UInt8]) {
    let room = headBytes - head.count
    count += bytes.count
    head += bytes.prefix(room)
    tail += bytes.dropFirst(room).suffix(tailBytes)
    if tail.count > 2 * tailBytes { tail.removeFirst(tail.count - tailBytes) }
  }
}
