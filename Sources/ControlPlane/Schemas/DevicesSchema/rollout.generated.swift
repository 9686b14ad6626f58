// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Rollout: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Rollout","title":"Rollout","description":"Rolls out firmware to devices in stages. If too many fail, it stops and rolls back the updated devices. Its status has phase (Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed), reason, message, version, stage (from 1), progress, startedAt, finishedAt, devices (counts by state, total and failed) and stages (size, updating, updated, failed and reverted of each).","type":"object","additionalProperties":false,"required":["firmware"],"properties":{"firmware":{"description":"The name of a Firmware. Immutable.","type":"string","minLength":1,"maxLength":512,"x-refers-to":"Firmware"},"artifact":{"description":"The source.artifact that the firmware must have, so that an approval covers its bytes. Filled in if the firmware exists. Immutable.","type":"string","maxLength":80},"device":{"description":"Devices to update. Default: all of the owner's devices. Immutable.","type":"object","additionalProperties":false,"minProperties":1,"maxProperties":1,"properties":{"name":{"description":"Name of a single device.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Device"},"label":{"description":"Label selector, such as site=a,!canary.","type":"string","minLength":1,"maxLength":4096}}},"stages":{"description":"Cumulative number of devices updated by the end of each stage, as increasing percentages or counts. Immutable.","type":"array","minItems":1,"maxItems":16,"default":["100%"],"items":{"oneOf":[{"type":"string","maxLength":16},{"type":"integer","minimum":1,"maximum":1000000}]}},"maxFailures":{"description":"Number of failures to tolerate: a count, or a percentage of the devices up to the current stage, rounded down.","default":"5%","oneOf":[{"type":"string","maxLength":16},{"type":"integer","minimum":0,"maximum":1000000}]},"deadline":{"description":"Time for a device to receive, start and confirm the firmware. A device that has not responded by then counts as failed.","type":["string","number"],"format":"duration","default":"15m"},"soak":{"description":"How long a device must stay online and healthy after the update, without a reset.","type":["string","number"],"format":"duration","default":"1m"},"concurrency":{"description":"Maximum number of devices that download or install at a time.","type":"integer","minimum":1,"maximum":1000,"default":100},"laterDevices":{"description":"Also updates devices that are enrolled or labeled after the start, unless they have a newer version. It applies if the last stage is 100%. Default: true.","type":"boolean"},"paused":{"description":"Pauses the rollout, so that no more devices start updating.","type":"boolean","default":false},"aborted":{"description":"Withdraws the rollout. Cannot be undone.","type":"boolean","default":false}}}"##)
    /// Rolls out firmware to devices in stages. If too many fail, it stops and rolls back the updated devices. Its status has phase (Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed), reason, message, version, stage (from 1), progress, startedAt, finishedAt, devices (counts by state, total and failed) and stages (size, updating, updated, failed and reverted of each).
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(firmware: String, artifact: String? = nil, device: V1.Rollout.Spec.Device? = nil, stages: [TextOr<Int64>]? = nil, maxFailures: TextOr<Int64>? = nil, deadline: JSON? = nil, soak: JSON? = nil, concurrency: Int64? = nil, laterDevices: Bool? = nil, paused: Bool? = nil, aborted: Bool? = nil) {
        object = [:]
        object.add("firmware", firmware)
        object.add("artifact", artifact)
        object.add("device", device)
        object.add("stages", stages)
        object.add("maxFailures", maxFailures)
        object.add("deadline", deadline)
        object.add("soak", soak)
        object.add("concurrency", concurrency)
        object.add("laterDevices", laterDevices)
        object.add("paused", paused)
        object.add("aborted", aborted)
      }
      public enum Field: String, CaseIterable, Sendable { case firmware, artifact, device, stages, maxFailures, deadline, soak, concurrency, laterDevices, paused, aborted }
      /// The name of a Firmware. Immutable.
      public var firmware: String { get { object.value("firmware", or: nil) } set { object.set("firmware", newValue) } }
      /// The source.artifact that the firmware must have, so that an approval covers its bytes. Filled in if the firmware exists. Immutable.
      public var artifact: String? { get { object.value("artifact") } set { object.set("artifact", newValue) } }
      /// Devices to update. Default: all of the owner's devices. Immutable.
      public var device: V1.Rollout.Spec.Device? { get { object.value("device") } set { object.set("device", newValue) } }
      /// Cumulative number of devices updated by the end of each stage, as increasing percentages or counts. Immutable.
      public var stages: [TextOr<Int64>] { get { object.value("stages", or: ["100%"]) } set { object.set("stages", newValue) } }
      /// Number of failures to tolerate: a count, or a percentage of the devices up to the current stage, rounded down.
      public var maxFailures: TextOr<Int64> { get { object.value("maxFailures", or: "5%") } set { object.set("maxFailures", newValue) } }
      /// Time for a device to receive, start and confirm the firmware. A device that has not responded by then counts as failed.
      public var deadline: Duration { object.value("deadline", or: "15m") }
      /// How long a device must stay online and healthy after the update, without a reset.
      public var soak: Duration { object.value("soak", or: "1m") }
      /// Maximum number of devices that download or install at a time.
      public var concurrency: Int64 { get { object.value("concurrency", or: 100) } set { object.set("concurrency", newValue) } }
      /// Also updates devices that are enrolled or labeled after the start, unless they have a newer version. It applies if the last stage is 100%. Default: true.
      public var laterDevices: Bool? { get { object.value("laterDevices") } set { object.set("laterDevices", newValue) } }
      /// Pauses the rollout, so that no more devices start updating.
      public var paused: Bool { get { object.value("paused", or: false) } set { object.set("paused", newValue) } }
      /// Withdraws the rollout. Cannot be undone.
      public var aborted: Bool { get { object.value("aborted", or: false) } set { object.set("aborted", newValue) } }
      public struct Device: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String? = nil, label: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("label", label)
        }
        public enum Field: String, CaseIterable, Sendable { case name, label }
        /// Name of a single device.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// Label selector, such as site=a,!canary.
        public var label: String? { get { object.value("label") } set { object.set("label", newValue) } }
      }
    }
    public static let kind = "Rollout"
    /// Phases: Pending, Running, Paused, Completed, Withdrawing, Withdrawn, Failed
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Rollout.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, version: String? = nil, stage: Int64? = nil, progress: String? = nil, devices: Members<Int64>? = nil, stages: [V1.Rollout.Status.Stage]? = nil, startedAt: Timestamp? = nil, finishedAt: Timestamp? = nil) {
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
        object.add("version", version)
        object.add("stage", stage)
        object.add("progress", progress)
        object.add("devices", devices)
        object.add("stages", stages)
        object.add("startedAt", startedAt)
        object.add("finishedAt", finishedAt)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, version, stage, progress, devices, stages, startedAt, finishedAt }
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
      public var usage: V1.Rollout.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
      /// Current stage, starting at 1
      public var stage: Int64? { get { object.value("stage") } set { object.set("stage", newValue) } }
      /// Updated devices, such as 3/10
      public var progress: String? { get { object.value("progress") } set { object.set("progress", newValue) } }
      /// Device counts: total, failed, and by state
      public var devices: Members<Int64> { get { object.value("devices", or: nil) } set { object.set("devices", newValue) } }
      public var stages: [V1.Rollout.Status.Stage] { get { object.value("stages", or: nil) } set { object.set("stages", newValue) } }
      public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
      public var finishedAt: Timestamp? { get { object.value("finishedAt") } set { object.set("finishedAt", newValue) } }
      public typealias Usage = V1.Device.Status.Usage
      public struct Stage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(size: Int64, updating: Int64, updated: Int64, failed: Int64, reverted: Int64) {
          object = [:]
          object.add("size", size)
          object.add("updating", updating)
          object.add("updated", updated)
          object.add("failed", failed)
          object.add("reverted", reverted)
        }
        public enum Field: String, CaseIterable, Sendable { case size, updating, updated, failed, reverted }
        public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
        public var updating: Int64 { get { object.value("updating", or: nil) } set { object.set("updating", newValue) } }
        public var updated: Int64 { get { object.value("updated", or: nil) } set { object.set("updated", newValue) } }
        public var failed: Int64 { get { object.value("failed", or: nil) } set { object.set("failed", newValue) } }
        public var reverted: Int64 { get { object.value("reverted", or: nil) } set { object.set("reverted", newValue) } }
      }
    }
  }
}
