import Bytes
import Crypto
import JSON
import Model

/// An agent with `spec.e2b`, as E2B's API shows it.
package struct E2BSandbox: Sendable {
  /// SDKs look for the last three words.
  package static func missing(_ id: String) -> APIError {
    APIError(.notFound, "sandbox \(id.prefix(80)) was not found")
  }

  /// SDKs choose their features by it.
  package static let envdVersion = "0.6.4"
  package static let envdPort: UInt16 = 49983
  package static let timeouts: ClosedRange<Int64> = 0...30 * 86_400
  package static let defaultTimeout: Int64 = 300

  package let resource: Resource
  package let json: JSON

  package init?(_ resource: Resource) {
    guard !resource.isDeleting, let json = resource.spec["e2b"] else { return nil }
    (self.resource, self.json) = (resource, json)
  }

  package var id: String { resource.metadata.name }
  package var isRunning: Bool { Self.runs(resource.spec) }
  package var resumesOnRequest: Bool { json["autoResume"] == true && resource.spec["state"] != "stopped" }
  package var startedAt: Timestamp { Timestamp(json["startedAt"].text) ?? resource.metadata.createdAt }
  var endsAt: Timestamp? { Timestamp(json["endsAt"].text) }

  static func runs(_ spec: JSON) -> Bool { spec["state"] ?? "running" == "running" }

  // MARK: Ids

  /// An id is the agent's name. Host names carry it without an owner, so its end ties it to one: nobody else can take
  /// it, now or later.
  package static func id(owner: String, start: String = Hex.encode(SecureRandom.bytes(8))) -> String {
    start + Hex.encode(Digest.sha256((start + owner).utf8).prefix(8))
  }

  // MARK: The timeout

  /// The specification with a timeout that begins now.
  package static func spec(_ spec: JSON, endingIn seconds: Int64) -> JSON {
    spec.with(["e2b": spec["e2b"]?.with(["endsAt": .string((Timestamp.now() + .seconds(seconds)).description)])])
  }

  /// Checks what the schema cannot. Whatever wakes a sandbox, its timeout begins anew, unless that sets one.
  static func admit(_ resource: Resource, previous: Resource?) throws(APIError) -> JSON {
    guard let json = resource.spec["e2b"] else { return resource.spec }
    let name = resource.metadata.name
    guard name == id(owner: resource.metadata.owner, start: String(name.prefix(16))) else {
      throw .invalid("spec.e2b", "is only for agents that E2B's API has named", accepted: "a specification without it")
    }
    for field in ["startedAt", "endsAt"] where json[field] != nil && Timestamp(json[field].text) == nil {
      throw .invalid("spec.e2b." + field, "is not a time", accepted: "RFC 3339, such as 2030-01-31T12:00:00Z")
    }
    guard let previous, !runs(previous.spec), runs(resource.spec) else { return resource.spec }
    let started = resource.spec.with(["e2b": json.with(["startedAt": .string(Timestamp.now().description)])])
    guard json["endsAt"] == previous.spec["e2b"]?["endsAt"] else { return started }
    return spec(started, endingIn: max(json["timeout"].whole, defaultTimeout))
  }

  // MARK: Views

  /// What all of E2B's descriptions of a sandbox have.
  package var identity: JSON {
    [
      "sandboxID": .string(id), "templateID": .string(json["template"].text), "alias": .string(json["template"].text),
      "clientID": "aether", "envdVersion": .string(Self.envdVersion),
    ]
  }

  package var listed: JSON {
    identity.withSize(of: resource.spec).with([
      "startedAt": .string(startedAt.description), "endAt": .string((endsAt ?? startedAt).description),
      "state": isRunning ? "running" : "paused", "metadata": json["metadata"] ?? [:],
      // A paused sandbox is kept until it is deleted.
      "pausedRetentionSeconds": JSON.null, "expiresAt": JSON.null,
    ])
  }

  /// Without tokens, since viewers may read it.
  package var detail: JSON {
    let network = json["network"] ?? [:]
    return listed.with([
      "allowInternetAccess": json["internet"], "network": network,
      "lifecycle": [
        "autoResume": .bool(json["autoResume"] == true),
        "onTimeout": json["onTimeout"] ?? "deleted" == "deleted" ? "kill" : "pause",
      ],
    ])
  }
}

extension JSON {
  /// With E2B's fields for the size of that agent.
  package func withSize(of spec: JSON) -> JSON {
    let spec = AgentKind.definition.schema.fillingDefaults(spec)
    return with([
      "cpuCount": .integer(((spec.quantity("cpu", .cpu) ?? 0) + 999) / 1000),
      "memoryMB": .integer((spec.quantity("memory", .bytes) ?? 0) >> 20),
      "diskSizeMB": .integer((spec.quantity("disk", .bytes) ?? 0) >> 20),
    ])
  }
}
