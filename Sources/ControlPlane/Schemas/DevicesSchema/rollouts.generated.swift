// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct RolloutDeviceList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.RolloutDevice], total: Int64) {
      object = [:]
      object.add("items", items)
      object.add("total", total)
    }
    public enum Field: String, CaseIterable, Sendable { case items, total }
    public var items: [V1.RolloutDevice] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// Total number of matching devices
    public var total: Int64 { get { object.value("total", or: nil) } set { object.set("total", newValue) } }
  }
  public struct RolloutDevice: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, state: String, failed: Bool, message: String, since: String, stage: Int64? = nil, from: String? = nil, sent: Int64? = nil, size: Int64? = nil) {
      object = [:]
      object.add("name", name)
      object.add("state", state)
      object.add("failed", failed)
      object.add("message", message)
      object.add("since", since)
      object.add("stage", stage)
      object.add("from", from)
      object.add("sent", sent)
      object.add("size", size)
    }
    public enum Field: String, CaseIterable, Sendable { case name, state, failed, message, since, stage, from, sent, size }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// Whether it counts against `spec.maxFailures`
    public var failed: Bool { get { object.value("failed", or: nil) } set { object.set("failed", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public var since: String { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
    /// Stage number, starting at 1; absent until its update starts
    public var stage: Int64? { get { object.value("stage") } set { object.set("stage", newValue) } }
    /// The version that it ran before
    public var from: String? { get { object.value("from") } set { object.set("from", newValue) } }
    /// Bytes sent in the current transfer
    public var sent: Int64? { get { object.value("sent") } set { object.set("sent", newValue) } }
    /// Size of the current transfer, which may be a delta
    public var size: Int64? { get { object.value("size") } set { object.set("size", newValue) } }
  }
  public struct FirmwareToken: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, createdAt: String, device: String? = nil, labels: V1.Labels? = nil, token: String? = nil, url: String? = nil) {
      object = [:]
      object.add("id", id)
      object.add("createdAt", createdAt)
      object.add("device", device)
      object.add("labels", labels)
      object.add("token", token)
      object.add("url", url)
    }
    public enum Field: String, CaseIterable, Sendable { case id, createdAt, device, labels, token, url }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var createdAt: String { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    /// Absent for a gateway
    public var device: String? { get { object.value("device") } set { object.set("device", newValue) } }
    public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
    public var token: String? { get { object.value("token") } set { object.set("token", newValue) } }
    /// Base URL of the device API on this host
    public var url: String? { get { object.value("url") } set { object.set("url", newValue) } }
  }
  public struct UploadFirmwareAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(artifact: String, size: Int64) {
      object = [:]
      object.add("artifact", artifact)
      object.add("size", size)
    }
    public enum Field: String, CaseIterable, Sendable { case artifact, size }
    public var artifact: String { get { object.value("artifact", or: nil) } set { object.set("artifact", newValue) } }
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
  }
  public struct ListFirmwareTokensAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.FirmwareToken]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.FirmwareToken] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
}
