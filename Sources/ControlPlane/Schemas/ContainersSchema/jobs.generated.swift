// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  /// One attempt of a job, which is one process
  public struct JobRun: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(number: Int64, process: String, trigger: V1.JobRun.Trigger, attempt: Int64, first: Int64, firstAt: Timestamp, dueAt: Timestamp, createdAt: Timestamp, phase: V1.JobRun.Phase, startedAt: Timestamp? = nil, finishedAt: Timestamp? = nil, exitCode: Int64? = nil, reason: String? = nil, message: String? = nil, retryAt: Timestamp? = nil) {
      object = [:]
      object.add("number", number)
      object.add("process", process)
      object.add("trigger", trigger)
      object.add("attempt", attempt)
      object.add("first", first)
      object.add("firstAt", firstAt)
      object.add("dueAt", dueAt)
      object.add("createdAt", createdAt)
      object.add("phase", phase)
      object.add("startedAt", startedAt)
      object.add("finishedAt", finishedAt)
      object.add("exitCode", exitCode)
      object.add("reason", reason)
      object.add("message", message)
      object.add("retryAt", retryAt)
    }
    public enum Field: String, CaseIterable, Sendable { case number, process, trigger, attempt, first, firstAt, dueAt, createdAt, phase, startedAt, finishedAt, exitCode, reason, message, retryAt }
    public var number: Int64 { get { object.value("number", or: nil) } set { object.set("number", newValue) } }
    public var process: String { get { object.value("process", or: nil) } set { object.set("process", newValue) } }
    public var trigger: V1.JobRun.Trigger { get { object.value("trigger", or: nil) } set { object.set("trigger", newValue) } }
    /// Attempt number, starting at 1
    public var attempt: Int64 { get { object.value("attempt", or: nil) } set { object.set("attempt", newValue) } }
    /// The number of the first attempt
    public var first: Int64 { get { object.value("first", or: nil) } set { object.set("first", newValue) } }
    public var firstAt: Timestamp { get { object.value("firstAt", or: nil) } set { object.set("firstAt", newValue) } }
    public var dueAt: Timestamp { get { object.value("dueAt", or: nil) } set { object.set("dueAt", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var phase: V1.JobRun.Phase { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
    public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
    public var finishedAt: Timestamp? { get { object.value("finishedAt") } set { object.set("finishedAt", newValue) } }
    public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
    /// While it runs: why it is being stopped
    public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    /// When the next attempt is due, until that starts
    public var retryAt: Timestamp? { get { object.value("retryAt") } set { object.set("retryAt", newValue) } }
    public enum Trigger: String, StringEnum {
      case apply = "apply"
      case schedule = "schedule"
      case manual = "manual"
    }
    public enum Phase: String, StringEnum {
      case running = "Running"
      case completed = "Completed"
      case failed = "Failed"
    }
  }
}
