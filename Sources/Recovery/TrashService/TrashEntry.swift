import JSON
import Model
import System

/// A resource whose data is in the trash.
struct TrashEntry: Sendable {
  var resource: Resource
  var deletedAt: Timestamp
  /// `nil` until it has been measured.
  var bytes: Int64?

  var uid: String { resource.metadata.uid }
  var json: JSON { ["format": 1, "resource": resource.json, "deletedAt": .string(deletedAt.description)] }
}

extension TrashEntry {
  init(_ json: JSON) throws(APIError) {
    guard json["format"] == 1, let deletedAt = Timestamp(json["deletedAt"].text) else {
      throw APIError(.internal, "it is damaged, or of a later version")
    }
    self.init(resource: try Resource(json: json["resource"] ?? .null), deletedAt: deletedAt)
  }
}
