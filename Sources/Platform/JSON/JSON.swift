/// A JSON value (RFC 8259). Objects keep the order in which their members were written.
///
/// Integers that fit `Int64` stay exact; every other number is a `Double`.
public enum JSON: Sendable, Equatable {
  case null
  case bool(Bool)
  case integer(Int64)
  case number(Double)
  case string(String)
  case array([JSON])
  case object(JSONObject)
}

/// The members of a JSON object in their original order. Names are unique.
public struct JSONObject: Sendable {
  public struct Member: Sendable, Equatable {
    public var name: String
    public var value: JSON

    public init(_ name: String, _ value: JSON) {
      self.name = name
      self.value = value
    }
  }

  /// Up to this many members, searching for each name is faster than hashing it. Beyond, its quadratic cost would show.
  private static let searchedCountMax = 32

  public private(set) var members: [Member] = []

  public init() {}

  /// - Parameter members: a later member replaces an earlier one with the same name.
  public init(_ members: [(String, JSON)]) {
    guard members.count > Self.searchedCountMax else {
      for (name, value) in members { self[name] = value }
      return
    }
    var positions = [String: Int](minimumCapacity: members.count)
    for (name, value) in members {
      if let position = positions[name] {
        self.members[position].value = value
      } else {
        positions[name] = self.members.count
        appendUnique(name, value)
      }
    }
  }

  /// - Parameter members: members with unique names, which is not checked; for decoding an encoded `JSONObject`.
  public init(uniqueMembers members: [Member]) { self.members = members }

  public var isEmpty: Bool { members.isEmpty }
  public var count: Int { members.count }
  public var names: [String] { members.map { $0.name } }

  /// Setting `nil` removes the member.
  public subscript(name: String) -> JSON? {
    get { members.first { $0.name == name }?.value }
    set {
      if let index = members.firstIndex(where: { $0.name == name }) {
        if let newValue { members[index].value = newValue } else { members.remove(at: index) }
      } else if let newValue {
        members.append(Member(name, newValue))
      }
    }
  }

  /// Appends without searching for an existing member: the caller guarantees that the name is new.
  public mutating func appendUnique(_ name: String, _ value: JSON) { members.append(Member(name, value)) }
}

extension JSONObject: Equatable {
  /// Two objects are equal when they have equal members, in any order.
  public static func == (left: JSONObject, right: JSONObject) -> Bool {
    if left.members == right.members { return true }
    guard left.count == right.count else { return false }
    var lookup = [String: JSON](minimumCapacity: right.count)
    for member in right.members { lookup[member.name] = member.value }
    return left.members.allSatisfy { lookup[$0.name] == $0.value }
  }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (String, JSON)...) { self.init(elements) }
}

extension JSON: ExpressibleByDictionaryLiteral, ExpressibleByArrayLiteral, ExpressibleByStringLiteral,
  ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral, ExpressibleByFloatLiteral, ExpressibleByNilLiteral
{
  public init(dictionaryLiteral elements: (String, JSON)...) { self = .object(JSONObject(elements)) }
  public init(arrayLiteral elements: JSON...) { self = .array(elements) }
  public init(stringLiteral value: String) { self = .string(value) }
  public init(integerLiteral value: Int64) { self = .integer(value) }
  public init(booleanLiteral value: Bool) { self = .bool(value) }
  public init(floatLiteral value: Double) { self = .number(value) }
  public init(nilLiteral: ()) { self = .null }
}

extension JSON {
  public var stringValue: String? { if case .string(let value) = self { value } else { nil } }
  public var boolValue: Bool? { if case .bool(let value) = self { value } else { nil } }
  public var arrayValue: [JSON]? { if case .array(let value) = self { value } else { nil } }
  public var objectValue: JSONObject? { if case .object(let value) = self { value } else { nil } }
  public var isNull: Bool { self == .null }

  /// The value if it is a whole number that fits `Int64` (both `3` and `3.0`).
  public var integerValue: Int64? {
    switch self {
    case .integer(let value): value
    case .number(let value): Int64(exactly: value)
    default: nil
    }
  }

  public var doubleValue: Double? {
    switch self {
    case .integer(let value): Double(value)
    case .number(let value): value
    default: nil
    }
  }

  /// The member of an object; `nil` for a missing member and for values that are not objects.
  public subscript(name: String) -> JSON? { objectValue?[name] }

  /// The type of this value for messages: `null`, `boolean`, `integer`, `number`, `string`, `array`, `object`.
  public var typeName: String {
    switch self {
    case .null: "null"
    case .bool: "boolean"
    case .integer: "integer"
    case .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }
}

/// For members that are empty when they are missing or of another type.
extension JSON? {
  public var text: String { self?.stringValue ?? "" }
  public var items: [JSON] { self?.arrayValue ?? [] }
  public var words: [String] { items.compactMap { $0.stringValue } }
  public var whole: Int64 { self?.integerValue ?? 0 }
}

extension JSON {
  /// This object with these members added or replaced; `nil` removes one.
  public func with(_ changes: KeyValuePairs<String, JSON?>) -> JSON {
    var object = objectValue ?? [:]
    for (name, value) in changes { object[name] = value }
    return .object(object)
  }
}
