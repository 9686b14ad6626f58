import Bytes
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

extension Key {
  /// Whether anybody can sign for it, as for one of only zeros: its y is that of one of the curve's eight such points.
  var hasSmallOrder: Bool {
    let (zeros, ones) = (String(repeating: "0", count: 60), String(repeating: "f", count: 60))
    let points = [
      "00\(zeros)00", "01\(zeros)00", "ec\(ones)7f", "ed\(ones)7f", "ee\(ones)7f",
      "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
      "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
    ]
    var bytes = (try? Hex.decode(hex)) ?? [0]
    // The sign of x.
    bytes[bytes.count - 1] &= 0x7F
    return points.contains(Hex.encode(bytes))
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
