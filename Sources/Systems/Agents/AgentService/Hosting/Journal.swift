import Async
import JSON
import Logging
import Model
import Synchronization
import System

/// The log of an agent. It is on the node, so that the agent cannot change it and need not wake for it.
package final class Journal: Sendable {
  /// Each has files of its own, so that none crowds out another.
  package enum Source: String, CaseIterable { case node, runtime, egress, tools }

  /// Of each of a source's two files.
  private static let fileBytesMax = 4 << 20

  /// Bounds the memory of all readers.
  private static let reading = Mutex(())

  private let folder: String
  /// The number of the last entry, which is about its time in microseconds; `nil` once the agent is erased.
  let last = Monitor<Int64?>(0)

  init(folder: String) { self.folder = folder }

  func close() { last.update { $0 = nil } }

  package func add(_ message: String, from source: Source = .node, level: String = "info") {
    last.update { last in
      guard let seq = last.map({ max($0 + 1, SystemClock.wall / 1000) }) else { return }
      last = seq
      let entry: JSON = [
        "seq": .integer(seq), "timestamp": .string(Timestamp(milliseconds: seq / 1000).description),
        "level": .string(level),
        "source": .string(source.rawValue), "message": .string(message.printable(1000)),
      ]
      let path = "\(folder)/\(source).log"
      do {
        try Files.makeDirectory(folder, mode: 0o700)
        var file = try RotatingFile(path, sizeMax: Self.fileBytesMax, fileCountMax: 2)
        // The line break comes first, in case the last entry was torn.
        try file.append([10] + entry.bytes())
      } catch { Logger("agents").warning("cannot write the log of an agent", ["error": .string("\(error)")]) }
    }
  }

  /// The last entries with higher numbers than `seq`, as the API returns them. Blocks.
  package func read(_ sources: [Source], after seq: Int64, tail: Int) -> [UInt8] {
    Self.reading.withLock { _ in (["logs": .array(entries(sources, seq, tail))] as JSON).bytes() }
  }

  /// The same in another form, which `encode` gives them.
  package func read(tail: Int, _ encode: ([JSON]) -> JSON) -> [UInt8] {
    Self.reading.withLock { _ in encode(entries(Source.allCases, 0, tail)).bytes() }
  }

  /// Of all sources. Blocks.
  func entries(after seq: Int64, tail: Int) -> [JSON] {
    Self.reading.withLock { _ in entries(Source.allCases, seq, tail) }
  }

  private func entries(_ sources: [Source], _ seq: Int64, _ tail: Int) -> [JSON] {
    var all: [JSON] = []
    for source in sources {
      let limit = all.count + tail
      files: for suffix in ["", ".1"] {
        var rest = ((try? Files.read("\(folder)/\(source).log\(suffix)", limit: 2 * Self.fileBytesMax)) ?? [])[...]
        while let start = rest.lastIndex(of: 10) {
          defer { rest = rest[..<start] }
          guard let entry = try? JSON.parse(Array(rest[start...])) else { continue }
          guard all.count < limit, entry["seq"].whole > seq else { break files }
          all.append(entry)
        }
      }
    }
    return all.sorted { $0["seq"].whole < $1["seq"].whole }.suffix(tail)
  }
}
