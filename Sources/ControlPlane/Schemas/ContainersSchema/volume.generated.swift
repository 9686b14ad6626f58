// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Volume: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Volume","title":"Volume","description":"A directory that outlives the cells that mount it.","type":"object","additionalProperties":false,"properties":{"size":{"description":"Size of a dedicated file system, at least 16Mi; it can be increased later. Needs a daemon that runs as root. Without it, the volume shares the disk of the daemon's state directory.","type":["string","integer"],"format":"bytes"},"shared":{"description":"Whether several workloads, or several replicas of one, may mount it for writing at once. Otherwise a second workload waits. On a volume of a Compose project, it does not cover replicas. Volumes that were created before this field existed are shared unless it is false.","type":"boolean"}}}"##)
    /// A directory that outlives the cells that mount it.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(size: JSON? = nil, shared: Bool? = nil) {
        object = [:]
        object.add("size", size)
        object.add("shared", shared)
      }
      public enum Field: String, CaseIterable, Sendable { case size, shared }
      /// Size of a dedicated file system, at least 16Mi; it can be increased later. Needs a daemon that runs as root. Without it, the volume shares the disk of the daemon's state directory. In bytes.
      public var size: Int64? { object.quantity("size", .bytes) }
      /// Whether several workloads, or several replicas of one, may mount it for writing at once. Otherwise a second workload waits. On a volume of a Compose project, it does not cover replicas. Volumes that were created before this field existed are shared unless it is false.
      public var shared: Bool? { get { object.value("shared") } set { object.set("shared", newValue) } }
    }
    public static let kind = "Volume"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Volume.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, size: Int64? = nil, sharedByDefault: Bool? = nil, used: Int64? = nil, free: Int64? = nil, diskPressure: String? = nil, users: [String]? = nil) {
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
        object.add("size", size)
        object.add("sharedByDefault", sharedByDefault)
        object.add("used", used)
        object.add("free", free)
        object.add("diskPressure", diskPressure)
        object.add("users", users)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, size, sharedByDefault, used, free, diskPressure, users }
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
      public var usage: V1.Volume.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Bytes; absent without a limit
      public var size: Int64? { get { object.value("size") } set { object.set("size", newValue) } }
      /// Whether the volume was created before spec.shared existed
      public var sharedByDefault: Bool { get { object.value("sharedByDefault", or: false) } set { object.set("sharedByDefault", newValue) } }
      /// Bytes
      public var used: Int64? { get { object.value("used") } set { object.set("used", newValue) } }
      /// Bytes
      public var free: Int64? { get { object.value("free") } set { object.set("free", newValue) } }
      public var diskPressure: String? { get { object.value("diskPressure") } set { object.set("diskPressure", newValue) } }
      /// What mounts it: the name of a cell, `machine NAME` or `agent NAME`
      public var users: [String] { get { object.value("users", or: nil) } set { object.set("users", newValue) } }
      public typealias Usage = V1.Cell.Status.Usage
    }
  }
}
