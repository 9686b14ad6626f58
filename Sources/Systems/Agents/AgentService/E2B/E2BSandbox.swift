import AgentsSchema
import Bytes
import Crypto
import JSON
import Model

/// An agent with `spec.e2b`, as E2B's API shows it.
package struct E2BSandbox: Sendable {
  /// Returns the error for a sandbox that does not exist. SDKs look for the last three words of its message.
  package static func missing(_ id: String) -> APIError {
    APIError(.notFound, "sandbox \(id.prefix(80)) was not found")
  }

  /// The version of envd that sandboxes report. SDKs choose their features by it.
  package static let envdVersion = "0.6.4"
  package static let envdPort: UInt16 = 49983
  /// The accepted timeouts, in seconds.
  package static let timeouts: ClosedRange<Int64> = 0...30 * 86_400
  package static let defaultTimeout: Int64 = 300

  package let resource: Typed<V1.Agent>
  package let fields: V1.Agent.Spec.E2b

  /// Returns `nil` unless the resource is an agent with `spec.e2b` that is not being deleted.
  package init?(_ resource: Resource) {
    guard let resource = Typed<V1.Agent>(resource), !resource.isDeleting, let fields = resource.spec.e2b else {
      return nil
    }
    self.resource = resource
    self.fields = fields
  }

  package var id: String { resource.metadata.name }
  package var isRunning: Bool { resource.spec.state == .running }
  package var resumesOnRequest: Bool { fields.autoResume == true && resource.spec.state != .stopped }
  package var startedAt: Timestamp { fields.startedAt.flatMap(Timestamp.init) ?? resource.metadata.createdAt }
  var endsAt: Timestamp? { fields.endsAt.flatMap(Timestamp.init) }

  /// The timeout, or `nil` if the sandbox has none or is not running.
  var activeTimeout: E2BTimeout.Span? {
    guard isRunning, let endsAt else { return nil }
    return E2BTimeout.Span(setAt: fields.timeoutSetAt.flatMap(Timestamp.init) ?? startedAt, endsAt: endsAt)
  }

  // MARK: Ids

  /// Returns a sandbox id, which is also the agent's name: `start`, followed by a hash of that and the owner. Host
  /// names carry the id without an owner, so the hash keeps anybody else from taking it, now or later.
  package static func id(owner: String, start: String = Hex.encode(SecureRandom.bytes(8))) -> String {
    start + Hex.encode(Digest.sha256((start + owner).utf8).prefix(8))
  }

  // MARK: The timeout

  /// Returns the specification with a timeout that begins now.
  package static func spec(_ json: JSON, endingIn seconds: Int64) -> JSON {
    var spec = V1.Agent.Spec(json)
    let now = Timestamp.now()
    spec.e2b?.timeoutSetAt = now.description
    spec.e2b?.endsAt = (now + .seconds(seconds)).description
    return spec.json
  }

  /// Checks what the schema cannot, and returns the specification to store. A change that wakes the sandbox restarts
  /// its timeout, unless the change sets one itself.
  static func admit(_ resource: Typed<V1.Agent>, previous: Typed<V1.Agent>?) throws(APIError) -> JSON {
    guard let fields = resource.spec.e2b else { return resource.spec.json }
    let name = resource.metadata.name
    guard name == id(owner: resource.metadata.owner, start: String(name.prefix(16))) else {
      throw .invalid("spec.e2b", "is only for agents that E2B's API has named", accepted: "a specification without it")
    }
    let times = [("startedAt", fields.startedAt), ("timeoutSetAt", fields.timeoutSetAt), ("endsAt", fields.endsAt)]
    for case (let field, let text?) in times where Timestamp(text) == nil {
      throw .invalid("spec.e2b." + field, "is not a time", accepted: "RFC 3339, such as 2030-01-31T12:00:00Z")
    }
    var started = resource.spec
    guard let earlier = previous?.spec, earlier.state != .running, started.state == .running else {
      return resource.spec.json
    }
    started.e2b?.startedAt = Timestamp.now().description
    guard fields.endsAt == earlier.e2b?.endsAt else { return started.json }
    return spec(started.json, endingIn: max(fields.timeout ?? 0, defaultTimeout))
  }

  // MARK: Views

  /// The fields that all of E2B's descriptions of a sandbox have.
  package var identity: JSON {
    [
      "sandboxID": .string(id), "templateID": .string(fields.template), "alias": .string(fields.template),
      "clientID": "aether", "envdVersion": .string(Self.envdVersion),
    ]
  }

  /// The sandbox as an item of E2B's list of sandboxes.
  package var listed: JSON {
    identity.withSize(of: resource.spec.json).with([
      "startedAt": .string(startedAt.description), "endAt": .string((endsAt ?? startedAt).description),
      "state": isRunning ? "running" : "paused", "metadata": fields.metadata.json,
      // A paused sandbox is kept until it is deleted.
      "pausedRetentionSeconds": JSON.null, "expiresAt": JSON.null,
    ])
  }

  /// The full description of the sandbox. It has no tokens, since viewers may read it.
  package var detail: JSON {
    listed.with([
      "allowInternetAccess": fields[.internet], "network": fields[.network] ?? [:],
      "lifecycle": [
        "autoResume": .bool(fields.autoResume == true),
        "onTimeout": fields.onTimeout ?? .deleted == .deleted ? "kill" : "pause",
      ],
    ])
  }
}

extension JSON {
  /// Returns this object with E2B's fields for the CPUs, memory and disk in an agent's specification.
  package func withSize(of spec: JSON) -> JSON {
    let spec = V1.Agent.Spec(spec)
    return with([
      "cpuCount": .integer((spec.cpu + 999) / 1000), "memoryMB": .integer(spec.memory >> 20),
      "diskSizeMB": .integer(spec.disk >> 20),
    ])
  }
}
