import JSON
import Model

/// The contents of `sessions.json`.
struct SessionFile: Equatable {
  private static let format: Int64 = 1

  var port: UInt16?
  var sessions: [Session] = []

  var json: JSON {
    [
      "format": .integer(Self.format), "port": port.map { .integer(Int64($0)) } ?? .null,
      "sessions": .array(sessions.map(\.stored)),
    ]
  }
}

extension SessionFile {
  init(_ json: JSON) throws(APIError) {
    guard json["format"] == .integer(Self.format), let records = json["sessions"]?.arrayValue else {
      throw APIError(.invalid, "its format is not known")
    }
    self.init(port: json["port"]?.integerValue.flatMap { UInt16(exactly: $0) })
    // A session that cannot be decoded ends. If it were kept, it could outlast its user's sign-out.
    sessions = records.compactMap(Session.init(stored:))
  }
}
