import Consensus
import JSON
import Model
import SwarmSchema

/// The schemas of a swarm and of an initiative. Members validate with them, so they are part of the protocol.
enum SwarmSchemas {
  static let swarm = V1.Swarm.schema.rules
  static let initiative = V1.Initiative.schema.rules
}

extension JSON {
  public static func count(_ value: some BinaryInteger) -> JSON { .integer(Int64(clamping: value)) }
  /// Milliseconds since 1970.
  public static func time(_ value: UInt64) -> JSON {
    .string(Timestamp(milliseconds: Int64(clamping: value)).description)
  }

  /// Without the members that are `nil`.
  public static func fields(_ fields: KeyValuePairs<String, JSON?>) -> JSON {
    .object(JSONObject(uniqueMembers: fields.compactMap { name, value in value.map { .init(name, $0) } }))
  }
}

extension JSON? {
  var count: UInt64 { UInt64(clamping: whole) }
  var time: UInt64 { UInt64(clamping: Timestamp(text)?.milliseconds ?? 0) }
  /// In milliseconds; at least one second.
  var period: UInt64 { UInt64(Swift.max(1000, flatMap { Quantity.parse($0, .duration) } ?? 0)) }

  public func key(_ field: String) throws(APIError) -> Key {
    guard let key = Key(hex: text) else {
      throw .invalid(
        field, self == nil ? "is missing" : "is not a key", accepted: "64 hex digits, from aether swarm key")
    }
    return key
  }
}

extension Sequence {
  /// - Throws: for the first value that is there twice.
  public func requireDistinct<Value: Hashable>(_ field: String, _ what: String, _ value: (Element) -> Value?)
    throws(APIError)
  {
    var seen: Set<Value> = []
    for (index, element) in enumerated() where value(element).map({ !seen.insert($0).inserted }) == true {
      throw .invalid("\(field)[\(index)].\(what)", "is used twice", accepted: "one of its own")
    }
  }
}
