// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct ServicesAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.ServicesAnswer.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.ServicesAnswer.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, cell: String, network: String? = nil, port: Int64, protocol: String, addresses: [String], published: [String], healthy: Bool, since: Timestamp, message: String? = nil) {
        object = [:]
        object.add("name", name)
        object.add("cell", cell)
        object.add("network", network)
        object.add("port", port)
        object.add("protocol", `protocol`)
        object.add("addresses", addresses)
        object.add("published", published)
        object.add("healthy", healthy)
        object.add("since", since)
        object.add("message", message)
      }
      public enum Field: String, CaseIterable, Sendable { case name, cell, network, port, `protocol`, addresses, published, healthy, since, message }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var cell: String { get { object.value("cell", or: nil) } set { object.set("cell", newValue) } }
      public var network: String? { get { object.value("network") } set { object.set("network", newValue) } }
      public var port: Int64 { get { object.value("port", or: nil) } set { object.set("port", newValue) } }
      public var `protocol`: String { get { object.value("protocol", or: nil) } set { object.set("protocol", newValue) } }
      /// Addresses of the cell in its network
      public var addresses: [String] { get { object.value("addresses", or: nil) } set { object.set("addresses", newValue) } }
      /// ADDRESS:PORT on the node
      public var published: [String] { get { object.value("published", or: nil) } set { object.set("published", newValue) } }
      public var healthy: Bool { get { object.value("healthy", or: nil) } set { object.set("healthy", newValue) } }
      public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
      /// Why the last check failed
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    }
  }
}
