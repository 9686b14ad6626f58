import Bytes
import ClusterAPI
import ClusterSchema
import Crypto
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

  var text: String {
    let json: JSON = [
      JSON(words: addresses), .string(authority), .string(id), .string(Base64.encode(secret.exposed())),
      .bool(isForControlPlane),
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
      let id = parts[2].stringValue, let secret = try? Base64.decode(parts[3].stringValue ?? ""),
      case let addresses = Optional(parts[0]).words, !addresses.isEmpty
    else { throw .invalid("token", "is not a complete join token", accepted: "what `aether node token` prints") }
    try NodeNames.check(addresses: addresses, field: "token")
    self.init(
      addresses: addresses, authority: authority, id: id, secret: Secret(secret), isForControlPlane: parts[4] == true)
  }
}

/// What the store has of a token: a hash instead of its secret, under a kind that the API does not know.
struct TokenRecord: Sendable {
  private static let kind = "JoinToken"
  private static let countMax = 1000

  private(set) var resource: Resource

  static func key(_ id: String) -> ResourceKey { ResourceKey(owner: NodeRecord.owner, kind: kind, name: id) }

  private var token: V1.JoinToken { .init(resource.spec) }
  var usesLeft: Int64 { token.uses }
  var isForControlPlane: Bool { token.controlPlane }
  var labels: [String: String] { token.labels.dictionary }
  var creator: String { token.createdBy }
  var hasExpired: Bool { token.expiresAt <= .now() }
  var json: JSON { resource.spec.with(["hash": nil, "id": .string(resource.metadata.name)]) }

  func matches(_ secret: [UInt8]) -> Bool {
    constantTimeEqual(Hex.encode(Digest.sha256(secret)).utf8, resource.spec["hash"].text.utf8)
  }

  /// Fails if somebody else has used it in the meantime.
  var use: Write {
    var used = resource
    used.spec = resource.spec.with(["uses": .integer(usesLeft - 1)])
    return .update(used, expected: resource.metadata.revision)
  }

  static func create(
    _ token: JoinToken, lifetime: Duration, uses: Int64, labels: [String: String], by user: String,
    in store: ResourceStore
  ) async throws -> TokenRecord {
    guard try await all(in: store).count < countMax else {
      throw APIError(.failedPrecondition, "there are \(countMax) join tokens; revoke some, or wait until they expire")
    }
    let spec: JSON = [
      "hash": .string(Hex.encode(Digest.sha256(token.secret.exposed()))), "uses": .integer(uses),
      "expiresAt": .string((Timestamp.now() + lifetime).description), "labels": JSON(labels: labels),
      "controlPlane": .bool(token.isForControlPlane), "createdBy": .string(user),
    ]
    let resource = Resource(kind: kind, metadata: Metadata(name: token.id, owner: NodeRecord.owner), spec: spec)
    return TokenRecord(resource: try await store.create(resource))
  }

  /// Removes those that have expired.
  static func all(in store: ResourceStore) async throws -> [TokenRecord] {
    let all = try await store.all(kind: kind, owner: NodeRecord.owner).map { TokenRecord(resource: $0) }
    let expired = all.filter(\.hasExpired)
    try await store.writeEach(expired.map { .delete($0.resource.key) })
    return all.filter { !$0.hasExpired }
  }

  static func find(_ id: String, in store: ResourceStore) async throws -> TokenRecord? {
    try await store.find(key(id)).map { TokenRecord(resource: $0) }
  }
}
