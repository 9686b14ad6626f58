import Crypto
import JSON
import Model
import System

/// What a daemon keeps about its place in a cluster. It is one file, so that a machine has joined or has not.
struct SavedNode: Sendable, Equatable {
  struct Worker: Sendable, Equatable {
    /// PEM.
    var certificate: String
    var authority: String
    /// Of the control planes, as the leader has named them.
    var addresses: [String]
    /// Those of the token, which are tried as well.
    var firstAddresses: [String]
    /// Used instead of all of these, unless empty.
    var through: [String]
    var labels: [String: String]
    /// See ``Recovery``.
    var epoch: Int64
  }

  /// Of the configuration: those that hold on every node.
  static let sharedSections = ["policy", "quotas", "rate"]

  var name: String
  /// `nil` on a control plane.
  var worker: Worker?
  /// Sections of the configuration that came from the leader.
  var configuration: JSON = [:]
  /// Of a control plane's Node.
  var uid: String?
  /// See ``Removal``.
  var isRemoved = false

  static func folder(in state: String) -> String { state + "/cluster" }
  private static func path(_ state: String) -> String { folder(in: state) + "/node.json" }

  static func read(in state: String) throws(APIError) -> SavedNode? {
    let json: JSON
    do {
      guard let bytes = try ProtectedFile.read(path(state), sizeMax: 4 << 20) else { return nil }
      json = try JSON.parse(bytes.exposed())
    } catch { throw APIError(.internal, "\(path(state)) cannot be read: \(error)") }
    try NodeNames.check(json["name"].text, field: "name in \(path(state))")
    let worker = json["worker"].map { json in
      Worker(
        certificate: json["certificate"].text, authority: json["authority"].text, addresses: json["addresses"].words,
        firstAddresses: json["firstAddresses"].words, through: json["through"].words,
        labels: [String: String](labels: json["labels"]), epoch: json["epoch"].whole)
    }
    return SavedNode(
      name: json["name"].text, worker: worker, configuration: json["configuration"] ?? [:],
      uid: json["uid"]?.stringValue, isRemoved: json["removed"] == true)
  }

  func write(in state: String) async throws {
    var json: JSONObject = ["name": .string(name), "configuration": configuration]
    json["uid"] = uid.map(JSON.string)
    if isRemoved { json["removed"] = true }
    if let worker {
      json["worker"] = [
        "certificate": .string(worker.certificate), "authority": .string(worker.authority),
        "addresses": JSON(words: worker.addresses), "firstAddresses": JSON(words: worker.firstAddresses),
        "through": JSON(words: worker.through), "labels": JSON(labels: worker.labels), "epoch": .integer(worker.epoch),
      ]
    }
    let bytes = JSON.object(json).bytes()
    try await Thread.attempt(name: "cluster") {
      try ProtectedFile.makeDirectory(Self.folder(in: state), mode: 0o700)
      try ProtectedFile.write(bytes, to: Self.path(state), mode: 0o600)
    }
  }

  static func remove(in state: String) async throws {
    try await Thread.attempt(name: "cluster") {
      for path in [path(state), keyPath(state)] where Files.exists(path) { try Files.removeTree(path) }
      try Files.sync(directory: folder(in: state))
    }
  }

  private static func keyPath(_ state: String) -> String { folder(in: state) + "/node.key" }

  /// Made when it is first needed, and kept: a join whose answer was lost can be repeated.
  static func key(in state: String) async throws -> PrivateKey {
    try await Thread.attempt(name: "cluster") {
      if let key = try PrivateKey.load(keyPath(state)) { return key }
      let key = try PrivateKey.generate(.p256)
      try ProtectedFile.makeDirectory(folder(in: state), mode: 0o700)
      try key.store(keyPath(state))
      return key
    }
  }
}
