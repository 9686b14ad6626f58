// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct FirmwareStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(state: String, percent: Int64, runningVersion: String) {
      object = [:]
      object.add("state", state)
      object.add("percent", percent)
      object.add("running_version", runningVersion)
    }
    public enum Field: String, CaseIterable, Sendable { case state, percent, runningVersion = "running_version" }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    public var percent: Int64 { get { object.value("percent", or: nil) } set { object.set("percent", newValue) } }
    public var runningVersion: String { get { object.value("running_version", or: nil) } set { object.set("running_version", newValue) } }
  }
  public struct HostUpdateRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(url: String) {
      object = [:]
      object.add("url", url)
    }
    public enum Field: String, CaseIterable, Sendable { case url }
    public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
  }
  public struct HostUpdate: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(state: String, running: String, release: String? = nil, previous: String? = nil, percent: Int64? = nil, reason: String? = nil, enabled: Bool) {
      object = [:]
      object.add("state", state)
      object.add("running", running)
      object.add("release", release)
      object.add("previous", previous)
      object.add("percent", percent)
      object.add("reason", reason)
      object.add("enabled", enabled)
    }
    public enum Field: String, CaseIterable, Sendable { case state, running, release, previous, percent, reason, enabled }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// Version of the daemon
    public var running: String { get { object.value("running", or: nil) } set { object.set("running", newValue) } }
    /// Version that the state refers to
    public var release: String? { get { object.value("release") } set { object.set("release", newValue) } }
    /// The version after a rollback, or `installed`
    public var previous: String? { get { object.value("previous") } set { object.set("previous", newValue) } }
    public var percent: Int64? { get { object.value("percent") } set { object.set("percent", newValue) } }
    public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
    /// Whether there is a key that may sign updates
    public var enabled: Bool { get { object.value("enabled", or: nil) } set { object.set("enabled", newValue) } }
  }
}
