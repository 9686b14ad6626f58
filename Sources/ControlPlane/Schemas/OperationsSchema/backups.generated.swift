// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct BackupProgress: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(progress: String? = nil, result: JSON? = nil, error: JSON? = nil) {
      object = [:]
      object.add("progress", progress)
      object.add("result", result)
      object.add("error", error)
    }
    public enum Field: String, CaseIterable, Sendable { case progress, result, error }
    /// The current step. A line that contains "warning: " tells of a difficulty instead.
    public var progress: String? { get { object.value("progress") } set { object.set("progress", newValue) } }
    /// The run as in status.lastRun, the restored resource, or a RestoredPath
    public var result: JSON? { get { object.value("result") } set { object.set("result", newValue) } }
    public var error: JSON? { get { object.value("error") } set { object.set("error", newValue) } }
  }
  public struct BackupRuns: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.BackupRuns.Item], problems: [String]) {
      object = [:]
      object.add("items", items)
      object.add("problems", problems)
    }
    public enum Field: String, CaseIterable, Sendable { case items, problems }
    public var items: [V1.BackupRuns.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// Repositories that could not be read
    public var problems: [String] { get { object.value("problems", or: nil) } set { object.set("problems", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(id: String, complete: Bool, node: String? = nil) {
        object = [:]
        object.add("id", id)
        object.add("complete", complete)
        object.add("node", node)
      }
      public enum Field: String, CaseIterable, Sendable { case id, complete, node }
      /// Start time in UTC, such as 20270131-020000
      public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
      public var complete: Bool { get { object.value("complete", or: nil) } set { object.set("complete", newValue) } }
      public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
    }
  }
  /// Either kind and name, or path.
  public struct BackupRestore: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String? = nil, name: String? = nil, owner: String? = nil, path: String? = nil, as: String? = nil, from: String? = nil, node: String? = nil, onto: String? = nil) {
      object = [:]
      object.add("kind", kind)
      object.add("name", name)
      object.add("owner", owner)
      object.add("path", path)
      object.add("as", `as`)
      object.add("from", from)
      object.add("node", node)
      object.add("onto", onto)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, name, owner, path, `as`, from, node, onto }
    public var kind: String? { get { object.value("kind") } set { object.set("kind", newValue) } }
    public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
    public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
    /// The absolute path of a host directory or file
    public var path: String? { get { object.value("path") } set { object.set("path", newValue) } }
    /// Restore it under this name, or to this path
    public var `as`: String? { get { object.value("as") } set { object.set("as", newValue) } }
    /// ID of the backup. Default: the one that was made last
    public var from: String? { get { object.value("from") } set { object.set("from", newValue) } }
    /// Node that it was on. Default: its current node, or the only one whose backup has it
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
    /// Node to restore it onto. Default: the node that it was on if that is connected, or the leader
    public var onto: String? { get { object.value("onto") } set { object.set("onto", newValue) } }
  }
  public struct RestoredPath: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(path: String, node: String? = nil) {
      object = [:]
      object.add("path", path)
      object.add("node", node)
    }
    public enum Field: String, CaseIterable, Sendable { case path, node }
    public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
  }
  public struct BackupRun: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, startedAt: Timestamp, finishedAt: Timestamp, addedBytes: Int64, pauseMilliseconds: Int64, problems: [String], warnings: [String], leftOut: [String]? = nil, cancelled: Bool? = nil) {
      object = [:]
      object.add("id", id)
      object.add("startedAt", startedAt)
      object.add("finishedAt", finishedAt)
      object.add("addedBytes", addedBytes)
      object.add("pauseMilliseconds", pauseMilliseconds)
      object.add("problems", problems)
      object.add("warnings", warnings)
      object.add("leftOut", leftOut)
      object.add("cancelled", cancelled)
    }
    public enum Field: String, CaseIterable, Sendable { case id, startedAt, finishedAt, addedBytes, pauseMilliseconds, problems, warnings, leftOut, cancelled }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var startedAt: Timestamp { get { object.value("startedAt", or: nil) } set { object.set("startedAt", newValue) } }
    public var finishedAt: Timestamp { get { object.value("finishedAt", or: nil) } set { object.set("finishedAt", newValue) } }
    public var addedBytes: Int64 { get { object.value("addedBytes", or: nil) } set { object.set("addedBytes", newValue) } }
    /// The longest pause of a workload
    public var pauseMilliseconds: Int64 { get { object.value("pauseMilliseconds", or: nil) } set { object.set("pauseMilliseconds", newValue) } }
    public var problems: [String] { get { object.value("problems", or: nil) } set { object.set("problems", newValue) } }
    public var warnings: [String] { get { object.value("warnings", or: nil) } set { object.set("warnings", newValue) } }
    /// Data that is neither saved nor excluded
    public var leftOut: [String] { get { object.value("leftOut", or: nil) } set { object.set("leftOut", newValue) } }
    public var cancelled: Bool? { get { object.value("cancelled") } set { object.set("cancelled", newValue) } }
  }
}
