import ContainersSchema
import JSON
import Model
import System

/// A resource whose data is in the trash.
struct TrashEntry: Sendable {
  var resource: Resource
  var deletedAt: Timestamp
  /// The size of the data, or `nil` until it has been measured.
  var bytes: Int64?
  /// The resources that are restored with this one. See ``TrashItem/parts``.
  var parts: [JSON] = []
  /// The name under which the resource is restored, if that is not its own.
  var name: String?

  var uid: String { resource.metadata.uid }
  var isImage: Bool { resource.kind == TrashedImages.kind }
  /// The sort key for erasure when room is needed. Cells and images go first, because every rollout adds cells, which
  /// must not push out a volume.
  var erasureOrder: (Int, Timestamp) { (isImage || resource.kind == V1.Cell.kind ? 0 : 1, deletedAt) }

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
