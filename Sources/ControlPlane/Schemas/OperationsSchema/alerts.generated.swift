// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct AlertTest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.AlertTest.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.AlertTest.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(receiver: String, error: String? = nil) {
        object = [:]
        object.add("receiver", receiver)
        object.add("error", error)
      }
      public enum Field: String, CaseIterable, Sendable { case receiver, error }
      public var receiver: String { get { object.value("receiver", or: nil) } set { object.set("receiver", newValue) } }
      /// Absent if the receiver accepted the notification
      public var error: String? { get { object.value("error") } set { object.set("error", newValue) } }
    }
  }
  public struct AlertReceiver: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(sentAt: Timestamp? = nil, error: String? = nil, retryAt: Timestamp? = nil, failures: Int64? = nil) {
      object = [:]
      object.add("sentAt", sentAt)
      object.add("error", error)
      object.add("retryAt", retryAt)
      object.add("failures", failures)
    }
    public enum Field: String, CaseIterable, Sendable { case sentAt, error, retryAt, failures }
    public var sentAt: Timestamp? { get { object.value("sentAt") } set { object.set("sentAt", newValue) } }
    public var error: String? { get { object.value("error") } set { object.set("error", newValue) } }
    public var retryAt: Timestamp? { get { object.value("retryAt") } set { object.set("retryAt", newValue) } }
    public var failures: Int64 { get { object.value("failures", or: 0) } set { object.set("failures", newValue) } }
  }
}
