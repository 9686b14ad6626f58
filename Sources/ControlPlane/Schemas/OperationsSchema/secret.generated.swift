// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Secret: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Secret","title":"Secret","description":"Passwords, keys and other confidential values. They are encrypted before they are stored, and shown only in that form.","type":"object","additionalProperties":false,"properties":{"data":{"description":"Text values by key. The total size of all values is limited to 512 KiB.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":1048576}},"binary":{"description":"Binary values by key, in Base64.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":1048576}},"registry":{"description":"Host of a container registry, such as ghcr.io, whose credentials are data.username and data.password.","type":"string","minLength":1,"maxLength":253}}}"##)
    /// Passwords, keys and other confidential values. They are encrypted before they are stored, and shown only in that form.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(data: Members<String>? = nil, binary: Members<String>? = nil, registry: String? = nil) {
        object = [:]
        object.add("data", data)
        object.add("binary", binary)
        object.add("registry", registry)
      }
      public enum Field: String, CaseIterable, Sendable { case data, binary, registry }
      /// Text values by key. The total size of all values is limited to 512 KiB.
      public var data: Members<String> { get { object.value("data", or: nil) } set { object.set("data", newValue) } }
      /// Binary values by key, in Base64.
      public var binary: Members<String> { get { object.value("binary", or: nil) } set { object.set("binary", newValue) } }
      /// Host of a container registry, such as ghcr.io, whose credentials are data.username and data.password.
      public var registry: String? { get { object.value("registry") } set { object.set("registry", newValue) } }
    }
    public static let kind = "Secret"
    public typealias Status = V1.ResourceStatus
  }
}
