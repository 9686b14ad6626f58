import Bytes
import Clocks
import ClusterAPI
import Crypto
import Gateway
import JSON
import Model
import Store

/// All that a machine needs to join: where the cluster is, how to recognise it, and the permission.
struct JoinToken: Sendable {
  private static let prefix = "aether-join-1."
  private static let bytesMax = 16 << 10

  var addresses: [String]
  /// The fingerprint of the key of the cluster's authority.
  var authority: String
  var id = Hex.encode(SecureRandom.bytes(6))
  var secret = Secret.random(32)
  var isForControlPlane = false
  /// Whether the control plane that joins runs a member of etcd.
  var runsEtcd = false

  var text: String {
    let json: JSON = [
      JSON(words: addresses), .string(authority), .string(id), .string(Base64.encode(secret.exposed())),
      .bool(isForControlPlane), .bool(runsEtcd),
    ]
    return Self.prefix + Base64.encode(json.bytes(), .url)
  }
}

extension JoinToken {
  /// Errors do not quote it.
  init(parsing text: String) throws(APIError) {
    let word = text.filter { !$0.isWhitespace }
    guard word.hasPrefix(Self.prefix), word.utf8.count <= Self.bytesMax,
      let bytes = try? Base64.decode(String(word.dropFirst(Self.prefix.count)), .url),
      let parts = (try? JSON.parse(bytes))?.arrayValue, parts.count >= 5, let authority = parts[1].stringValue,
      let id = parts[2].stringValue, let encodedSecret = parts[3].stringValue,
      let secret = try? Base64.decode(encodedSecret), let isForControlPlane = parts[4].boolValue,
      let addresses = [String](strings: parts[0]), !addresses.isEmpty
    else { throw .invalid("token", "is not a complete join token", accepted: "what `aether node token` prints") }
    try NodeNames.check(addresses: addresses, field: "token")
    self.init(
      addresses: addresses, authority: authority, id: id, secret: Secret(secret), isForControlPlane: isForControlPlane,
      runsEtcd: parts.dropFirst(5).first?.boolValue ?? false)
  }
}

/// What the store has of a token: a hash instead of its secret, under a kind that the API does not know.
struct TokenRecord: Sendable {
  private static let kind = "JoinToken"
  private static let countMax = 1000

  /// The spec of the stored resource.
  struct Spec: Sendable, Equatable {
    /// The SHA-256 of the secret, in hexadecimal.
    var hash: String
    var usesLeft: Int64
    var expiresAt: Timestamp
    var labels: [String: String]
    var isForControlPlane: Bool
    var creator: String

    var json: JSON {
      [
        "hash": .string(hash), "uses": .integer(usesLeft), "expiresAt": .string(expiresAt.description),
        "labels": JSON(labels: labels), "controlPlane": .bool(isForControlPlane), "createdBy": .string(creator),
      ]
    }
  }

  let resource: Resource
  private let spec: Spec

  static func key(_ id: String) -> ResourceKey { ResourceKey(owner: NodeRecord.owner, kind: kind, name: id) }

  var usesLeft: Int64 { spec.usesLeft }
  var isForControlPlane: Bool { spec.isForControlPlane }
  var labels: [String: String] { spec.labels }
  var creator: String { spec.creator }
  var hasExpired: Bool { spec.expiresAt <= .now() }
  var json: JSON { resource.spec.with(["hash": nil, "id": .string(resource.metadata.name)]) }

  func matches(_ secret: [UInt8]) -> Bool {
    constantTimeEqual(Hex.encode(Digest.sha256(secret)).utf8, spec.hash.utf8)
  }

  /// Fails if somebody else has used it in the meantime.
  var use: Write {
    var used = resource
    // Only the count is replaced, so that the fields of a newer version are kept.
    used.spec = resource.spec.with(["uses": .integer(usesLeft - 1)])
    return .update(used, expected: resource.metadata.revision)
  }

  static func create(
    _ token: JoinToken, lifetime: Duration, uses: Int64, labels: [String: String], by user: String,
    in store: ResourceStore, clock: ObservedClock
  ) async throws -> TokenRecord {
    guard try await all(in: store, clock: clock).count < countMax else {
      throw APIError(.failedPrecondition, "there are \(countMax) join tokens; revoke some, or wait until they expire")
    }
    let spec = Spec(
      hash: Hex.encode(Digest.sha256(token.secret.exposed())), usesLeft: uses, expiresAt: .now() + lifetime,
      labels: labels, isForControlPlane: token.isForControlPlane, creator: user)
    let resource = Resource(kind: kind, metadata: Metadata(name: token.id, owner: NodeRecord.owner), spec: spec.json)
    return TokenRecord(resource: try await store.create(resource), spec: spec)
  }

  /// Returns the valid tokens, and removes those whose lifetime has really passed. A malformed record is neither
  /// returned nor removed.
  static func all(in store: ResourceStore, clock: ObservedClock) async throws -> [TokenRecord] {
    let all = try await store.all(kind: kind, owner: NodeRecord.owner).compactMap { TokenRecord($0) }
    let expired = all.filter { token in
      let createdAt = token.resource.metadata.createdAt
      return token.hasExpired && clock.age(of: createdAt) >= token.spec.expiresAt - createdAt
    }
    try await store.writeEach(expired.map { .delete($0.resource.key) })
    return all.filter { !$0.hasExpired }
  }

  /// Returns the tokens with which a node can still join. It does not write, so it also works while etcd is down.
  static func usable(in store: ResourceStore) async throws -> [ExpiringCredential] {
    let records = try await store.all(kind: kind, owner: NodeRecord.owner).compactMap { TokenRecord($0) }
    return records.filter { $0.usesLeft > 0 && !$0.hasExpired }.map { record in
      ExpiringCredential(
        .joinToken, name: record.resource.metadata.name, createdAt: record.resource.metadata.createdAt,
        expiresAt: record.spec.expiresAt)
    }
  }

  static func find(_ id: String, in store: ResourceStore) async throws -> TokenRecord? {
    try await store.find(key(id)).flatMap { TokenRecord($0) }
  }
}

extension TokenRecord {
  init?(_ resource: Resource) {
    guard let spec = Spec(resource.spec) else { return nil }
    self.init(resource: resource, spec: spec)
  }
}

extension TokenRecord.Spec {
  init?(_ json: JSON) {
    guard let hash = json["hash"]?.stringValue, let usesLeft = json["uses"]?.integerValue,
      let expiresAt = json["expiresAt"]?.stringValue.flatMap({ Timestamp($0) }), let labels = json["labels"],
      labels.objectValue != nil, let isForControlPlane = json["controlPlane"]?.boolValue,
      let creator = json["createdBy"]?.stringValue
    else { return nil }
    self.init(
      hash: hash, usesLeft: usesLeft, expiresAt: expiresAt, labels: [String: String](labels: labels),
      isForControlPlane: isForControlPlane, creator: creator)
  }
}
