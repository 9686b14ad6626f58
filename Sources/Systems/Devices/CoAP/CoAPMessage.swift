/// A message of the Constrained Application Protocol (RFC 7252, section 3).
public struct CoAPMessage: Sendable, Equatable {
  public enum Kind: UInt8, Sendable { case confirmable, nonConfirmable, acknowledgement, reset }

  /// The class in the upper three bits, the detail in the others.
  public struct Code: RawRepresentable, Sendable, Equatable {
    public var rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }
    private init(_ class: UInt8, _ detail: UInt8) { rawValue = `class` << 5 | detail }

    public static let empty = Code(0, 0), get = Code(0, 1), post = Code(0, 2), put = Code(0, 3)
    public static let changed = Code(2, 4), content = Code(2, 5), `continue` = Code(2, 31)
    public static let badRequest = Code(4, 0), badOption = Code(4, 2), forbidden = Code(4, 3), notFound = Code(4, 4)
    public static let methodNotAllowed = Code(4, 5), notAcceptable = Code(4, 6), incomplete = Code(4, 8)
    public static let tooLarge = Code(4, 13), unsupportedFormat = Code(4, 15), tooManyRequests = Code(4, 29)
    public static let unavailable = Code(5, 3)

    public var isRequest: Bool { (1..<32).contains(rawValue) }
    public var isSuccess: Bool { rawValue >> 5 == 2 }
  }

  public struct Option: Sendable, Equatable {
    public static let host = 3, etag = 4, observe = 6, port = 7, path = 11, format = 12, maxAge = 14, query = 15
    public static let accept = 17, block2 = 23, block1 = 27, size2 = 28, size1 = 60

    public var number: Int
    public var value: [UInt8]

    public init(_ number: Int, bytes: [UInt8]) {
      self.number = number
      value = bytes
    }

    public init(_ number: Int, _ value: Int) {
      self.init(number, bytes: Array([24, 16, 8, 0].map { UInt8(truncatingIfNeeded: value >> $0) }.drop { $0 == 0 }))
    }
  }

  public var kind: Kind
  public var code: Code
  public var id: UInt16
  /// Up to 8 bytes.
  public var token: [UInt8] = []
  public var options: [Option] = []
  public var payload: [UInt8] = []

  public init(_ code: Code, options: [Option] = [], payload: [UInt8] = [], kind: Kind = .confirmable, id: UInt16 = 0) {
    self.kind = kind
    self.code = code
    self.id = id
    self.options = options
    self.payload = payload
  }

  /// An error with its diagnostic payload.
  public init(_ code: Code, _ text: String) { self.init(code, payload: Array(text.utf8)) }

  public var path: [String] {
    options.filter { $0.number == Option.path }.map { String(decoding: $0.value, as: UTF8.self) }
  }

  /// The first option with that number, as an integer; one of more than four bytes is `Int.max`.
  public func integer(_ number: Int) -> Int? {
    options.first { $0.number == number }.map { $0.value.count > 4 ? .max : $0.value.reduce(0) { $0 << 8 | Int($1) } }
  }

  /// - Returns: `nil` for a message format error.
  public init?(_ bytes: [UInt8]) {
    guard bytes.count >= 4, bytes[0] >> 6 == 1, let kind = Kind(rawValue: bytes[0] >> 4 & 3) else { return nil }
    self.init(Code(rawValue: bytes[1]), kind: kind, id: UInt16(bytes[2]) << 8 | UInt16(bytes[3]))
    var rest = bytes[4...]
    func take(_ count: Int) -> [UInt8]? {
      guard count <= rest.count else { return nil }
      defer { rest = rest.dropFirst(count) }
      return Array(rest.prefix(count))
    }
    func extended(_ nibble: UInt8) -> Int? {
      switch nibble {
      case 13: take(1).map { Int($0[0]) + 13 }
      case 14: take(2).map { (Int($0[0]) << 8 | Int($0[1])) + 269 }
      case 15: nil
      default: Int(nibble)
      }
    }
    guard bytes[0] & 15 <= 8, code != .empty || bytes.count == 4, let token = take(Int(bytes[0] & 15)) else {
      return nil
    }
    self.token = token
    var number = 0
    while let head = rest.popFirst() {
      if head == 0xFF {
        guard !rest.isEmpty else { return nil }
        payload = Array(rest)
        return
      }
      guard let delta = extended(head >> 4), let value = extended(head & 15).flatMap(take), number + delta <= 0xFFFF
      else { return nil }
      number += delta
      options.append(Option(number, bytes: value))
    }
  }

  public var bytes: [UInt8] {
    func split(_ value: Int) -> (nibble: UInt8, more: [UInt8]) {
      if value < 13 { return (UInt8(value), []) }
      if value < 269 { return (13, [UInt8(value - 13)]) }
      return (14, [UInt8(truncatingIfNeeded: (value - 269) >> 8), UInt8(truncatingIfNeeded: value - 269)])
    }
    var bytes = [0x40 | kind.rawValue << 4 | UInt8(token.count), code.rawValue, UInt8(id >> 8), UInt8(id & 0xFF)]
    bytes += token
    var number = 0
    for option in options.sorted(by: { $0.number < $1.number }) {
      let (delta, length) = (split(option.number - number), split(option.value.count))
      bytes.append(delta.nibble << 4 | length.nibble)
      bytes += delta.more + length.more + option.value
      number = option.number
    }
    return payload.isEmpty ? bytes : bytes + [0xFF] + payload
  }
}

/// The value of the options Block1 and Block2 (RFC 7959, section 2.2).
struct Block {
  var number = 0
  var hasMore = false
  var exponent = 6

  var size: Int { 16 << exponent }
  var offset: Int { number * size }
  var value: Int { number << 4 | (hasMore ? 8 : 0) | exponent }

  init() {}

  init?(_ value: Int) {
    guard value < 1 << 24, value & 7 != 7 else { return nil }
    (number, hasMore, exponent) = (value >> 4, value & 8 != 0, value & 7)
  }
}
