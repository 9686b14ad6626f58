// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct WireValue: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(value: JSON) {
      object = [:]
      object.add("value", value)
    }
    public enum Field: String, CaseIterable, Sendable { case value }
    /// The value as written to the input
    public var value: JSON { get { object.value("value", or: nil) } set { object.set("value", newValue) } }
  }
}
