import ContainersSchema
import JSON
import Model
import System

/// A resource whose data is in the trash.
struct TrashEntry: Sendable {
  var resource: Resource
  var deletedAt: Timestamp
  /// `nil` until it has been measured.
  var bytes: Int64?
  /// As in ``Remains``.
  var parts: [JSON] = []
  var name: String?

  var uid: String { resource.metadata.uid }
  var isImage: Bool { resource.kind == TrashedImages.kind }
  /// The order of erasure when room is needed. Every rollout adds cells, which must not push out a volume.
  var rank: (Int, Timestamp) { (isImage || resource.kind == V1.Cell.kind ? 0 : 1, deletedAt) }

  var json: JSON {
    [
      "format": 1, "resource": resource.json, "deletedAt": .string(deletedAt.description), "parts": .array(parts),
      "name": name.map(JSON.string) ?? .null,
    ]
  }
}

extension TrashEntry {
  init(_ json: JSON) throws(APIError) {
    guard json["format"] == 1, let deletedAt = Timestamp(json["deletedAt"].text) else {
      throw APIError(.internal, "it is damaged, or of a later version")
    }
    self.init(resource: try Resource(json: json["resource"] ?? .null), deletedAt: deletedAt)
    parts = json["parts"].items
    name = json["name"]?.stringValue
  }
}
