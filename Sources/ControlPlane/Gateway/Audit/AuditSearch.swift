import Glibc
import JSON
import Model

/// Reads an audit journal from its newest line backwards, with bounded work for each page.
struct AuditSearch: Sendable {
  /// Larger than any line.
  private static let pieceBytes = 128 << 10

  /// A place between two lines. Rotation renames files, so it names its file by the inode.
  struct Position: Sendable, Equatable, CustomStringConvertible {
    var inode: UInt64
    var offset: Int

    var description: String { "\(inode)-\(offset)" }
  }

  var limit = 100
  var before: Position?
  var user: String?
  /// Text anywhere in the line; the case of ASCII letters does not matter.
  var contains = ""
  /// The page ends after this many bytes have been searched, however few lines were found.
  var bytesMax = 4 << 20

  /// - Parameter paths: the newest file first.
  /// - Returns: the newest entry first, and where to go on unless the oldest line was reached.
  func page(of paths: [String]) throws(APIError) -> (items: [JSON], next: Position?) {
    var files: [(descriptor: Int32, end: Position)] = []
    defer { for file in files { close(file.descriptor) } }
    for case let descriptor in paths.map({ open($0, O_RDONLY | O_CLOEXEC) }) where descriptor >= 0 {
      var status = stat()
      // A rotation between two opens shows one file under two names.
      if fstat(descriptor, &status) == 0, !files.contains(where: { $0.end.inode == status.st_ino }) {
        files.append((descriptor, Position(inode: UInt64(status.st_ino), offset: Int(status.st_size))))
      } else {
        close(descriptor)
      }
    }
    let (text, name) = (Array(contains.utf8).map(Self.lowercased), user.map { JSON.string($0) })
    var (items, searched) = ([JSON](), 0)
    // If the file of `before` has been deleted, so has everything older.
    for (descriptor, end) in files.drop(while: { before != nil && $0.end.inode != before?.inode }) {
      var position = end
      if let before, before.inode == end.inode { position.offset = min(before.offset, end.offset) }
      while position.offset > 0 {
        guard searched < bytesMax else { return (items, position) }
        let start = max(0, position.offset - Self.pieceBytes)
        var piece = [UInt8](repeating: 0, count: position.offset - start)
        guard pread(descriptor, &piece, piece.count, start) == piece.count else {
          throw APIError(.unavailable, "the audit log cannot be read; try again")
        }
        searched += piece.count
        let lines = piece.split(separator: 0x0A)
        // The first line may have begun before the piece: the next piece has all of it.
        let whole = start > 0 && lines.count > 1 ? lines.dropFirst() : lines[...]
        for line in whole.reversed() {
          guard items.count < limit else { return (items, position) }
          position.offset = start + line.startIndex
          guard Self.has(line, text), let entry = try? JSON.parse(Array(line)), entry.objectValue != nil else {
            continue
          }
          if name == nil || entry["user"] == name { items.append(entry) }
        }
        if whole.count == lines.count { position.offset = start }
      }
    }
    return (items, nil)
  }

  private static func lowercased(_ byte: UInt8) -> UInt8 { byte &- 65 < 26 ? byte + 32 : byte }

  private static func has(_ line: ArraySlice<UInt8>, _ text: [UInt8]) -> Bool {
    guard let first = text.first else { return true }
    return line.withUnsafeBufferPointer { line in
      var start = 0
      while start + text.count <= line.count {
        if lowercased(line[start]) == first, text.indices.allSatisfy({ lowercased(line[start + $0]) == text[$0] }) {
          return true
        }
        start += 1
      }
      return false
    }
  }
}

extension AuditSearch.Position {
  init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, let inode = UInt64(parts[0]), let offset = Int(parts[1]) else { return nil }
    self.init(inode: inode, offset: offset)
  }
}
