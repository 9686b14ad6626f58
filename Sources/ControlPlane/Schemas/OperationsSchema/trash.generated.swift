// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct Trash: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.Trash.Item], pending: [V1.Trash.PendingItem]? = nil, unreachable: [String]) {
      object = [:]
      object.add("items", items)
      object.add("pending", pending)
      object.add("unreachable", unreachable)
    }
    public enum Field: String, CaseIterable, Sendable { case items, pending, unreachable }
    public var items: [V1.Trash.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// Deleted resources that are still on an unreachable node. Their data is moved or erased when it returns.
    public var pending: [V1.Trash.PendingItem] { get { object.value("pending", or: nil) } set { object.set("pending", newValue) } }
    /// Unreachable nodes, whose trash is not listed
    public var unreachable: [String] { get { object.value("unreachable", or: nil) } set { object.set("unreachable", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(id: String, kind: String, name: String, owner: String, node: String? = nil, origin: String? = nil, saved: Bool? = nil, bytes: Int64, deletedAt: Timestamp, expiresAt: Timestamp) {
        object = [:]
        object.add("id", id)
        object.add("kind", kind)
        object.add("name", name)
        object.add("owner", owner)
        object.add("node", node)
        object.add("origin", origin)
        object.add("saved", saved)
        object.add("bytes", bytes)
        object.add("deletedAt", deletedAt)
        object.add("expiresAt", expiresAt)
      }
      public enum Field: String, CaseIterable, Sendable { case id, kind, name, owner, node, origin, saved, bytes, deletedAt, expiresAt }
      /// The uid of the resource
      public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
      /// For the files of a container: the uid of the cell that wrote them
      public var origin: String? { get { object.value("origin") } set { object.set("origin", newValue) } }
      /// The item is a copy that was saved before an update, and was not deleted
      public var saved: Bool? { get { object.value("saved") } set { object.set("saved", newValue) } }
      public var bytes: Int64 { get { object.value("bytes", or: nil) } set { object.set("bytes", newValue) } }
      public var deletedAt: Timestamp { get { object.value("deletedAt", or: nil) } set { object.set("deletedAt", newValue) } }
      public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    }
    public struct PendingItem: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(id: String, kind: String, name: String, owner: String, node: String, since: Timestamp) {
        object = [:]
        object.add("id", id)
        object.add("kind", kind)
        object.add("name", name)
        object.add("owner", owner)
        object.add("node", node)
        object.add("since", since)
      }
      public enum Field: String, CaseIterable, Sendable { case id, kind, name, owner, node, since }
      /// The uid of the resource
      public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
      /// When the resource left the store
      public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
    }
  }
}
