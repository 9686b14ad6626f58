// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum MachineSnapshot: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/MachineSnapshot","title":"MachineSnapshot","description":"A point-in-time copy of a machine's memory and disk, from which clones start.","type":"object","additionalProperties":false,"required":["machine"],"properties":{"machine":{"description":"The machine to snapshot. The snapshot is taken once.","type":"string","format":"resource-name"}}}"##)
    /// A point-in-time copy of a machine's memory and disk, from which clones start.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(machine: String) {
        object = [:]
        object.add("machine", machine)
      }
      public enum Field: String, CaseIterable, Sendable { case machine }
      /// The machine to snapshot. The snapshot is taken once.
      public var machine: String { get { object.value("machine", or: nil) } set { object.set("machine", newValue) } }
    }
    public static let kind = "MachineSnapshot"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.MachineSnapshot.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, spares: Int64? = nil, version: Int64? = nil, driver: String? = nil, bytes: Int64? = nil, memory: Int64? = nil, cpus: Int64? = nil, clones: V1.MachineSnapshot.Status.Clones? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("spares", spares)
        object.add("version", version)
        object.add("driver", driver)
        object.add("bytes", bytes)
        object.add("memory", memory)
        object.add("cpus", cpus)
        object.add("clones", clones)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, spares, version, driver, bytes, memory, cpus, clones }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.MachineSnapshot.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Clones that are kept ready
      public var spares: Int64? { get { object.value("spares") } set { object.set("spares", newValue) } }
      public var version: Int64? { get { object.value("version") } set { object.set("version", newValue) } }
      public var driver: String? { get { object.value("driver") } set { object.set("driver", newValue) } }
      public var bytes: Int64? { get { object.value("bytes") } set { object.set("bytes", newValue) } }
      /// Bytes
      public var memory: Int64? { get { object.value("memory") } set { object.set("memory", newValue) } }
      public var cpus: Int64? { get { object.value("cpus") } set { object.set("cpus", newValue) } }
      /// In a cluster: what its clones inherit
      public var clones: V1.MachineSnapshot.Status.Clones? { get { object.value("clones") } set { object.set("clones", newValue) } }
      public typealias Usage = V1.Machine.Status.Usage
      public struct Clones: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: String, cpus: Int64, booted: V1.MachineSize, process: JSON? = nil, mounts: [JSON]? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpus", cpus)
          object.add("booted", booted)
          object.add("process", process)
          object.add("mounts", mounts)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpus, booted, process, mounts }
        public var memory: String { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        public var cpus: Int64 { get { object.value("cpus", or: nil) } set { object.set("cpus", newValue) } }
        public var booted: V1.MachineSize { get { object.value("booted", or: nil) } set { object.set("booted", newValue) } }
        public var process: JSON? { get { object.value("process") } set { object.set("process", newValue) } }
        public var mounts: [JSON] { get { object.value("mounts", or: nil) } set { object.set("mounts", newValue) } }
      }
    }
  }
}
