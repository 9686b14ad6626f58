/// The retention of traces on disk.
public struct TraceKeeping: Sendable, Equatable {
  /// Size in bytes at which the next file is begun.
  public var fileSize: Int
  /// Maximum number of files per automaton, including those of earlier runs; the oldest is deleted first.
  public var filesMax: Int

  public init(fileSize: Int = 1 << 20, filesMax: Int = 4) {
    self.fileSize = fileSize
    self.filesMax = filesMax
  }
}

/// The position of a trace file. The files of a run form a single trace: each part continues the previous one.
struct TracePlace: Sendable, Hashable, Comparable {
  /// Run number, from 1. Each start of an automaton begins a run, and so does a gap after lost lines.
  var run: UInt32
  /// Part number, from 1.
  var part: UInt32

  static func < (left: TracePlace, right: TracePlace) -> Bool {
    left.run != right.run ? left.run < right.run : left.part < right.part
  }
}

/// Lines to write to a trace file.
struct TraceWrite: Sendable {
  var id: String
  var place: TracePlace
  var bytes: [UInt8]
  /// Whether these lines, including the header, begin a new file.
  var isNew: Bool
  /// Whether the file will probably be written again soon.
  var isFrequent: Bool
  var filesMax: Int
}

/// Buffers unwritten lines of a trace or, without files, the latest lines.
struct TraceBuffer {
  private(set) var bytes: [UInt8] = []
  /// Number of dropped lines.
  private(set) var lostLines: UInt64 = 0

  var isEmpty: Bool { bytes.isEmpty }

  /// - Parameter lines: complete lines, each with its line feed.
  /// - Parameter bytesMax: size above which the oldest lines are dropped.
  mutating func append(_ lines: ArraySlice<UInt8>, bytesMax: Int) {
    assert(lines.isEmpty || lines.last == 10, "the buffer holds only complete lines")
    bytes += lines
    guard bytes.count > bytesMax else { return }
    // Drops half of the buffer at a time, so that lines are moved at most once on average.
    var cut = bytes.count - bytesMax / 2
    while cut < bytes.count, bytes[cut - 1] != 10 { cut += 1 }
    for index in 0..<cut where bytes[index] == 10 { lostLines += 1 }
    bytes.removeFirst(cut)
    assert(bytes.count <= bytesMax)
  }

  mutating func take() -> [UInt8] {
    defer { bytes = [] }
    return bytes
  }

  /// The last `count` lines; all if `nil`.
  func tail(_ count: Int?) -> ArraySlice<UInt8> {
    guard let count else { return bytes[...] }
    guard count > 0 else { return [] }
    var remaining = count
    var index = bytes.count
    while index > 0 {
      if index < bytes.count, bytes[index - 1] == 10 {
        remaining -= 1
        if remaining == 0 { break }
      }
      index -= 1
    }
    return bytes[index...]
  }
}

/// Helpers for lines of traces, which are JSON objects with members in a fixed order
/// (docs/reference/automata-traces.md).
enum TraceLine {
  private static let key = Array(#""kind":""#.utf8)

  /// The value of `"kind"`; empty for the header.
  static func kind(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    // seq, tick and t come first, with at most 20 digits each.
    let end = min(line.endIndex, line.startIndex + 120)
    var index = line.startIndex
    while index + key.count < end {
      if line[index] == key[0], line[index..<index + key.count].elementsEqual(key) {
        let start = index + key.count
        let stop = line[start...].firstIndex(of: UInt8(ascii: "\"")) ?? line.endIndex
        return line[start..<stop]
      }
      index += 1
    }
    return []
  }

  /// Calls `body` with each line, including its line feed.
  static func forEach(_ bytes: ArraySlice<UInt8>, _ body: (ArraySlice<UInt8>) -> Void) {
    var start = bytes.startIndex
    while start < bytes.endIndex {
      let feed = bytes[start...].firstIndex(of: 10) ?? bytes.index(before: bytes.endIndex)
      body(bytes[start...feed])
      start = feed + 1
    }
  }
}
