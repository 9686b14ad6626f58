import Async
import Bytes
import Control
import DevicesSchema
import Gateway
import JSON
import Model

/// What a token allows.
struct TokenTerms: Sendable {
  var id = ""
  /// Derived from the token, which is not stored.
  var key: [UInt8] = []
  let owner: String
  /// The one device that it is for.
  let name: String?
  var uid: WorkloadID?
  /// Of the user who made it.
  var tenure: String?
  let prefix: String
  let labels: [String: String]
  let uses: Int
  /// Uses by devices that have since been deleted, or enrolled again. The others are stored with their keys.
  var released = 0
  let createdAt: Timestamp
  let expiresAt: Timestamp

  init(request: JSON, owner: String, now: Timestamp) throws(APIError) {
    var reader = try FieldReader(request, path: "")
    self.owner = owner
    let start = try reader.optionalString("prefix")
    (name, prefix) = (try reader.optionalString("name"), start ?? "")
    labels = try reader.stringMap("labels")
    uses = try reader.number("uses", 1...100_000) ?? 1
    createdAt = now
    expiresAt = now + (try reader.duration("for", 1000 ... .max, accepted: "1s to 365d") ?? .seconds(3600))
    try reader.refuseUnknown()
    if let name {
      try DeviceKind.checkName(name, field: "name")
      guard start == nil else { throw .invalid("prefix", "is given with name", accepted: "one of the two") }
      guard uses == 1 else { throw .invalid("uses", "is \(uses)", accepted: "1 for a token with a name") }
    }
    guard start != "", prefix.utf8.count <= 40, DeviceKind.isName(prefix + "0") else {
      throw .invalid(
        "prefix", "is \"\(prefix.prefix(80))\"", accepted: "1 to 40 of a-z, A-Z, 0-9, _ and -, not starting with -")
    }
    let device = Resource(kind: V1.Device.kind, metadata: Metadata(name: "device", owner: owner, labels: labels))
    do { try DeviceKind.definition.check(device, previous: nil) } catch {
      throw error.inside("metadata") ?? error
    }
  }

  func json(used: Int) -> JSON {
    let members: JSON = [
      "id": .string(id),
      "labels": .object(JSONObject(labels.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })),
      "uses": .integer(Int64(uses)), "used": .integer(Int64(used)), "createdAt": .string(createdAt.description),
      "expiresAt": .string(expiresAt.description),
    ]
    return members.with(["name": name.map(JSON.string), "prefix": prefix.isEmpty ? nil : .string(prefix)])
  }

  var stored: JSON {
    json(used: released).with([
      "key": .string(Hex.encode(key)), "owner": .string(owner), "uid": uid.map(JSON.string),
      "tenure": tenure.map(JSON.string),
    ])
  }

  init?(stored: JSON) {
    guard let id = stored["id"]?.stringValue, let owner = stored["owner"]?.stringValue,
      let keyText = stored["key"]?.stringValue, let key = try? Hex.decode(keyText),
      let labels = stored["labels"]?.objectValue, let uses = stored["uses"]?.integerValue,
      let released = stored["used"]?.integerValue,
      let createdAt = stored["createdAt"]?.stringValue.flatMap(Timestamp.init),
      let expiresAt = stored["expiresAt"]?.stringValue.flatMap(Timestamp.init)
    else { return nil }
    self.id = id
    self.key = key
    self.owner = owner
    name = stored["name"]?.stringValue
    uid = stored["uid"]?.stringValue
    tenure = stored["tenure"]?.stringValue
    prefix = stored["prefix"]?.stringValue ?? ""
    self.labels = labels.members.reduce(into: [:]) { $0[$1.name] = $1.value.stringValue }
    self.uses = Int(uses)
    self.released = Int(released)
    self.createdAt = createdAt
    self.expiresAt = expiresAt
  }
}

final class Token: @unchecked Sendable {
  // Sendable: confined to the hub.

  var terms: TokenTerms
  var used: Int
  /// The devices that got a key for it and have not used that yet, and when, by the loop's clock.
  var claims: [WorkloadID: UInt64] = [:]
  /// Uses that are counted, and not stored yet.
  var beginning = 0
  var sessions: Set<UInt64> = []
  var messages = TokenBucket()

  init(_ terms: TokenTerms) {
    self.terms = terms
    used = terms.released
  }

  var isUsedUp: Bool { used >= terms.uses }
  var json: JSON { terms.json(used: used) }

  func problem(at now: Timestamp, _ access: Access?) -> String? {
    if access?.lasts(terms.tenure) == false {
      return "its token is no longer valid: its creator's permissions have ended"
    }
    return terms.expiresAt <= now
      ? "its token has expired" : isUsedUp && claims.isEmpty && beginning == 0 ? "its token is used up" : nil
  }
}
