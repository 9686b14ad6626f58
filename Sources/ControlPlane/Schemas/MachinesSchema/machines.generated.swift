// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  /// The size that a machine booted with
  public struct MachineSize: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(at: Timestamp? = nil, memory: Int64, cpus: Int64, devices: String? = nil) {
      object = [:]
      object.add("at", at)
      object.add("memory", memory)
      object.add("cpus", cpus)
      object.add("devices", devices)
    }
    public enum Field: String, CaseIterable, Sendable { case at, memory, cpus, devices }
    public var at: Timestamp? { get { object.value("at") } set { object.set("at", newValue) } }
    /// Bytes
    public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
    public var cpus: Int64 { get { object.value("cpus", or: nil) } set { object.set("cpus", newValue) } }
    /// Identifies its disks and mounts
    public var devices: String? { get { object.value("devices") } set { object.set("devices", newValue) } }
  }
}
