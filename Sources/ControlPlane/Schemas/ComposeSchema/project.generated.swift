// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Project: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Project","title":"Project","description":"A Compose project with the files that it was deployed from. The daemon writes it for aether compose and the console.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"The name in Compose, which its resources have as the label compose/project.","type":"string","minLength":1,"maxLength":253},"imageUpdates":{"description":"Deploys newer images on a schedule. Set it with aether compose auto-update.","type":"object","additionalProperties":false,"required":["schedule"],"properties":{"schedule":{"description":"When to check, in the format of a job's schedule.","type":"string","minLength":1,"maxLength":1024},"timeZone":{"description":"Time zone of the schedule, such as Europe/Berlin.","type":"string","minLength":1,"maxLength":128,"default":"UTC"},"author":{"description":"The user with whose permissions the updates run.","type":"object","additionalProperties":false,"required":["name","since"],"properties":{"name":{"description":"The name of the user.","type":"string"},"since":{"description":"When the user set the updates up.","type":"string"},"roles":{"description":"The user's roles at that time.","type":"array","items":{"type":"string"}},"spiffeID":{"description":"The identity in the user's certificate.","type":"string"},"tenure":{"description":"Identifies the period in which the user has these permissions.","type":"string"}}}}},"git":{"description":"Deploys the project from a Git repository. Set it with aether compose follow.","type":"object","additionalProperties":false,"required":["url"],"properties":{"url":{"description":"The HTTPS or HTTP URL of the repository.","type":"string","minLength":1,"maxLength":2048},"branch":{"description":"The branch. Without it, the repository's default branch is used.","type":"string","minLength":1,"maxLength":255},"files":{"description":"The Compose files, relative to the top of the repository. Without them, compose.yaml is used.","type":"array","maxItems":16,"items":{"type":"string","minLength":1,"maxLength":1024}},"profiles":{"description":"The active profiles.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":253}},"interval":{"description":"Time between fetches. With 0, only the webhook starts one.","type":["string","number"],"format":"duration","default":"5m"},"secret":{"description":"A secret with the login for the repository: token, or username and password.","type":"string","minLength":1,"maxLength":253},"variablesSecret":{"description":"A secret whose values are variables for the Compose files.","type":"string","minLength":1,"maxLength":253},"webhookSecret":{"description":"A secret whose token authenticates the webhook. Without it, there is no webhook.","type":"string","minLength":1,"maxLength":253},"author":{"description":"The user with whose permissions the updates run.","type":"object","additionalProperties":false,"required":["name","since"],"properties":{"name":{"description":"The name of the user.","type":"string"},"since":{"description":"When the user set the updates up.","type":"string"},"roles":{"description":"The user's roles at that time.","type":"array","items":{"type":"string"}},"spiffeID":{"description":"The identity in the user's certificate.","type":"string"},"tenure":{"description":"Identifies the period in which the user has these permissions.","type":"string"}}}}},"suspend":{"description":"Pauses imageUpdates and git. It is the only field that you can edit.","type":"boolean","default":false},"sources":{"description":"One entry for each set of Compose files that has been deployed under this name.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["id"],"properties":{"id":{"description":"Identifies the entry in requests.","type":"string"},"files":{"description":"The Compose files. Their paths are absolute if they came from a directory.","type":"array","items":{"type":"string"}},"services":{"description":"The services that the files declare.","type":"array","items":{"type":"string"}},"secrets":{"description":"The secrets that hold the contents of all files, and the variables. No workload can use them.","type":"array","items":{"type":"string"}},"digest":{"description":"The salted SHA-256 hash of what the secrets hold.","type":"string"}}}}}}"##)
    /// A Compose project with the files that it was deployed from. The daemon writes it for aether compose and the console.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, imageUpdates: V1.Project.Spec.ImageUpdates? = nil, git: V1.Project.Spec.Git? = nil, suspend: Bool? = nil, sources: [V1.Project.Spec.Source]? = nil) {
        object = [:]
        object.add("name", name)
        object.add("imageUpdates", imageUpdates)
        object.add("git", git)
        object.add("suspend", suspend)
        object.add("sources", sources)
      }
      public enum Field: String, CaseIterable, Sendable { case name, imageUpdates, git, suspend, sources }
      /// The name in Compose, which its resources have as the label compose/project.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// Deploys newer images on a schedule. Set it with aether compose auto-update.
      public var imageUpdates: V1.Project.Spec.ImageUpdates? { get { object.value("imageUpdates") } set { object.set("imageUpdates", newValue) } }
      /// Deploys the project from a Git repository. Set it with aether compose follow.
      public var git: V1.Project.Spec.Git? { get { object.value("git") } set { object.set("git", newValue) } }
      /// Pauses imageUpdates and git. It is the only field that you can edit.
      public var suspend: Bool { get { object.value("suspend", or: false) } set { object.set("suspend", newValue) } }
      /// One entry for each set of Compose files that has been deployed under this name.
      public var sources: [V1.Project.Spec.Source] { get { object.value("sources", or: nil) } set { object.set("sources", newValue) } }
      public struct ImageUpdates: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(schedule: String, timeZone: String? = nil, author: V1.Project.Spec.ImageUpdates.Author? = nil) {
          object = [:]
          object.add("schedule", schedule)
          object.add("timeZone", timeZone)
          object.add("author", author)
        }
        public enum Field: String, CaseIterable, Sendable { case schedule, timeZone, author }
        /// When to check, in the format of a job's schedule.
        public var schedule: String { get { object.value("schedule", or: nil) } set { object.set("schedule", newValue) } }
        /// Time zone of the schedule, such as Europe/Berlin.
        public var timeZone: String { get { object.value("timeZone", or: "UTC") } set { object.set("timeZone", newValue) } }
        /// The user with whose permissions the updates run.
        public var author: V1.Project.Spec.ImageUpdates.Author? { get { object.value("author") } set { object.set("author", newValue) } }
        public struct Author: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, since: String, roles: [String]? = nil, spiffeID: String? = nil, tenure: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("since", since)
            object.add("roles", roles)
            object.add("spiffeID", spiffeID)
            object.add("tenure", tenure)
          }
          public enum Field: String, CaseIterable, Sendable { case name, since, roles, spiffeID, tenure }
          /// The name of the user.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// When the user set the updates up.
          public var since: String { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
          /// The user's roles at that time.
          public var roles: [String] { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
          /// The identity in the user's certificate.
          public var spiffeID: String? { get { object.value("spiffeID") } set { object.set("spiffeID", newValue) } }
          /// Identifies the period in which the user has these permissions.
          public var tenure: String? { get { object.value("tenure") } set { object.set("tenure", newValue) } }
        }
      }
      public struct Git: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(url: String, branch: String? = nil, files: [String]? = nil, profiles: [String]? = nil, interval: JSON? = nil, secret: String? = nil, variablesSecret: String? = nil, webhookSecret: String? = nil, author: V1.Project.Spec.Git.Author? = nil) {
          object = [:]
          object.add("url", url)
          object.add("branch", branch)
          object.add("files", files)
          object.add("profiles", profiles)
          object.add("interval", interval)
          object.add("secret", secret)
          object.add("variablesSecret", variablesSecret)
          object.add("webhookSecret", webhookSecret)
          object.add("author", author)
        }
        public enum Field: String, CaseIterable, Sendable { case url, branch, files, profiles, interval, secret, variablesSecret, webhookSecret, author }
        /// The HTTPS or HTTP URL of the repository.
        public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
        /// The branch. Without it, the repository's default branch is used.
        public var branch: String? { get { object.value("branch") } set { object.set("branch", newValue) } }
        /// The Compose files, relative to the top of the repository. Without them, compose.yaml is used.
        public var files: [String] { get { object.value("files", or: nil) } set { object.set("files", newValue) } }
        /// The active profiles.
        public var profiles: [String] { get { object.value("profiles", or: nil) } set { object.set("profiles", newValue) } }
        /// Time between fetches. With 0, only the webhook starts one.
        public var interval: Duration { object.value("interval", or: "5m") }
        /// A secret with the login for the repository: token, or username and password.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// A secret whose values are variables for the Compose files.
        public var variablesSecret: String? { get { object.value("variablesSecret") } set { object.set("variablesSecret", newValue) } }
        /// A secret whose token authenticates the webhook. Without it, there is no webhook.
        public var webhookSecret: String? { get { object.value("webhookSecret") } set { object.set("webhookSecret", newValue) } }
        /// The user with whose permissions the updates run.
        public var author: V1.Project.Spec.Git.Author? { get { object.value("author") } set { object.set("author", newValue) } }
        public typealias Author = V1.Project.Spec.ImageUpdates.Author
      }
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
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Project.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, runs: [V1.ProjectRun]? = nil, history: [V1.ProjectRevision]? = nil, imageUpdates: V1.ProjectImageStatus? = nil, git: V1.ProjectGitStatus? = nil, update: V1.ProjectUpdate? = nil, outdatedPods: Members<String>? = nil) {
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
        object.add("imageUpdates", imageUpdates)
        object.add("git", git)
        object.add("update", update)
        object.add("outdatedPods", outdatedPods)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, runs, history, imageUpdates, git, update, outdatedPods }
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
      public var imageUpdates: V1.ProjectImageStatus? { get { object.value("imageUpdates") } set { object.set("imageUpdates", newValue) } }
      public var git: V1.ProjectGitStatus? { get { object.value("git") } set { object.set("git", newValue) } }
      public var update: V1.ProjectUpdate? { get { object.value("update") } set { object.set("update", newValue) } }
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
