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
    /// The sections of the leader's configuration that hold on every node.
    var configuration: JSON
  }

  var name: String
  /// `nil` on a control plane.
  var worker: Worker?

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
        labels: [String: String](json["labels"]), configuration: json["configuration"] ?? [:])
    }
    return SavedNode(name: json["name"].text, worker: worker)
  }

  func write(in state: String) async throws {
    var json: JSONObject = ["name": .string(name)]
    if let worker {
      json["worker"] = [
        "certificate": .string(worker.certificate), "authority": .string(worker.authority),
        "addresses": JSON(words: worker.addresses), "firstAddresses": JSON(words: worker.firstAddresses),
        "through": JSON(words: worker.through), "labels": JSON(labels: worker.labels),
        "configuration": worker.configuration,
      ]
    }
    let bytes = JSON.object(json).bytes()
    try await onThread {
      try ProtectedFile.makeDirectory(Self.folder(in: state), mode: 0o700)
      try ProtectedFile.write(bytes, to: Self.path(state), mode: 0o600)
    }
  }
}

/// For calls that block.
func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await Thread.run(name: "cluster") { Result(catching: work) }.get()
}

extension JSON {
  init(words: [String]) { self = .array(words.map { .string($0) }) }

  init(labels: [String: String]) {
    self = .object(JSONObject(labels.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }
}

extension [String: String] {
  init(_ labels: JSON?) {
    self.init((labels?.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }) { $1 }
  }
}
