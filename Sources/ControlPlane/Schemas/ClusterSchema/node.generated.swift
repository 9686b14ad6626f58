// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Node: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Node","title":"Node","description":"A host in the cluster, or a Kubernetes cluster, that runs workloads.","type":"object","additionalProperties":false,"properties":{"cordoned":{"description":"No new workloads are placed on the node.","type":"boolean","default":false},"drain":{"description":"Moves the node's workloads to other nodes, and places no new ones on it.","type":"boolean","default":false},"taints":{"description":"Taints repel workloads that do not tolerate them.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["key"],"properties":{"key":{"description":"Key of the taint, such as gpu.","type":"string","minLength":1,"maxLength":253},"value":{"description":"Value of the taint. A toleration without a value matches any value.","type":"string","minLength":1,"maxLength":253},"effect":{"description":"preferNoSchedule: use the node only if no other fits. noSchedule: place no new workloads. noExecute: also evict running workloads.","type":"string","enum":["preferNoSchedule","noSchedule","noExecute"],"default":"noSchedule"}}}},"capacity":{"description":"Total resources that the node's workloads may declare. Default: what the node reports.","type":"object","additionalProperties":false,"properties":{"cpu":{"description":"CPU cores.","type":["string","number"],"format":"cpu"},"memory":{"description":"Memory in bytes.","type":["string","integer"],"format":"bytes"},"workloads":{"description":"Number of workloads of all kinds.","type":"integer","minimum":0,"maximum":10000000}}}}}"##)
    /// A host in the cluster, or a Kubernetes cluster, that runs workloads.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(cordoned: Bool? = nil, drain: Bool? = nil, taints: [V1.Node.Spec.Taint]? = nil, capacity: V1.Node.Spec.Capacity? = nil) {
        object = [:]
        object.add("cordoned", cordoned)
        object.add("drain", drain)
        object.add("taints", taints)
        object.add("capacity", capacity)
      }
      public enum Field: String, CaseIterable, Sendable { case cordoned, drain, taints, capacity }
      /// No new workloads are placed on the node.
      public var cordoned: Bool { get { object.value("cordoned", or: false) } set { object.set("cordoned", newValue) } }
      /// Moves the node's workloads to other nodes, and places no new ones on it.
      public var drain: Bool { get { object.value("drain", or: false) } set { object.set("drain", newValue) } }
      /// Taints repel workloads that do not tolerate them.
      public var taints: [V1.Node.Spec.Taint] { get { object.value("taints", or: nil) } set { object.set("taints", newValue) } }
      /// Total resources that the node's workloads may declare. Default: what the node reports.
      public var capacity: V1.Node.Spec.Capacity? { get { object.value("capacity") } set { object.set("capacity", newValue) } }
      public struct Taint: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(key: String, value: String? = nil, effect: V1.Node.Spec.Taint.Effect? = nil) {
          object = [:]
          object.add("key", key)
          object.add("value", value)
          object.add("effect", effect)
        }
        public enum Field: String, CaseIterable, Sendable { case key, value, effect }
        /// Key of the taint, such as gpu.
        public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
        /// Value of the taint. A toleration without a value matches any value.
        public var value: String? { get { object.value("value") } set { object.set("value", newValue) } }
        /// preferNoSchedule: use the node only if no other fits. noSchedule: place no new workloads. noExecute: also evict running workloads.
        public var effect: V1.Node.Spec.Taint.Effect { get { object.value("effect", or: "noSchedule") } set { object.set("effect", newValue) } }
        public enum Effect: String, StringEnum {
          case preferNoSchedule = "preferNoSchedule"
          case noSchedule = "noSchedule"
          case noExecute = "noExecute"
        }
      }
      public struct Capacity: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(cpu: JSON? = nil, memory: JSON? = nil, workloads: Int64? = nil) {
          object = [:]
          object.add("cpu", cpu)
          object.add("memory", memory)
          object.add("workloads", workloads)
        }
        public enum Field: String, CaseIterable, Sendable { case cpu, memory, workloads }
        /// CPU cores. In thousandths of a core.
        public var cpu: Int64? { object.quantity("cpu", .cpu) }
        /// Memory in bytes. In bytes.
        public var memory: Int64? { object.quantity("memory", .bytes) }
        /// Number of workloads of all kinds.
        public var workloads: Int64? { get { object.value("workloads") } set { object.set("workloads", newValue) } }
      }
    }
    public static let kind = "Node"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Node.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, role: V1.Node.Status.Role? = nil, connected: Bool? = nil, since: Timestamp? = nil, version: String? = nil, protocol: Int64? = nil, address: String? = nil, addresses: [String]? = nil, key: String? = nil, epoch: Int64? = nil, arrivalRevision: Int64? = nil, awaitsRecovery: Bool? = nil, refusal: String? = nil, pendingDeletions: [V1.Node.Status.PendingDeletion]? = nil, diskPressure: String? = nil, memoryPressure: String? = nil, overlay: V1.Node.Status.Overlay? = nil, capacity: V1.NodeAmounts? = nil, allocated: V1.NodeAmounts? = nil, kinds: [String]? = nil, onlyReplicas: Bool? = nil, labels: V1.Labels? = nil, taints: [V1.Node.Status.Taint]? = nil) {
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
        object.add("role", role)
        object.add("connected", connected)
        object.add("since", since)
        object.add("version", version)
        object.add("protocol", `protocol`)
        object.add("address", address)
        object.add("addresses", addresses)
        object.add("key", key)
        object.add("epoch", epoch)
        object.add("arrivalRevision", arrivalRevision)
        object.add("awaitsRecovery", awaitsRecovery)
        object.add("refusal", refusal)
        object.add("pendingDeletions", pendingDeletions)
        object.add("diskPressure", diskPressure)
        object.add("memoryPressure", memoryPressure)
        object.add("overlay", overlay)
        object.add("capacity", capacity)
        object.add("allocated", allocated)
        object.add("kinds", kinds)
        object.add("onlyReplicas", onlyReplicas)
        object.add("labels", labels)
        object.add("taints", taints)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, role, connected, since, version, `protocol`, address, addresses, key, epoch, arrivalRevision, awaitsRecovery, refusal, pendingDeletions, diskPressure, memoryPressure, overlay, capacity, allocated, kinds, onlyReplicas, labels, taints }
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
      public var usage: V1.Node.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Absent until the host has joined
      public var role: V1.Node.Status.Role? { get { object.value("role") } set { object.set("role", newValue) } }
      public var connected: Bool { get { object.value("connected", or: false) } set { object.set("connected", newValue) } }
      /// When connected last changed
      public var since: Timestamp? { get { object.value("since") } set { object.set("since", newValue) } }
      public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
      public var `protocol`: Int64? { get { object.value("protocol") } set { object.set("protocol", newValue) } }
      public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
      /// Addresses at which other nodes reach a control plane
      public var addresses: [String] { get { object.value("addresses", or: nil) } set { object.set("addresses", newValue) } }
      /// Fingerprint of the node's key
      public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
      public var epoch: Int64 { get { object.value("epoch", or: 0) } set { object.set("epoch", newValue) } }
      /// The latest revision at which a resource arrived on the node
      public var arrivalRevision: Int64? { get { object.value("arrivalRevision") } set { object.set("arrivalRevision", newValue) } }
      /// The node has seen later changes than the restored store
      public var awaitsRecovery: Bool { get { object.value("awaitsRecovery", or: false) } set { object.set("awaitsRecovery", newValue) } }
      /// Why the node is not connected
      public var refusal: String? { get { object.value("refusal") } set { object.set("refusal", newValue) } }
      /// The latest resources that were deleted while the node was unreachable, and that it still has
      public var pendingDeletions: [V1.Node.Status.PendingDeletion] { get { object.value("pendingDeletions", or: nil) } set { object.set("pendingDeletions", newValue) } }
      public var diskPressure: String? { get { object.value("diskPressure") } set { object.set("diskPressure", newValue) } }
      public var memoryPressure: String? { get { object.value("memoryPressure") } set { object.set("memoryPressure", newValue) } }
      /// The node's part in networks that span nodes
      public var overlay: V1.Node.Status.Overlay? { get { object.value("overlay") } set { object.set("overlay", newValue) } }
      public var capacity: V1.NodeAmounts? { get { object.value("capacity") } set { object.set("capacity", newValue) } }
      public var allocated: V1.NodeAmounts? { get { object.value("allocated") } set { object.set("allocated", newValue) } }
      /// Kinds that the node can run
      public var kinds: [String] { get { object.value("kinds", or: nil) } set { object.set("kinds", newValue) } }
      public var onlyReplicas: Bool { get { object.value("onlyReplicas", or: false) } set { object.set("onlyReplicas", newValue) } }
      public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
      public var taints: [V1.Node.Status.Taint] { get { object.value("taints", or: nil) } set { object.set("taints", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
      public enum Role: String, StringEnum {
        case leader = "leader"
        case follower = "follower"
        case worker = "worker"
        case kubernetes = "kubernetes"
      }
      public struct PendingDeletion: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(id: String, kind: String, name: String, owner: String, since: Timestamp) {
          object = [:]
          object.add("id", id)
          object.add("kind", kind)
          object.add("name", name)
          object.add("owner", owner)
          object.add("since", since)
        }
        public enum Field: String, CaseIterable, Sendable { case id, kind, name, owner, since }
        /// The uid of the resource
        public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
        public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
        /// When the resource left the store
        public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
      }
      public struct Overlay: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(range: String? = nil, publicKey: String? = nil, port: Int64? = nil, peers: [String]? = nil, message: String? = nil) {
          object = [:]
          object.add("range", range)
          object.add("publicKey", publicKey)
          object.add("port", port)
          object.add("peers", peers)
          object.add("message", message)
        }
        public enum Field: String, CaseIterable, Sendable { case range, publicKey, port, peers, message }
        /// Where the members of networks on this node have their addresses
        public var range: String? { get { object.value("range") } set { object.set("range", newValue) } }
        /// Of WireGuard
        public var publicKey: String? { get { object.value("publicKey") } set { object.set("publicKey", newValue) } }
        /// UDP port of WireGuard
        public var port: Int64 { get { object.value("port", or: 0) } set { object.set("port", newValue) } }
        /// Nodes to which its tunnel works
        public var peers: [String] { get { object.value("peers", or: nil) } set { object.set("peers", newValue) } }
        /// Why it has no tunnel
        public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      }
      public struct Taint: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(key: String, value: String? = nil, effect: String? = nil) {
          object = [:]
          object.add("key", key)
          object.add("value", value)
          object.add("effect", effect)
        }
        public enum Field: String, CaseIterable, Sendable { case key, value, effect }
        public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
        public var value: String? { get { object.value("value") } set { object.set("value", newValue) } }
        public var effect: String? { get { object.value("effect") } set { object.set("effect", newValue) } }
      }
    }
  }
}
