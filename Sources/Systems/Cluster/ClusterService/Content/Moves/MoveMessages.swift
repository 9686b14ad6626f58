import JSON
import Model

/// The request with which the leader opens the streams to the source and to the target of a move.
struct MoveRequest: Sendable {
  /// The name of the node to which the resources move.
  var target: String

  var json: JSON { ["target": .string(target)] }
}

extension MoveRequest {
  init(_ json: JSON) throws(APIError) {
    guard let target = json["target"]?.stringValue else { throw .malformed("the request for a move") }
    self.init(target: target)
  }
}

/// The document that precedes the data of one resource.
struct MoveHeader: Sendable {
  private static let partsMax = 256

  var uid: String
  /// The names of the archives that follow, in their order.
  var parts: [String]

  var json: JSON { ["uid": .string(uid), "parts": JSON(words: parts)] }
}

extension MoveHeader {
  /// Returns `nil` if a field is missing, since a resource without its list of parts would arrive empty.
  init?(_ json: JSON) {
    guard let uid = json["uid"]?.stringValue, let parts = [String](strings: json["parts"]),
      parts.count <= Self.partsMax
    else { return nil }
    self.init(uid: uid, parts: parts)
  }
}
