import Async
import JSON
import Logging
import Model
import Synchronization
import System

/// The log of an agent. It is on the node, so that the agent cannot change it and need not wake for it.
package final class Journal: Sendable {
  /// Where an entry comes from. Each source has files of its own, so that none crowds out another.
  package enum Source: String, CaseIterable { case node, runtime, egress, tools }

  /// One line of a log file, which is also its form in the API.
  struct Entry: Equatable {
    /// A number that grows with each entry, and is about its time in microseconds since 1970.
    let seq: Int64
    let level: String
    let source: Source
    let message: String

    var json: JSON {
      [
        "seq": .integer(seq), "timestamp": .string(Timestamp(milliseconds: seq / 1000).description),
        "level": .string(level), "source": .string(source.rawValue), "message": .string(message),
      ]
    }
  }

  /// The size limit of each of a source's two files.
  private static let fileBytesMax = 4 << 20

  /// A lock that lets only one reader of any journal run at a time, which bounds their memory.
  private static let readLock = Mutex(())

  private let folder: String
  /// The number of the last entry, which is about its time in microseconds; `nil` once the agent is erased.
  let last = Monitor<Int64?>(0)

  init(folder: String) { self.folder = folder }

  /// Drops all further entries, and ends the readers that follow the log.
  func close() { last.update { $0 = nil } }

  /// Appends an entry with the first 1,000 characters of a message. A failure goes only into the daemon's log.
  package func add(_ message: String, from source: Source = .node, level: String = "info") {
    last.update { last in
      guard let seq = last.map({ max($0 + 1, SystemClock.wall / 1000) }) else { return }
      last = seq
      let entry = Entry(seq: seq, level: level, source: source, message: message.printable(1000))
      let path = "\(folder)/\(source).log"
      do {
        try Files.makeDirectory(folder, mode: 0o700)
        var file = try RotatingFile(path, sizeMax: Self.fileBytesMax, fileCountMax: 2)
        // The line break comes first, in case the last entry was torn.
        try file.append([10] + entry.json.bytes())
      } catch { Logger("agents").warning("cannot write the log of an agent", ["error": .string("\(error)")]) }
    }
  }

  /// Returns the API's JSON response with the last `tail` entries after the number `seq`. It blocks while it reads.
  package func read(_ sources: [Source], after seq: Int64, tail: Int) -> [UInt8] {
    Self.readLock.withLock { _ in (["logs": .array(entries(sources, seq, tail).map(\.json))] as JSON).bytes() }
  }

  /// Returns the last `tail` entries of all sources as the JSON that `encode` makes of them. It blocks while it reads.
  package func read(tail: Int, _ encode: ([JSON]) -> JSON) -> [UInt8] {
    Self.readLock.withLock { _ in encode(entries(Source.allCases, 0, tail).map(\.json)).bytes() }
  }

  /// Returns the last `tail` entries of all sources after the number `seq`. It blocks while it reads.
  func entries(after seq: Int64, tail: Int) -> [Entry] {
    Self.readLock.withLock { _ in entries(Source.allCases, seq, tail) }
  }

  /// Reads the last `tail` entries after the number `seq` from the files, oldest first. The caller holds `readLock`.
  private func entries(_ sources: [Source], _ seq: Int64, _ tail: Int) -> [Entry] {
    var all: [Entry] = []
    for source in sources {
      let limit = all.count + tail
      files: for suffix in ["", ".1"] {
        var rest = ((try? Files.read("\(folder)/\(source).log\(suffix)", limit: 2 * Self.fileBytesMax)) ?? [])[...]
        while let start = rest.lastIndex(of: 10) {
          defer { rest = rest[..<start] }
          guard let entry = (try? JSON.parse(Array(rest[start...]))).flatMap(Entry.init) else { continue }
          guard all.count < limit, entry.seq > seq else { break files }
          all.append(entry)
        }
      }
    }
    return all.sorted { $0.seq < $1.seq }.suffix(tail)
  }
}

extension Journal.Entry {
  /// Returns `nil` if a field is missing or has another type.
  init?(_ json: JSON) {
    guard let seq = json["seq"]?.integerValue, let level = json["level"]?.stringValue,
      let source = json["source"]?.stringValue.flatMap(Journal.Source.init), let message = json["message"]?.stringValue
    else { return nil }
    self.init(seq: seq, level: level, source: source, message: message)
  }
}
