// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct DeviceSeriesList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.DeviceSeriesList.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.DeviceSeriesList.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, automaton: String? = nil, points: [[Double]]) {
        object = [:]
        object.add("name", name)
        object.add("automaton", automaton)
        object.add("points", points)
      }
      public enum Field: String, CaseIterable, Sendable { case name, automaton, points }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// The automaton that has this output; absent for a device metric
      public var automaton: String? { get { object.value("automaton") } set { object.set("automaton", newValue) } }
      /// Milliseconds since 1970, and the value
      public var points: [[Double]] { get { object.value("points", or: nil) } set { object.set("points", newValue) } }
    }
  }
  public struct DeviceRecordList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.DeviceRecordList.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.DeviceRecordList.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(cursor: Int64, series: String, time: Timestamp, source: String, fields: JSON) {
        object = [:]
        object.add("cursor", cursor)
        object.add("series", series)
        object.add("time", time)
        object.add("source", source)
        object.add("fields", fields)
      }
      public enum Field: String, CaseIterable, Sendable { case cursor, series, time, source, fields }
      public var cursor: Int64 { get { object.value("cursor", or: nil) } set { object.set("cursor", newValue) } }
      public var series: String { get { object.value("series", or: nil) } set { object.set("series", newValue) } }
      public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
      /// The automaton or app; empty for the device itself
      public var source: String { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
      public var fields: JSON { get { object.value("fields", or: nil) } set { object.set("fields", newValue) } }
    }
  }
}
