import JSON
import System

extension Tool {
  private static let fileBytesMax = 10 << 20
  /// 0x80 to 0x9f, where it differs from Latin-1.
  private static let windows1252 = Array("€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ".utf16)
  private static let path = Parameter.required("path", "Relative to the workspace")
  private static let folder = Parameter.optional("path", "string", "Relative to the workspace; default: all of it")
  private static let snapshot = Parameter.required("name", "Of the snapshot")

  static let files = [
    Tool("fs.ls", "List a directory.", [folder]) { call in
      let names = try Workspace.list(folder: call.workspace.resolveForReading(call["path"].text)).map {
        $0["name"].text + ($0["type"] == "directory" ? "/" : "")
      }
      return names.isEmpty ? "(no files)" : names.joined(separator: "\n")
    },
    Tool(
      "fs.read", "Read a text file or look at an image. The middle of a long text is left out.",
      [
        path, .optional("line", "integer", "The first line, from 1"),
        .optional("count", "integer", "How many lines, at least 1"),
        .optional("column", "integer", "First byte of that line"),
      ]
    ) { call in
      let bytes = try contents(of: call.workspace.resolveForReading(call["path"].text))
      if let type = Images.mediaType(of: bytes), call.agent.configuration.usesProvider {
        try call.show(bytes)
        return "[\(type), \(bytes.count) bytes]"
      }
      return try excerpt(
        of: text(of: bytes), line: Int(call["line"]?.integerValue ?? 1), column: Int(call["column"]?.integerValue ?? 1),
        lineCount: Int(call["count"]?.integerValue ?? .max))
    },
    Tool("fs.write", "Create or replace a file, and its directories.", [path, .required("content", "The whole text")]) {
      call in
      try call.workspace.write(call["path"].text) { try $0.writeAll(call["content"].text.utf8) }
      return "wrote \(call["content"].text.utf8.count) bytes to \(call["path"].text)"
    },
    Tool(
      "fs.edit", "Replace a piece of a file.",
      [path, .required("old", "Text that occurs exactly once"), .required("new", "Its replacement")], body: edit),
    Tool(
      "search.code", "Find lines in text files, except those that .gitignore names.",
      [
        .required("pattern", "A POSIX extended regular expression"), folder,
        .optional("ignored", "boolean", "Also search ignored files"),
      ]
    ) { call in
      var search = try CodeSearch(call)
      return try search.run()
    },
    Tool("workspace.snapshot", "Save a copy of the workspace's files.", [snapshot]) { call in
      try call.workspace.snapshot(call["name"].text)
      return "saved"
    },
    Tool("workspace.restore", "Replace the workspace's files by a saved copy.", [snapshot]) { call in
      try call.workspace.restore(call["name"].text)
      return "restored"
    },
  ]

  static func contents(of path: String) throws -> [UInt8] {
    let (stream, size) = try Workspace.open(path)
    guard size <= fileBytesMax else {
      throw Failure("the file has \(size) bytes; accepted: up to \(fileBytesMax). A command can read parts of it")
    }
    return try stream.descriptor.readAll(limit: fileBytesMax)
  }

  /// As UTF-8, also from UTF-16 with a byte order mark. Other bytes are taken for Windows-1252.
  static func text(of bytes: [UInt8]) throws -> [UInt8] {
    if bytes.count > 3, bytes[2...3] != [0, 0], let high = [[0xfe, 0xff], [0xff, 0xfe]].firstIndex(of: bytes[..<2]) {
      let units = stride(from: 2, to: bytes.count - 1, by: 2).map {
        UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
      }
      return Array(String(decoding: units, as: UTF16.self).utf8)
    }
    guard bytes.position(of: 0) == nil else { throw Failure("the file has NUL bytes, so it is not text in UTF-8") }
    return bytes.trimmingPrefix([0xef, 0xbb, 0xbf]).split(
      separator: bytes.position(of: 10) == nil ? 13 : 10, omittingEmptySubsequences: false
    ).map {
      Array((String(validating: $0, as: UTF8.self) ?? text(ofWindows1252: $0)).utf8)
    }.joined(separator: [10]).map(\.self)
  }

  static func text(ofWindows1252 bytes: some Collection<UInt8>) -> String {
    String(decoding: bytes.map { $0 >> 5 == 4 ? windows1252[Int($0 & 31)] : UInt16($0) }, as: UTF16.self)
  }

  /// Returns lines of a text in UTF-8. If they do not fit a result, a note in place of their middle says where that
  /// begins, so that a line of any length can be read.
  private static func excerpt(of text: [UInt8], line: Int, column: Int, lineCount: Int) -> String {
    let lines = text.split(separator: 10, omittingEmptySubsequences: false).dropFirst(line - 1).prefix(lineCount)
    guard let first = lines.first, let last = lines.last else { return "" }
    func characterStart(_ index: Int) -> Int { text[...index].lastIndex { $0 & 0xc0 != 0x80 } ?? index }
    let wanted = text[first.dropFirst(column - 1).startIndex..<last.endIndex]
    guard wanted.count > resultBytesMax else { return wanted.text }
    let gap =
      characterStart(wanted.startIndex + resultBytesMax / 2)..<characterStart(wanted.endIndex - resultBytesMax / 2)
    let before = text[..<gap.lowerBound]
    let gapLine = before.count { $0 == 10 } + 1
    let gapColumn = gap.lowerBound - (before.lastIndex(of: 10) ?? -1)
    return wanted[..<gap.lowerBound].text
      + "\n[\(gap.count) bytes left out, from line \(gapLine) and column \(gapColumn)]\n"
      + wanted[gap.upperBound...].text
  }

  /// On bytes, so that the rest of the file stays as it is.
  @Sendable private static func edit(_ call: Call) throws -> String {
    var bytes = try contents(of: call.workspace.resolve(call["path"].text))
    var (old, new) = (Array(call["old"].text.utf8), Array(call["new"].text.utf8))
    guard bytes.position(of: 0) == nil,
      String(validating: bytes, as: UTF8.self) != nil || (old + new).allSatisfy({ $0 < 128 })
    else {
      throw Failure("the file is not UTF-8; convert it first")
    }
    if !(old + new).contains(13), bytes.contains([13, 10]), !old.contains(10) || !bytes.contains(old) {
      (old, new) = (old.replacing([10], with: [13, 10]), new.replacing([10], with: [13, 10]))
    }
    let places = old.isEmpty ? [] : bytes.ranges(of: old)
    guard places.count == 1 else { throw Failure("old occurs \(places.count) times; accepted: text that occurs once") }
    bytes.replaceSubrange(places[0], with: new)
    try call.workspace.write(call["path"].text) { try $0.writeAll(bytes) }
    return "edited \(call["path"].text)"
  }
}
