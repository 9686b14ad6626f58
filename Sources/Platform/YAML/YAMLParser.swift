import CYAML
import JSON

/// A parser for YAML 1.2 with the core schema and the merge keys (`<<`) of YAML 1.1, based on libyaml.
///
/// Accepts the subset of YAML that is equivalent to JSON: keys are strings, numbers are finite, tags are those of the
/// core schema. `yes`, `no`, `on` and `off` are strings. libyaml treats U+0085, U+2028 and U+2029 in the text as line
/// breaks, as in YAML 1.1.
public enum YAML {
  /// All documents of a stream; none if the text contains only white space and comments.
  public static func parse(_ text: String, limits: YAMLLimits = YAMLLimits()) throws(YAMLError) -> [YAMLDocument] {
    try parse(Array(text.utf8), limits: limits)
  }

  /// All documents of a stream; none if the text contains only white space and comments.
  /// - Parameter bytes: UTF-8, or UTF-16 as written by PowerShell; a byte order mark is skipped.
  /// - Parameter resolves: `false` for a format with another schema: scalars stay text, `<<` merges even in quotes,
  ///   and nodes keep their ``YAMLNode/tag``.
  public static func parse(
    _ bytes: [UInt8], limits: YAMLLimits = YAMLLimits(), resolves: Bool = true
  ) throws(YAMLError) -> [YAMLDocument] {
    guard bytes.count <= limits.sizeMax else {
      throw YAMLError(reason: .tooLarge(limits.sizeMax), position: YAMLPosition(line: 1, column: 1))
    }
    if let text = utf16(bytes) { return try parse(Array(text.utf8), limits: limits, resolves: resolves) }
    var body = bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? bytes[3...] : bytes[...]
    if let position = firstInvalidUTF8(body) { throw YAMLError(reason: .invalidUTF8, position: position) }
    if let joined = SurrogatePairs.joined(body) { body = joined[...] }
    return try body.withUnsafeBufferPointer { (buffer) throws(YAMLError) in
      let events = try YAMLEvents(reading: buffer)
      var builder = YAMLBuilder(limits: limits, resolves: resolves)
      while !builder.isAtEnd {
        try builder.take(try events.next())
        events.release()
      }
      return builder.documents
    }
  }

  /// The only document of a text.
  public static func parseOne(_ text: String, limits: YAMLLimits = YAMLLimits()) throws(YAMLError) -> YAMLDocument {
    let documents = try parse(text, limits: limits)
    guard let document = documents.first, documents.count == 1 else {
      let position = documents.dropFirst().first?.root.position ?? YAMLPosition(line: 1, column: 1)
      throw YAMLError(reason: .documentCount(documents.count), position: position)
    }
    return document
  }

  /// Decodes UTF-16 with a byte order mark; `nil` for everything else.
  private static func utf16(_ bytes: [UInt8]) -> String? {
    let isLittle = bytes.starts(with: [0xFF, 0xFE])
    guard isLittle || bytes.starts(with: [0xFE, 0xFF]) else { return nil }
    let units = stride(from: 2, to: bytes.count - 1, by: 2).map { index in
      UInt16(bytes[isLittle ? index : index + 1]) | UInt16(bytes[isLittle ? index + 1 : index]) << 8
    }
    return String(decoding: units, as: UTF16.self)
  }

  private static func firstInvalidUTF8(_ bytes: ArraySlice<UInt8>) -> YAMLPosition? {
    if String(validating: bytes, as: UTF8.self) != nil { return nil }
    var position = YAMLPosition(line: 1, column: 1)
    var iterator = bytes.makeIterator()
    var decoder = UTF8()
    while true {
      switch decoder.decode(&iterator) {
      case .scalarValue("\n"): position = YAMLPosition(line: position.line + 1, column: 1)
      case .scalarValue: position.column += 1
      case .emptyInput, .error: return position
      }
    }
  }
}

/// A libyaml parser. Its address must not change, since libyaml keeps pointers into it.
private struct YAMLEvents: ~Copyable {
  let parser: UnsafeMutablePointer<yaml_parser_t>
  /// The last event, which `release` frees.
  private let event: UnsafeMutablePointer<yaml_event_t>

  /// - Parameter buffer: must outlive every call of `next`.
  init(reading buffer: UnsafeBufferPointer<UInt8>) throws(YAMLError) {
    parser = .allocate(capacity: 1)
    parser.initialize(to: yaml_parser_t())
    event = .allocate(capacity: 1)
    event.initialize(to: yaml_event_t())
    guard yaml_parser_initialize(parser) == 1 else {
      parser.deallocate()
      event.deallocate()
      throw YAMLError(reason: .outOfMemory, position: YAMLPosition(line: 1, column: 1))
    }
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    yaml_parser_set_input_string(parser, buffer.baseAddress, buffer.count)
  }

  deinit {
    // After deletion the event is empty, and deleting an empty event does nothing.
    yaml_event_delete(event)
    event.deallocate()
    yaml_parser_delete(parser)
    parser.deallocate()
  }

  /// - Returns: an event that is valid until `release`.
  func next() throws(YAMLError) -> UnsafePointer<yaml_event_t> {
    guard yaml_parser_parse(parser, event) == 1 else { throw fault() }
    return UnsafePointer(event)
  }

  func release() { yaml_event_delete(event) }

  private func fault() -> YAMLError {
    let problem = parser.pointee.problem.map { String(cString: $0) } ?? "malformed YAML"
    switch parser.pointee.error {
    case YAML_MEMORY_ERROR: return YAMLError(reason: .outOfMemory, position: YAMLPosition(parser.pointee.mark))
    case YAML_READER_ERROR:
      // The reader is ahead of the scanner, so its error lies after the scanner's position, often on the same line.
      let value = parser.pointee.problem_value
      let name = value >= 0 ? " (U+" + String(value, radix: 16, uppercase: true) + ")" : ""
      return YAMLError(reason: .syntax(problem + name), position: position(ofByte: parser.pointee.problem_offset))
    default:
      let context = parser.pointee.context.map { String(cString: $0) + ", " } ?? ""
      // libyaml adds a line break to every text, so its position may be after the last line.
      let mark = min(YAMLPosition(parser.pointee.problem_mark), position(ofByte: .max))
      return YAMLError(reason: .syntax(cause(at: mark) ?? context + problem), position: mark)
    }
  }

  /// Explains invisible characters and common mistakes.
  private func cause(at position: YAMLPosition) -> String? {
    let input = parser.pointee.input.string
    guard let start = input.start else { return nil }
    let lines = UnsafeBufferPointer(start: start, count: input.end - start)
      .split(separator: 0x0A, maxSplits: position.line, omittingEmptySubsequences: false)
    guard lines.indices.contains(position.line - 1) else { return nil }
    let line = String(decoding: lines[position.line - 1], as: UTF8.self).unicodeScalars
    switch line.dropFirst(position.column - 1).first {
    case "\t": return "a tab; indent with spaces"
    case "`": return "text cannot start with `; remove the Markdown code fence, or quote the text"
    case let mark? where mark == "@" || mark == "%": return "text cannot start with \(mark); quote the text"
    default: break
    }
    // The mistake is often in the previous line.
    let both = lines[max(0, position.line - 2)..<position.line].map { String(decoding: $0, as: UTF8.self) }
    return both.contains { $0.unicodeScalars.contains("\u{A0}") }
      ? "a no-break space (U+00A0) near here; replace it by an ordinary one" : nil
  }

  private func position(ofByte offset: Int) -> YAMLPosition {
    let input = parser.pointee.input.string
    var position = YAMLPosition(line: 1, column: 1)
    guard let start = input.start else { return position }
    for byte in UnsafeBufferPointer(start: start, count: min(offset, input.end - start)) {
      if byte == 0x0A {
        position = YAMLPosition(line: position.line + 1, column: 1)
      } else if byte & 0xC0 != 0x80 {
        position.column += 1
      }
    }
    return position
  }
}

extension YAMLPosition {
  init(_ mark: yaml_mark_t) { self.init(line: mark.line + 1, column: mark.column + 1) }
}
