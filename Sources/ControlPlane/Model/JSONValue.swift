import JSON

/// The type of a field of a ``Document``.
public protocol JSONValue: Sendable, Equatable {
  /// Converts a JSON value, or returns `nil` if it has another type.
  init?(json: JSON)
  var json: JSON { get }
  /// The value of a required field that is absent.
  static var empty: Self { get }
}

extension JSON: JSONValue {
  public init(json: JSON) { self = json }
  public var json: JSON { self }
  public static var empty: JSON { .null }
}

extension String: JSONValue {
  public init?(json: JSON) {
    guard let text = json.stringValue else { return nil }
    self = text
  }

  public var json: JSON { .string(self) }
  public static var empty: String { "" }
}

extension Int64: JSONValue {
  public init?(json: JSON) {
    guard let number = json.integerValue else { return nil }
    self = number
  }

  public var json: JSON { .integer(self) }
  public static var empty: Int64 { 0 }
}

extension Double: JSONValue {
  public init?(json: JSON) {
    guard let number = json.doubleValue else { return nil }
    self = number
  }

  public var json: JSON { .number(self) }
  public static var empty: Double { 0 }
}

extension Bool: JSONValue {
  public init?(json: JSON) {
    guard let flag = json.boolValue else { return nil }
    self = flag
  }

  public var json: JSON { .bool(self) }
  public static var empty: Bool { false }
}

extension Timestamp: JSONValue {
  public init?(json: JSON) { self.init(json.stringValue ?? "") }
  public var json: JSON { .string(description) }
  public static var empty: Timestamp { Timestamp(milliseconds: 0) }
}

extension Duration: JSONValue {
  public init?(json: JSON) {
    guard let milliseconds = Quantity.parse(json, .duration) else { return nil }
    self = .milliseconds(milliseconds)
  }

  public var inMilliseconds: Int64 { components.seconds * 1000 + components.attoseconds / 1_000_000_000_000_000 }
  public var json: JSON { .string("\(inMilliseconds)ms") }
  public static var empty: Duration { .zero }
}

extension Array: JSONValue where Element: JSONValue {
  /// Converts a JSON array, leaving out items of another type.
  public init?(json: JSON) {
    guard let items = json.arrayValue else { return nil }
    self = items.compactMap(Element.init(json:))
  }

  public var json: JSON { .array(map(\.json)) }
  public static var empty: Self { [] }
}

/// A string field with a fixed set of values, which is an `enum` in the schema.
public protocol StringEnum: JSONValue, RawRepresentable<String>, CaseIterable, CustomStringConvertible {}

extension StringEnum {
  public init?(json: JSON) { self.init(rawValue: json.stringValue ?? "") }
  public var json: JSON { .string(rawValue) }
  public static var empty: Self { allCases[allCases.startIndex] }
  public var description: String { rawValue }
}

/// A field that is either a string or of another type, such as a user's name or number.
public enum TextOr<Value: JSONValue>: JSONValue {
  case text(String)
  case value(Value)

  public init?(json: JSON) {
    guard let found = json.stringValue.map(Self.text) ?? Value(json: json).map(Self.value) else { return nil }
    self = found
  }

  public var text: String? { if case .text(let text) = self { text } else { nil } }
  public var value: Value? { if case .value(let value) = self { value } else { nil } }
  public var json: JSON { text?.json ?? value?.json ?? .null }
  public static var empty: Self { .text("") }
}

/// An object whose member names are chosen by users. The members keep the order in which they were written.
public struct Members<Value: JSONValue>: Document, Sequence, ExpressibleByDictionaryLiteral {
  public var object: JSONObject

  public init(object: JSONObject) { self.object = object }

  public init(dictionaryLiteral members: (String, Value)...) { object = JSONObject(members.map { ($0, $1.json) }) }

  /// Creates an object with its members sorted by name.
  public init(sorting members: [String: Value]) {
    object = JSONObject(uniqueMembers: members.sorted { $0.key < $1.key }.map { .init($0, $1.json) })
  }

  public subscript(name: String) -> Value? {
    get { object.value(name) }
    set { object.set(name, newValue) }
  }

  public var isEmpty: Bool { object.isEmpty }
  public var dictionary: [String: Value] { Dictionary(map { ($0.name, $0.value) }) { _, last in last } }

  public func makeIterator() -> IndexingIterator<[(name: String, value: Value)]> {
    object.members.compactMap { member in Value(json: member.value).map { (member.name, $0) } }.makeIterator()
  }
}

extension Collection {
  /// The collection, or `nil` if it is empty. It is used for fields that are omitted when empty.
  public var nonEmpty: Self? { isEmpty ? nil : self }
}
