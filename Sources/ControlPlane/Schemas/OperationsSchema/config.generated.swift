// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Config: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Config","title":"Config","description":"Settings and configuration files that processes get as environment variables or files. Anyone with get permission can read the values.","type":"object","additionalProperties":false,"properties":{"data":{"description":"Text values by key. The total size of all values is limited to 512 KiB.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":1048576}},"binary":{"description":"Binary values by key, in Base64.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":1048576}}}}"##)
    /// Settings and configuration files that processes get as environment variables or files. Anyone with get permission can read the values.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(data: Members<String>? = nil, binary: Members<String>? = nil) {
        object = [:]
        object.add("data", data)
        object.add("binary", binary)
      }
      public enum Field: String, CaseIterable, Sendable { case data, binary }
      /// Text values by key. The total size of all values is limited to 512 KiB.
      public var data: Members<String> { get { object.value("data", or: nil) } set { object.set("data", newValue) } }
      /// Binary values by key, in Base64.
      public var binary: Members<String> { get { object.value("binary", or: nil) } set { object.set("binary", newValue) } }
    }
    public static let kind = "Config"
    public typealias Status = V1.ResourceStatus
  }
}
