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
    guard let saved = SavedNode(json) else {
      throw APIError(.internal, "\(path(state)) cannot be read: a field is missing or not valid")
    }
    try NodeNames.check(saved.name, field: "name in \(path(state))")
    return saved
  }

  func write(in state: String) async throws {
    let bytes = json.bytes()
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

extension SavedNode {
  /// Returns `nil` if a required field is missing. A worker with a malformed record is never taken for a control plane.
  init?(_ json: JSON) {
    guard let name = json["name"]?.stringValue, let configuration = json["configuration"] else { return nil }
    self.init(
      name: name, configuration: configuration, uid: json["uid"]?.stringValue, isRemoved: json["removed"] == true)
    guard let record = json["worker"] else { return }
    guard let worker = Worker(record) else { return nil }
    self.worker = worker
  }

  var json: JSON {
    var json: JSONObject = ["name": .string(name), "configuration": configuration]
    json["uid"] = uid.map(JSON.string)
    if isRemoved { json["removed"] = true }
    if let worker { json["worker"] = worker.json }
    return .object(json)
  }
}

extension SavedNode.Worker {
  init?(_ json: JSON) {
    guard let certificate = json["certificate"]?.stringValue, let authority = json["authority"]?.stringValue,
      let addresses = [String](strings: json["addresses"]),
      let firstAddresses = [String](strings: json["firstAddresses"]), let through = [String](strings: json["through"]),
      let labels = json["labels"], labels.objectValue != nil, let epoch = json["epoch"]?.integerValue
    else { return nil }
    self.init(
      certificate: certificate, authority: authority, addresses: addresses, firstAddresses: firstAddresses,
      through: through, labels: [String: String](labels: labels), epoch: epoch)
  }

  var json: JSON {
    [
      "certificate": .string(certificate), "authority": .string(authority), "addresses": JSON(words: addresses),
      "firstAddresses": JSON(words: firstAddresses), "through": JSON(words: through), "labels": JSON(labels: labels),
      "epoch": .integer(epoch),
    ]
  }
}
