// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Project: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Project","title":"Project","description":"A Compose project with the files that it was deployed from. The daemon writes it for aether compose and the console.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"The name in Compose, which its resources have as the label compose/project.","type":"string","minLength":1,"maxLength":253},"sources":{"description":"One entry for each set of Compose files that has been deployed under this name.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["id"],"properties":{"id":{"description":"Identifies the entry in requests.","type":"string"},"files":{"description":"The Compose files. Their paths are absolute if they came from a directory.","type":"array","items":{"type":"string"}},"services":{"description":"The services that the files declare.","type":"array","items":{"type":"string"}},"secrets":{"description":"The secrets that hold the contents of all files, and the variables. No workload can use them.","type":"array","items":{"type":"string"}},"digest":{"description":"The salted SHA-256 hash of what the secrets hold.","type":"string"}}}}}}"##)
    /// A Compose project with the files that it was deployed from. The daemon writes it for aether compose and the console.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, sources: [V1.Project.Spec.Source]? = nil) {
        object = [:]
        object.add("name", name)
        object.add("sources", sources)
      }
      public enum Field: String, CaseIterable, Sendable { case name, sources }
      /// The name in Compose, which its resources have as the label compose/project.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// One entry for each set of Compose files that has been deployed under this name.
      public var sources: [V1.Project.Spec.Source] { get { object.value("sources", or: nil) } set { object.set("sources", newValue) } }
      public struct Source: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(id: String, files: [String]? = nil, services: [String]? = nil, secrets: [String]? = nil, digest: String? = nil) {
          object = [:]
          object.add("id", id)
          object.add("files", files)
          object.add("services", services)
          object.add("secrets", secrets)
          object.add("digest", digest)
        }
        public enum Field: String, CaseIterable, Sendable { case id, files, services, secrets, digest }
        /// Identifies the entry in requests.
        public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
        /// The Compose files. Their paths are absolute if they came from a directory.
        public var files: [String] { get { object.value("files", or: nil) } set { object.set("files", newValue) } }
        /// The services that the files declare.
        public var services: [String] { get { object.value("services", or: nil) } set { object.set("services", newValue) } }
        /// The secrets that hold the contents of all files, and the variables. No workload can use them.
        public var secrets: [String] { get { object.value("secrets", or: nil) } set { object.set("secrets", newValue) } }
        /// The salted SHA-256 hash of what the secrets hold.
        public var digest: String? { get { object.value("digest") } set { object.set("digest", newValue) } }
      }
    }
    public static let kind = "Project"
    /// Phases: Deploying, Starting, Stopping, Restarting, Removing, Ready, Failed, Stopped
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Project.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, runs: [V1.ProjectRun]? = nil, history: [V1.ProjectRevision]? = nil, outdatedPods: Members<String>? = nil) {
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
        object.add("runs", runs)
        object.add("history", history)
        object.add("outdatedPods", outdatedPods)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, runs, history, outdatedPods }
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
      public var usage: V1.Project.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// The runs in progress and the latest others, oldest first
      public var runs: [V1.ProjectRun] { get { object.value("runs", or: nil) } set { object.set("runs", newValue) } }
      /// The latest revisions, oldest first
      public var history: [V1.ProjectRevision] { get { object.value("history", or: nil) } set { object.set("history", newValue) } }
      /// Pods that must be replaced while they are at this UID/REVISION
      public var outdatedPods: Members<String> { get { object.value("outdatedPods", or: nil) } set { object.set("outdatedPods", newValue) } }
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
    }
  }
}
