// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  /// `cpu` is in thousandths of a core, `memory` and `diskSpace` are in bytes, and the others in bytes per second.
  public typealias HistoryMeasure = String
  public struct HistorySeries: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: V1.HistoryMeasure, capacity: Int64? = nil, points: [[Int64]]) {
      object = [:]
      object.add("name", name)
      object.add("capacity", capacity)
      object.add("points", points)
    }
    public enum Field: String, CaseIterable, Sendable { case name, capacity, points }
    public var name: V1.HistoryMeasure { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// For a host: how much it has, in the unit of the series.
    public var capacity: Int64? { get { object.value("capacity") } set { object.set("capacity", newValue) } }
    /// `[time, mean, peak]`, oldest first. The time is the start of a step, in milliseconds since 1970. Steps in which nothing was measured are left out.
    public var points: [[Int64]] { get { object.value("points", or: nil) } set { object.set("points", newValue) } }
  }
  public struct History: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(since: Timestamp, until: Timestamp, stepMilliseconds: Int64, complete: Bool, items: [V1.HistorySeries]) {
      object = [:]
      object.add("since", since)
      object.add("until", until)
      object.add("stepMilliseconds", stepMilliseconds)
      object.add("complete", complete)
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case since, until, stepMilliseconds, complete, items }
    public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
    public var until: Timestamp { get { object.value("until", or: nil) } set { object.set("until", newValue) } }
    /// The time that each point stands for.
    public var stepMilliseconds: Int64 { get { object.value("stepMilliseconds", or: nil) } set { object.set("stepMilliseconds", newValue) } }
    /// False if a node did not answer, so that what ran there is missing.
    public var complete: Bool { get { object.value("complete", or: nil) } set { object.set("complete", newValue) } }
    /// Measures without any point are left out.
    public var items: [V1.HistorySeries] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
}
