import Crypto
import Foundation
import Model
import Secrets
import Testing

@Suite struct SecretKeysTests {
  private let folder: Scratch
  private var file: String { folder.path + "/secrets.key" }
  private let field = SealedField("spec.data.password", of: ResourceKey(owner: "ada", kind: "Secret", name: "db"))
  private let value = Secret("hunter2".utf8)

  init() throws { folder = try Scratch() }

  @Test func aValueComesBack() throws {
    let keys = try SecretKeys(path: file)
    #expect(keys.isNew)
    let sealed = try keys.seal(value, in: field)
    #expect(sealed.hasPrefix("sealed:v1:") && SecretKeys.isSealed(sealed))
    #expect(try keys.open(sealed, in: field) == value)
    #expect(try keys.seal(value, in: field) == sealed)
    #expect(try keys.seal(Secret("hunter3".utf8), in: field) != sealed)
    #expect(try keys.open(try keys.seal(Secret([]), in: field), in: field).count == 0)

    let later = try SecretKeys(path: file)
    #expect(!later.isNew)
    #expect(try later.open(sealed, in: field) == value)
    let attributes = try FileManager.default.attributesOfItem(atPath: file)
    #expect(attributes[.posixPermissions] as? Int == 0o600)
  }

  @Test func everyChangedByteIsNoticed() throws {
    let keys = try SecretKeys(path: file)
    let sealed = Array(try keys.seal(value, in: field).utf8)
    for index in sealed.indices {
      // Another character, the other case, and a character that does not belong there.
      for byte in [sealed[index] ^ 1, sealed[index] ^ 0x20, UInt8(ascii: "~")] {
        var changed = sealed
        changed[index] = byte
        #expect(throws: APIError.self) { try keys.open(String(decoding: changed, as: UTF8.self), in: field) }
      }
      let cut = String(decoding: sealed[..<index], as: UTF8.self)
      #expect(throws: APIError.self) { try keys.open(cut, in: field) }
    }
  }

  /// A sealed value is of no use in another place, even if two parts of the place joined are the same text.
  @Test(arguments: [
    ("eve", "Secret", "db", "spec.data.password"), ("ada", "App", "db", "spec.data.password"),
    ("ada", "Secret", "db2", "spec.data.password"), ("ada", "Secret", "db", "spec.data.username"),
    ("ada", "Secret", "db", "spec.binary.password"), ("adaS", "ecret", "db", "spec.data.password"),
  ])
  func aMovedValueIsRefused(_ owner: String, _ kind: String, _ name: String, _ path: String) throws {
    let keys = try SecretKeys(path: file)
    let sealed = try keys.seal(value, in: field)
    let other = SealedField(path, of: ResourceKey(owner: owner, kind: kind, name: name))
    let error = #expect(throws: APIError.self) { try keys.open(sealed, in: other) }
    #expect(error?.message.contains("was sealed for another owner, resource or field") == true)
    #expect(error?.field == path)
    #expect(try keys.seal(value, in: other) != sealed)
  }

  @Test func earlierKeysStillOpen() throws {
    let keys = try SecretKeys(path: file)
    let first = try keys.seal(value, in: field)
    try keys.rotate()
    let second = try keys.seal(value, in: field)
    #expect(first != second)
    for keys in [keys, try SecretKeys(path: file)] {
      #expect(try keys.open(first, in: field) == value)
      #expect(try keys.open(second, in: field) == value)
      #expect(try keys.seal(value, in: field) == second)
    }
    // A key is given up by deleting its line.
    var lines = try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n").map(String.init)
    let old = try #require(lines.firstIndex { !$0.hasPrefix("#") })
    lines.remove(at: old)
    try ProtectedFile.write(Array(lines.joined(separator: "\n").utf8), to: file, mode: 0o600)
    let rest = try SecretKeys(path: file)
    #expect(try rest.open(second, in: field) == value)
    let error = #expect(throws: APIError.self) { try rest.open(first, in: field) }
    #expect(error?.message.contains("a key that this daemon does not have") == true)
  }

  @Test(arguments: [
    ("", "has no key"), ("# nothing\n\n", "has no key"), ("c2hvcnQ=\n", ":1 is not a key"),
    ("# a key\nnot Base64\n", ":2 is not a key"),
  ])
  func aDamagedFileIsRefused(_ text: String, _ message: String) throws {
    try ProtectedFile.write(Array(text.utf8), to: file, mode: 0o600)
    let error = #expect(throws: APIError.self) { _ = try SecretKeys(path: file) }
    #expect(error?.message.contains(file + message) == true || error?.message.contains("\(file) \(message)") == true)
    #expect(error?.message.contains("Base64\n") == false)
  }

  @Test func aFileThatOthersCanReadIsRefused() throws {
    _ = try SecretKeys(path: file)
    chmod(file, 0o640)
    let error = #expect(throws: APIError.self) { _ = try SecretKeys(path: file) }
    #expect(error?.message.contains("chmod 600") == true)
  }
}
