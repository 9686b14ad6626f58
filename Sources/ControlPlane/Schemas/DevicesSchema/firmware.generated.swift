// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Firmware: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Firmware","title":"Firmware","description":"A firmware release for devices: an MCUboot image, an .akfw package, or for DDI targets any file. Its spec is immutable. Its status has phase (Ready, Failed, Terminating), format (image, file), version, board (if the image names one), size, sha256 (as devices report it), securityCounter, sha1 and md5.","type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"The firmware file.","type":"object","additionalProperties":false,"properties":{"artifact":{"description":"sha256: and 64 hexadecimal digits, from POST /v1/firmware-artifacts.","type":"string","maxLength":80},"file":{"description":"A path relative to the manifest, which aether apply uploads.","type":"string","maxLength":4096}}},"fileName":{"description":"File name reported to DDI targets; SWUpdate accepts only names that end in .swu. Default: the name of the resource.","type":"string","minLength":1,"maxLength":128},"version":{"description":"Version, for a file that is not an image. Default: the name of the resource.","type":"string","minLength":1,"maxLength":64}}}"##)
    /// A firmware release for devices: an MCUboot image, an .akfw package, or for DDI targets any file. Its spec is immutable. Its status has phase (Ready, Failed, Terminating), format (image, file), version, board (if the image names one), size, sha256 (as devices report it), securityCounter, sha1 and md5.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(source: V1.Firmware.Spec.Source, fileName: String? = nil, version: String? = nil) {
        object = [:]
        object.add("source", source)
        object.add("fileName", fileName)
        object.add("version", version)
      }
      public enum Field: String, CaseIterable, Sendable { case source, fileName, version }
      /// The firmware file.
      public var source: V1.Firmware.Spec.Source { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
      /// File name reported to DDI targets; SWUpdate accepts only names that end in .swu. Default: the name of the resource.
      public var fileName: String? { get { object.value("fileName") } set { object.set("fileName", newValue) } }
      /// Version, for a file that is not an image. Default: the name of the resource.
      public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
      public struct Source: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(artifact: String? = nil, file: String? = nil) {
          object = [:]
          object.add("artifact", artifact)
          object.add("file", file)
        }
        public enum Field: String, CaseIterable, Sendable { case artifact, file }
        /// sha256: and 64 hexadecimal digits, from POST /v1/firmware-artifacts.
        public var artifact: String? { get { object.value("artifact") } set { object.set("artifact", newValue) } }
        /// A path relative to the manifest, which aether apply uploads.
        public var file: String? { get { object.value("file") } set { object.set("file", newValue) } }
      }
    }
    public static let kind = "Firmware"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Firmware.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, version: String? = nil, format: String? = nil, sha256: String? = nil, securityCounter: Int64? = nil, board: String? = nil, size: Int64? = nil, sha1: String? = nil, md5: String? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("version", version)
        object.add("format", format)
        object.add("sha256", sha256)
        object.add("securityCounter", securityCounter)
        object.add("board", board)
        object.add("size", size)
        object.add("sha1", sha1)
        object.add("md5", md5)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, version, format, sha256, securityCounter, board, size, sha1, md5 }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Firmware.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
      /// image, or any other file
      public var format: String? { get { object.value("format") } set { object.set("format", newValue) } }
      /// Absent until its file has been read
      public var sha256: String? { get { object.value("sha256") } set { object.set("sha256", newValue) } }
      public var securityCounter: Int64 { get { object.value("securityCounter", or: 0) } set { object.set("securityCounter", newValue) } }
      /// The board that the image names, if it names one
      public var board: String? { get { object.value("board") } set { object.set("board", newValue) } }
      public var size: Int64? { get { object.value("size") } set { object.set("size", newValue) } }
      public var sha1: String? { get { object.value("sha1") } set { object.set("sha1", newValue) } }
      public var md5: String? { get { object.value("md5") } set { object.set("md5", newValue) } }
      public typealias Usage = V1.Device.Status.Usage
    }
  }
}
