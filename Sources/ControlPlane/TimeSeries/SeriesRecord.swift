import JSON
import Model

/// The key of a time series. The owner and the name must not contain a zero byte.
public struct SeriesKey: Sendable, Hashable {
  let bytes: [UInt8]

  /// - Parameter letter: A byte that distinguishes several series with the same name.
  public init(owner: String, name: String, letter: UInt8) { bytes = Array("\(owner)\0\(name)\0".utf8) + [letter] }

  init(bytes: [UInt8]) { self.bytes = bytes }

  public var owner: String { String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) }
  public var name: String { String(decoding: bytes.drop { $0 != 0 }.dropFirst().dropLast(2), as: UTF8.self) }
  public var letter: UInt8 { bytes.last ?? 0 }
}

/// One entry of a time series.
public struct SeriesRecord: Sendable, Equatable {
  /// The position of the record in its series. It is never negative.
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
