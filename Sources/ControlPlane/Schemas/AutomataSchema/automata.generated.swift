// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct AutomatonState: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, device: String? = nil, execution: String, state: String, states: [String], inputs: JSON, outputs: JSON, variables: JSON, ticks: Int64, transitions: Int64, errors: Int64, skippedTicks: Int64? = nil, latenessMaxMilliseconds: Int64? = nil, startedAt: Timestamp? = nil, clockMilliseconds: Int64? = nil, resting: Bool? = nil, lastError: String? = nil, safe: String? = nil, silent: [String]? = nil, connectionProblems: [String]? = nil) {
      object = [:]
      object.add("name", name)
      object.add("device", device)
      object.add("execution", execution)
      object.add("state", state)
      object.add("states", states)
      object.add("inputs", inputs)
      object.add("outputs", outputs)
      object.add("variables", variables)
      object.add("ticks", ticks)
      object.add("transitions", transitions)
      object.add("errors", errors)
      object.add("skippedTicks", skippedTicks)
      object.add("latenessMaxMilliseconds", latenessMaxMilliseconds)
      object.add("startedAt", startedAt)
      object.add("clockMilliseconds", clockMilliseconds)
      object.add("resting", resting)
      object.add("lastError", lastError)
      object.add("safe", safe)
      object.add("silent", silent)
      object.add("connectionProblems", connectionProblems)
    }
    public enum Field: String, CaseIterable, Sendable { case name, device, execution, state, states, inputs, outputs, variables, ticks, transitions, errors, skippedTicks, latenessMaxMilliseconds, startedAt, clockMilliseconds, resting, lastError, safe, silent, connectionProblems }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var device: String? { get { object.value("device") } set { object.set("device", newValue) } }
    public var execution: String { get { object.value("execution", or: nil) } set { object.set("execution", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    public var states: [String] { get { object.value("states", or: nil) } set { object.set("states", newValue) } }
    public var inputs: JSON { get { object.value("inputs", or: nil) } set { object.set("inputs", newValue) } }
    public var outputs: JSON { get { object.value("outputs", or: nil) } set { object.set("outputs", newValue) } }
    public var variables: JSON { get { object.value("variables", or: nil) } set { object.set("variables", newValue) } }
    public var ticks: Int64 { get { object.value("ticks", or: nil) } set { object.set("ticks", newValue) } }
    public var transitions: Int64 { get { object.value("transitions", or: nil) } set { object.set("transitions", newValue) } }
    public var errors: Int64 { get { object.value("errors", or: nil) } set { object.set("errors", newValue) } }
    public var skippedTicks: Int64? { get { object.value("skippedTicks") } set { object.set("skippedTicks", newValue) } }
    public var latenessMaxMilliseconds: Int64? { get { object.value("latenessMaxMilliseconds") } set { object.set("latenessMaxMilliseconds", newValue) } }
    public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
    public var clockMilliseconds: Int64? { get { object.value("clockMilliseconds") } set { object.set("clockMilliseconds", newValue) } }
    public var resting: Bool? { get { object.value("resting") } set { object.set("resting", newValue) } }
    public var lastError: String? { get { object.value("lastError") } set { object.set("lastError", newValue) } }
    /// Why outputs show their safe values.
    public var safe: String? { get { object.value("safe") } set { object.set("safe", newValue) } }
    /// Inputs that have not been written in time.
    public var silent: [String] { get { object.value("silent", or: nil) } set { object.set("silent", newValue) } }
    public var connectionProblems: [String] { get { object.value("connectionProblems", or: nil) } set { object.set("connectionProblems", newValue) } }
  }
  public struct TraceRunList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.TraceRun]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.TraceRun] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct TraceRun: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(run: Int64, current: Bool, whole: Bool, files: Int64, bytes: Int64, writtenAt: Timestamp) {
      object = [:]
      object.add("run", run)
      object.add("current", current)
      object.add("whole", whole)
      object.add("files", files)
      object.add("bytes", bytes)
      object.add("writtenAt", writtenAt)
    }
    public enum Field: String, CaseIterable, Sendable { case run, current, whole, files, bytes, writtenAt }
    public var run: Int64 { get { object.value("run", or: nil) } set { object.set("run", newValue) } }
    public var current: Bool { get { object.value("current", or: nil) } set { object.set("current", newValue) } }
    /// Whether the trace is complete from the start of the run; otherwise it begins with a snapshot
    public var whole: Bool { get { object.value("whole", or: nil) } set { object.set("whole", newValue) } }
    public var files: Int64 { get { object.value("files", or: nil) } set { object.set("files", newValue) } }
    public var bytes: Int64 { get { object.value("bytes", or: nil) } set { object.set("bytes", newValue) } }
    public var writtenAt: Timestamp { get { object.value("writtenAt", or: nil) } set { object.set("writtenAt", newValue) } }
  }
  public typealias AutomatonValues = JSON
  public struct AutomatonControl: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(action: String, count: Int64? = nil, state: String? = nil, event: String? = nil) {
      object = [:]
      object.add("action", action)
      object.add("count", count)
      object.add("state", state)
      object.add("event", event)
    }
    public enum Field: String, CaseIterable, Sendable { case action, count, state, event }
    /// restart is an alias for reset
    public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
    /// For step: number of ticks
    public var count: Int64? { get { object.value("count") } set { object.set("count", newValue) } }
    /// For force: the state to enter
    public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
    /// For raise: the event
    public var event: String? { get { object.value("event") } set { object.set("event", newValue) } }
  }
}
