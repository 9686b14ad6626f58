import JSON
import Model

/// Names a series. Owner and name must not contain a zero byte.
public struct SeriesKey: Sendable, Hashable {
  let bytes: [UInt8]

  /// - Parameter letter: tells apart the series of one name.
  public init(owner: String, name: String, letter: UInt8) { bytes = Array("\(owner)\0\(name)\0".utf8) + [letter] }

  init(bytes: [UInt8]) { self.bytes = bytes }

  public var owner: String { String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) }
  public var name: String { String(decoding: bytes.drop { $0 != 0 }.dropFirst().dropLast(2), as: UTF8.self) }
  public var letter: UInt8 { bytes.last ?? 0 }
}

public struct SeriesRecord: Sendable, Equatable {
  /// Orders the records of a series; not negative.
  public var cursor: Int64
  public var at: Timestamp
  public var source: String
  public var fields: JSONObject

  public init(cursor: Int64, at: Timestamp, source: String = "", fields: JSONObject) {
    self.cursor = cursor
    self.at = at
    self.source = source
    self.fields = fields
  }
}
