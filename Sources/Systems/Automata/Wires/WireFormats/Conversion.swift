import AutomataSchema
import Glibc
import JSON
import Model
import Wiring

/// A value that does not fit where it is to go. The wire counts it and goes on.
public struct Misfit: Error, Sendable, Equatable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
  public init(_ value: JSON, _ problem: String) {
    description = "\(String(String.UnicodeScalarView(value.text().unicodeScalars.prefix(80)))) \(problem)"
  }
}

/// Between the messages of a peer and the values of a port. Scale and offset apply in the direction of the wire.
public struct Conversion: Sendable, Equatable {
  public struct Words: Sendable, Equatable {
    public var on: String
    public var off: String
  }

  public static let messageBytesMax = 64 << 10

  /// The path of the value in a JSON message; empty: the message is the value.
  public let field: [String]
  public let words: Words?
  private let scale: Double
  private let offset: Double

  public init(_ json: JSON) throws(APIError) {
    let spec = V1.Wire.Spec(json)
    field = spec.field.map(Self.names) ?? []
    guard !field.contains(""), field.count <= 16 else {
      throw .invalid(
        "spec.field", "is \"\(spec.field?.prefix(80) ?? "")\"", accepted: "up to 16 names with dots between")
    }
    words = spec.words.map { Words(on: $0.on, off: $0.off) }
    if let words, words.on == words.off { throw .invalid("spec.words", "has the same word for on and off") }
    scale = spec.scale ?? 1
    offset = spec.offset ?? 0
  }

  /// Splits at the dots that have no backslash before them.
  private static func names(in path: String) -> [String] {
    path.split(separator: ".", omittingEmptySubsequences: false).reduce(into: []) { names, part in
      names.append(names.last?.hasSuffix("\\") == true ? names.removeLast().dropLast() + "." + part : String(part))
    }
  }

  private static func spelling(_ name: String) -> String { name.replacing(".", with: "\\.") }

  private var isScaled: Bool { scale != 1 || offset != 0 }

  /// Refuses what has no meaning for a port of this type.
  public func check(_ type: PortState.ValueType) throws(APIError) {
    if isScaled, type == .bool || type == .text {
      throw .invalid(scale != 1 ? "spec.scale" : "spec.offset", "is for numbers, and the port is \(type)")
    }
    if words != nil, type != .bool { throw .invalid("spec.words", "is for bool, and the port is \(type)") }
  }

  // MARK: To an input

  /// The value in a message: its text, or its field.
  public func reading(of message: [UInt8]) throws(Misfit) -> JSON {
    guard message.count <= Self.messageBytesMax else {
      throw Misfit("the message is longer than \(Self.messageBytesMax) bytes")
    }
    var bytes = message.starts(with: [0xEF, 0xBB, 0xBF]) ? message.dropFirst(3) : message[...]
    while bytes.last == 10 || bytes.last == 13 { bytes.removeLast() }
    let isUTF8 = String(validating: bytes, as: UTF8.self) != nil
    let notText = Misfit("a message of \(message.count) bytes is not text in UTF-8")
    // Other encodings, such as a degree sign in Latin-1, matter only if they are in the value itself.
    guard !bytes.contains(0), isUTF8 || !field.isEmpty else { throw notText }
    let text = String(decoding: bytes, as: UTF8.self)
    guard !field.isEmpty else { return .string(text) }
    guard let whole = (try? JSON.parse(text)) ?? (try? JSON.parse(Self.withNullForNonFiniteNumbers(text))) else {
      throw isUTF8 ? Misfit(.string(text), "is not JSON") : notText
    }
    var value = whole
    for name in field {
      let item = Int(name).flatMap { index in value.arrayValue.flatMap { $0.indices.contains(index) ? $0[index] : nil }
      }
      guard let inner = value[name] ?? item else {
        let dotted = value.objectValue?.members.first { $0.name.hasPrefix(name + ".") }
        let hint =
          dotted.map { "; for the name \($0.name.prefix(80)) write \(Self.spelling($0.name).prefix(160))" } ?? ""
        throw Misfit(whole, "has no field \(field.map(Self.spelling).joined(separator: "."))" + hint)
      }
      value = inner
    }
    guard isUTF8 || !(value.stringValue ?? value.text()).unicodeScalars.contains("\u{FFFD}") else { throw notText }
    return value
  }

  /// Replaces words such as `nan` and `-Infinity` outside strings. Firmware prints them for a broken sensor, which must
  /// not hide the other readings in its message.
  private static func withNullForNonFiniteNumbers(_ text: String) -> String {
    let words: Set = ["nan", "-nan", "inf", "-inf", "infinity", "-infinity"]
    var result: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let first = rest.first {
      let token = rest.prefix(first == UInt8(ascii: "\"") ? lengthOfString(in: rest) : lengthOfWord(in: rest))
      let isNonFinite = words.contains(String(decoding: token, as: UTF8.self).lowercased())
      result += isNonFinite ? Array("null".utf8)[...] : token
      rest = rest.dropFirst(token.count)
    }
    return String(decoding: result, as: UTF8.self)
  }

  /// The length of the JSON string at the start of the bytes, with its quotes.
  private static func lengthOfString(in bytes: ArraySlice<UInt8>) -> Int {
    var end = bytes.startIndex + 1
    while end < bytes.endIndex, bytes[end] != UInt8(ascii: "\"") { end += bytes[end] == UInt8(ascii: "\\") ? 2 : 1 }
    return end + 1 - bytes.startIndex
  }

  /// The length of the number or word at the start of the bytes, or 1 for a separator.
  private static func lengthOfWord(in bytes: ArraySlice<UInt8>) -> Int {
    max(1, bytes.prefix { !"{}[],:\" \t\r\n".utf8.contains($0) }.count)
  }

  /// The value for an input of this type.
  public func input(_ reading: JSON, type: PortState.ValueType) throws(Misfit) -> JSON {
    let text = reading.stringValue ?? reading.text()
    let word = String(String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace)).reversed())
    switch type {
    case .text:
      guard !reading.isNull else { throw Misfit(reading, "is not text") }
      return .string(text)
    case .bool:
      if let words {
        guard word == words.on || word == words.off else {
          throw Misfit(reading, "is neither \(words.on) nor \(words.off)")
        }
        return .bool(word == words.on)
      }
      switch word.lowercased() {
      case "true", "on", "1": return true
      case "false", "off", "0": return false
      default: throw Misfit(reading, "is not true, false, on, off, 1 or 0")
      }
    case .integer, .number:
      // Whole numbers beyond 2^53 stay exact.
      if type == .integer, !isScaled, let whole = Int64(word) { return .integer(whole) }
      let isDecimal = word.utf8.allSatisfy("0123456789+-.eE".utf8.contains)
      guard let number = reading.boolValue.map({ $0 ? 1 : 0 }) ?? (isDecimal ? Double(word) : nil) else {
        throw Misfit(
          reading, word.contains(",") ? "is not a number: the decimal separator is a point" : "is not a number")
      }
      let value = try scaled(number, of: reading)
      if type == .number { return .number(value) }
      guard let whole = Int64(exactly: value) else {
        throw Misfit(reading, isScaled ? "gives \(value), which is not a whole number" : "is not a whole number")
      }
      // From 2^53 on, a floating-point number has lost its fraction, and perhaps its last digits.
      guard whole.magnitude < 1 << 53 else { throw Misfit(reading, "is too large to be converted exactly") }
      return .integer(whole)
    }
  }

  /// The message that would give an input this value.
  public func message(giving value: JSON) -> String {
    if let words, let flag = value.boolValue { return flag ? words.on : words.off }
    guard isScaled, scale != 0, let number = value.doubleValue else { return message(value) }
    let result = Self.rounded((number - offset) / scale, largestTerm: max(abs(number), abs(offset)) / abs(scale))
    return message(Int64(exactly: result).map { .integer($0) } ?? .number(result))
  }

  // MARK: From an output

  /// The value of an output as the peer gets it.
  public func output(_ value: JSON, type: PortState.ValueType) throws(Misfit) -> JSON {
    if let words, let flag = value.boolValue { return .string(flag ? words.on : words.off) }
    guard type == .integer || type == .number else { return value }
    guard let number = value.doubleValue else { throw Misfit(value, "is not a finite number") }
    if type == .integer, !isScaled { return value }
    let result = try scaled(number, of: value)
    return Int64(exactly: result).map { .integer($0) } ?? .number(result)
  }

  /// The message for a result of ``output(_:type:)``.
  public func message(_ value: JSON) -> String {
    guard !field.isEmpty else { return value.stringValue ?? value.text() }
    return field.reversed().reduce(value) { inner, name in .object(JSONObject([(name, inner)])) }.text()
  }

  private func scaled(_ number: Double, of original: JSON) throws(Misfit) -> Double {
    let value = number * scale + offset
    guard value.isFinite else { throw Misfit(original, "is too large") }
    return isScaled ? Self.rounded(value, largestTerm: max(abs(number * scale), abs(offset))) : value
  }

  /// To 15 digits of the largest term, so that 215 × 0.1 is 21.5 and 2 × 0.1 + 0.1 is 0.3.
  private static func rounded(_ value: Double, largestTerm: Double) -> Double {
    let decimals = 15 - log10(largestTerm).rounded(.up)
    guard (0...22).contains(decimals) else { return value }
    return (value * pow(10, decimals)).rounded() / pow(10, decimals)
  }
}
