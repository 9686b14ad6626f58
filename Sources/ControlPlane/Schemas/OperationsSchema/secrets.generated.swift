// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct SecretRotation: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(sealed: Int64, unreadable: Int64) {
      object = [:]
      object.add("sealed", sealed)
      object.add("unreadable", unreadable)
    }
    public enum Field: String, CaseIterable, Sendable { case sealed, unreadable }
    /// Secrets encrypted with the new key
    public var sealed: Int64 { get { object.value("sealed", or: nil) } set { object.set("sealed", newValue) } }
    /// Secrets left unchanged because none of the daemon's keys can decrypt them
    public var unreadable: Int64 { get { object.value("unreadable", or: nil) } set { object.set("unreadable", newValue) } }
  }
}
