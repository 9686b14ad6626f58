// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  /// The limit that caused a process to be killed
  public struct ReachedLimit: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String, field: String, bytes: Int64? = nil) {
      object = [:]
      object.add("kind", kind)
      object.add("field", field)
      object.add("bytes", bytes)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, field, bytes }
    /// Kind of the resource that sets the limit
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var field: String { get { object.value("field", or: nil) } set { object.set("field", newValue) } }
    public var bytes: Int64? { get { object.value("bytes") } set { object.set("bytes", newValue) } }
  }
  /// How a run of a process ended
  public struct ProcessExit: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(reason: V1.ProcessExit.Reason, summary: String, exitCode: Int64? = nil, signal: String? = nil, limit: V1.ReachedLimit? = nil, pid: Int64? = nil, startedAt: Timestamp? = nil, finishedAt: Timestamp, message: String) {
      object = [:]
      object.add("reason", reason)
      object.add("summary", summary)
      object.add("exitCode", exitCode)
      object.add("signal", signal)
      object.add("limit", limit)
      object.add("pid", pid)
      object.add("startedAt", startedAt)
      object.add("finishedAt", finishedAt)
      object.add("message", message)
    }
    public enum Field: String, CaseIterable, Sendable { case reason, summary, exitCode, signal, limit, pid, startedAt, finishedAt, message }
    public var reason: V1.ProcessExit.Reason { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    /// Short form for tables, such as 0 or SIGSEGV
    public var summary: String { get { object.value("summary", or: nil) } set { object.set("summary", newValue) } }
    public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
    public var signal: String? { get { object.value("signal") } set { object.set("signal", newValue) } }
    public var limit: V1.ReachedLimit? { get { object.value("limit") } set { object.set("limit", newValue) } }
    public var pid: Int64? { get { object.value("pid") } set { object.set("pid", newValue) } }
    /// Absent if it never ran
    public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
    public var finishedAt: Timestamp { get { object.value("finishedAt", or: nil) } set { object.set("finishedAt", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public enum Reason: String, StringEnum {
      case completed = "Completed"
      case error = "Error"
      case signaled = "Signaled"
      case oomKilled = "OOMKilled"
      case stopped = "Stopped"
      case unhealthy = "Unhealthy"
      case startFailed = "StartFailed"
      case lost = "Lost"
    }
  }
  public struct ReplicaCounts: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(wanted: Int64, ready: Int64, updated: Int64, summary: String, cells: [String]) {
      object = [:]
      object.add("wanted", wanted)
      object.add("ready", ready)
      object.add("updated", updated)
      object.add("summary", summary)
      object.add("cells", cells)
    }
    public enum Field: String, CaseIterable, Sendable { case wanted, ready, updated, summary, cells }
    public var wanted: Int64 { get { object.value("wanted", or: nil) } set { object.set("wanted", newValue) } }
    public var ready: Int64 { get { object.value("ready", or: nil) } set { object.set("ready", newValue) } }
    /// Replicas at the current revision
    public var updated: Int64 { get { object.value("updated", or: nil) } set { object.set("updated", newValue) } }
    /// Ready and desired replicas, such as 2/3
    public var summary: String { get { object.value("summary", or: nil) } set { object.set("summary", newValue) } }
    public var cells: [String] { get { object.value("cells", or: nil) } set { object.set("cells", newValue) } }
  }
  public struct Revision: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(revision: Int64, createdAt: Timestamp, cause: String, outcome: V1.Revision.Outcome, version: String, template: String, message: String? = nil, imagesResolvedAt: Timestamp? = nil, containers: Bool? = nil, images: Members<String>? = nil, preparation: V1.Revision.Preparation? = nil) {
      object = [:]
      object.add("revision", revision)
      object.add("createdAt", createdAt)
      object.add("cause", cause)
      object.add("outcome", outcome)
      object.add("version", version)
      object.add("template", template)
      object.add("message", message)
      object.add("imagesResolvedAt", imagesResolvedAt)
      object.add("containers", containers)
      object.add("images", images)
      object.add("preparation", preparation)
    }
    public enum Field: String, CaseIterable, Sendable { case revision, createdAt, cause, outcome, version, template, message, imagesResolvedAt, containers, images, preparation }
    public var revision: Int64 { get { object.value("revision", or: nil) } set { object.set("revision", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var cause: String { get { object.value("cause", or: nil) } set { object.set("cause", newValue) } }
    public var outcome: V1.Revision.Outcome { get { object.value("outcome", or: nil) } set { object.set("outcome", newValue) } }
    /// Identifies the full configuration of the revision's replicas
    public var version: String { get { object.value("version", or: nil) } set { object.set("version", newValue) } }
    /// Key in templates
    public var template: String { get { object.value("template", or: nil) } set { object.set("template", newValue) } }
    /// Why it was rolled back
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    /// createdAt of the earlier revision whose images it keeps
    public var imagesResolvedAt: Timestamp? { get { object.value("imagesResolvedAt") } set { object.set("imagesResolvedAt", newValue) } }
    /// Whether a pod's cells with images get spec.container. Absent for templates from versions without that field
    public var containers: Bool? { get { object.value("containers") } set { object.set("containers", newValue) } }
    /// The digests of its images, by the names in its template
    public var images: Members<String> { get { object.value("images", or: nil) } set { object.set("images", newValue) } }
    /// Set until its images are pulled, and its secrets, volumes and ports are checked
    public var preparation: V1.Revision.Preparation? { get { object.value("preparation") } set { object.set("preparation", newValue) } }
    public enum Outcome: String, StringEnum {
      case rollingOut = "RollingOut"
      case complete = "Complete"
      case rolledBack = "RolledBack"
      case superseded = "Superseded"
    }
    public enum Preparation: String, StringEnum {
      case pending = "Pending"
      case abandoned = "Abandoned"
    }
  }
  /// The writable layer of a container, which a restored pod or deployment takes from the trash
  public struct RestoredFiles: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, replica: Int64, container: String, image: String, node: String? = nil) {
      object = [:]
      object.add("id", id)
      object.add("replica", replica)
      object.add("container", container)
      object.add("image", image)
      object.add("node", node)
    }
    public enum Field: String, CaseIterable, Sendable { case id, replica, container, image, node }
    /// The item in the trash
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    /// The number of the replica
    public var replica: Int64 { get { object.value("replica", or: nil) } set { object.set("replica", newValue) } }
    /// Empty for a deployment
    public var container: String { get { object.value("container", or: nil) } set { object.set("container", newValue) } }
    public var image: String { get { object.value("image", or: nil) } set { object.set("image", newValue) } }
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
  }
  /// A line of GET /v1/events
  public struct ProcessEvent: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(time: Timestamp, type: String, cell: String? = nil, process: String? = nil, message: String? = nil, program: String? = nil, pid: Int64? = nil, cellPid: Int64? = nil, parent: Int64? = nil, exitCode: Int64? = nil, signal: String? = nil, sender: Int64? = nil) {
      object = [:]
      object.add("time", time)
      object.add("type", type)
      object.add("cell", cell)
      object.add("process", process)
      object.add("message", message)
      object.add("program", program)
      object.add("pid", pid)
      object.add("cellPid", cellPid)
      object.add("parent", parent)
      object.add("exitCode", exitCode)
      object.add("signal", signal)
      object.add("sender", sender)
    }
    public enum Field: String, CaseIterable, Sendable { case time, type, cell, process, message, program, pid, cellPid, parent, exitCode, signal, sender }
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    /// fork, start, exit, signal, oom or phase; others are notices about the stream
    public var type: String { get { object.value("type", or: nil) } set { object.set("type", newValue) } }
    public var cell: String? { get { object.value("cell") } set { object.set("cell", newValue) } }
    public var process: String? { get { object.value("process") } set { object.set("process", newValue) } }
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    public var program: String? { get { object.value("program") } set { object.set("program", newValue) } }
    public var pid: Int64? { get { object.value("pid") } set { object.set("pid", newValue) } }
    public var cellPid: Int64? { get { object.value("cellPid") } set { object.set("cellPid", newValue) } }
    public var parent: Int64? { get { object.value("parent") } set { object.set("parent", newValue) } }
    public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
    public var signal: String? { get { object.value("signal") } set { object.set("signal", newValue) } }
    public var sender: Int64? { get { object.value("sender") } set { object.set("sender", newValue) } }
  }
}
