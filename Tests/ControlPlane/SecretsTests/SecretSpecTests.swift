import Bytes
import Crypto
import Foundation
import JSON
import Model
import Secrets
import Testing

@testable import SecretService

@Suite struct SecretSpecTests {
  private let folder: Scratch
  private let keys: SecretKeys
  private let key = ResourceKey(owner: "ada", kind: "Secret", name: "db")

  init() throws {
    folder = try Scratch()
    keys = try SecretKeys(path: folder.path + "/secrets.key")
  }

  /// As the gateway does it.
  private func declare(_ spec: JSON) throws -> JSON {
    let resource = Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner), spec: spec)
    try SecretService.kinds[0].definition.check(resource, previous: nil)
    return try SecretSpec.sealed(spec, of: key, by: keys)
  }

  @Test func valuesAreSealedInTheirOrder() throws {
    let spec: JSON = [
      "binary": ["key": "AAH/"], "data": ["user": "shop", "password": "hunter2", "empty": "", "long": "a\nb\n"],
    ]
    let sealed = try declare(spec)
    #expect(sealed.objectValue?.names == ["binary", "data"])
    #expect(sealed["data"]?.objectValue?.names == ["user", "password", "empty", "long"])
    #expect(!sealed.text().contains("hunter2") && !sealed.text().contains("AAH/"))
    let values = try SecretSpec.opened(sealed, of: key, by: keys)
    #expect(values["password"] == Secret("hunter2".utf8) && values["key"] == Secret([0, 1, 255]))
    #expect(values.count == 5)
    #expect("\(values)".contains("<redacted>") && !"\(values)".contains("hunter2"))

    // What was read can be declared again, in part with new values.
    #expect(try declare(sealed).bytes() == sealed.bytes())
    #expect(try declare(spec).bytes() == sealed.bytes())
    var members = try #require(sealed["data"]?.objectValue)
    members["password"] = "hunter3"
    let changed = try declare(["data": .object(members)])
    #expect(changed["data"]?["user"] == sealed["data"]?["user"])
    #expect(try SecretSpec.opened(changed, of: key, by: keys)["password"] == Secret("hunter3".utf8))
  }

  /// The prefix of sealed values is reserved in `data`; such a value goes into `binary`, where it cannot be mistaken.
  @Test(arguments: ["sealed:", "sealed:v1:hunter2", "sealed:v2:00:AA==", "sealed:\u{301}"])
  func aValueThatLooksSealed(_ value: String) throws {
    let error = #expect(throws: APIError.self) { try declare(["data": ["password": .string(value)]]) }
    #expect(error?.field == "spec.data.password" && error?.message.contains("spec.binary") == true)
    #expect(error?.message.contains("hunter2") == false)
    let spec = SecretSpec.declaring([("password", Array(value.utf8))])
    #expect(spec["binary"] != nil)
    #expect(try SecretSpec.opened(declare(spec), of: key, by: keys)["password"] == Secret(value.utf8))
  }

  @Test func aValueThatIsNotSealedIsNotRead() {
    #expect(throws: APIError.self) {
      try SecretSpec.opened(["data": ["password": "hunter2"]], of: key, by: keys)
    }
  }

  /// Errors name the field, and never contain `hunter2` or 4711.
  @Test(arguments: [
    (#"{"password": "hunter2"}"#, "spec.password", "is not a known field"),
    (#"{"data": "hunter2"}"#, "spec.data", "is string"),
    (#"{"data": ["hunter2"]}"#, "spec.data", "is array"),
    (#"{"data": {"pin": 4711}}"#, "spec.data.pin", "put it in quotes"),
    (#"{"data": {"pin": null}}"#, "spec.data.pin", "is null"),
    (#"{"data": {"a": {"b": "hunter2"}}}"#, "spec.data.a", "is object"),
    (#"{"data": {"a": "hunter2\u0000"}}"#, "spec.data.a", "NUL"),
    (#"{"data": {"": "hunter2"}}"#, "spec.data", "has a name that is not valid"),
    (#"{"data": {"a/b": "hunter2"}}"#, "spec.data", "has a name that is not valid"),
    (#"{"data": {".": "hunter2"}}"#, "spec.data", "has a name that is not valid"),
    (#"{"data": {"..a": "hunter2"}}"#, "spec.data", "has a name that is not valid"),
    (#"{"data": {"é": "hunter2"}}"#, "spec.data", "has a name that is not valid"),
    (#"{"data": {"password:hunter2": null}}"#, "spec.data", "a colon and a space"),
    (#"{"password:hunter2": null}"#, "spec", "a colon and a space"),
    (#"{"data": {"a": "hunter2"}, "binary": {"a": ""}}"#, "spec.binary.a", "in both"),
    (#"{"binary": {"a": "hunter2"}}"#, "spec.binary.a", "is not valid Base64"),
    (#"{"binary": {"a": "AB=="}}"#, "spec.binary.a", "is not valid Base64"),
    (#"{"registry": "https://hunter2/v1/"}"#, "spec.registry", "is not the host of a registry"),
    (#"{"registry": 4711}"#, "spec.registry", "is not the host of a registry"),
    (#"{"registry": "ghcr.io", "data": {"username": "hunter2"}}"#, "spec.data.password", "is missing"),
  ])
  func refuses(_ spec: String, _ field: String, _ problem: String) throws {
    let error = #expect(throws: APIError.self) { try declare(try JSON.parse(spec)) }
    #expect(error?.field == field)
    #expect(error?.message.contains(problem) == true, "\(String(describing: error))")
    #expect(error?.message.contains("hunter2") == false && error?.message.contains("4711") == false)
  }

  @Test func sizesAreBounded() throws {
    func spec(_ count: Int, _ size: Int) -> JSON {
      let value = JSON.string(String(repeating: "x", count: size))
      return ["data": .object(JSONObject((0..<count).map { ("\($0)", value) }))]
    }
    #expect(throws: APIError.self) { try declare(spec(SecretSpec.valuesMax + 1, 1)) }
    #expect(throws: APIError.self) { try declare(spec(1, SecretSpec.bytesMax + 1)) }
    // Sealed values are longer, but their own length counts.
    let largest = try declare(spec(1, SecretSpec.bytesMax))
    #expect(try declare(largest) == largest)
  }

  /// The published schema accepts what the daemon accepts, also as it is read again.
  @Test func theSchemaAgrees() throws {
    let schema = SecretService.kinds[0].definition.schema
    for text in [
      "{}", #"{"data": {}}"#, #"{"data": {"a": "b"}, "binary": {"c": "AA=="}}"#,
      #"{"registry": "[::1]:5000", "data": {"username": "a", "password": "b"}}"#,
    ] {
      let spec = try JSON.parse(text)
      try schema.validate(spec, path: "spec")
      try schema.validate(try declare(spec), path: "spec")
    }
    let long = JSON.string(String(repeating: "x", count: SecretSpec.bytesMax))
    try schema.validate(try declare(["data": ["a": long]]), path: "spec")
  }

  /// As `base64` prints it.
  @Test func linesOfBase64() throws {
    let bytes = SecureRandom.bytes(200)
    let lines = Data(bytes).base64EncodedString(options: [.lineLength76Characters, .endLineWithLineFeed]) + "\n"
    let sealed = try declare(["binary": ["key": .string(lines)]])
    #expect(try SecretSpec.opened(sealed, of: key, by: keys)["key"] == Secret(bytes))
  }

  @Test func dockerHubHasSeveralNames() {
    #expect(SecretSpec.isFor("docker.io", ["registry": "Index.Docker.io"]))
    #expect(SecretSpec.isFor("ghcr.io", ["registry": "GHCR.io"]))
    #expect(!SecretSpec.isFor("ghcr.io", ["registry": "ghcr.io:5000"]))
    #expect(!SecretSpec.isFor("ghcr.io", [:]))
  }
}
