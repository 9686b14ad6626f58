import Bytes
import Crypto
import JSON
import KubernetesClient
import Model

/// The kinds of objects that cells and volumes become, in the order in which they are written.
enum ObjectKind: Comparable, CaseIterable {
  case policy, secret, claim, service, slice, pod

  var type: ResourceType {
    switch self {
    case .policy: .networkPolicy
    case .secret: .secret
    case .claim: .persistentVolumeClaim
    case .service: .service
    case .slice: ResourceType("discovery.k8s.io/v1", "EndpointSlice", "endpointslices")
    case .pod: .pod
    }
  }

  /// Where a cluster has it.
  func type(in tenancy: Tenancy) -> ResourceType {
    self == .slice && tenancy.minorVersion < 21
      ? ResourceType("discovery.k8s.io/v1beta1", type.kind, type.plural) : type
  }
}

struct ObjectKey: Hashable, Comparable, CustomStringConvertible {
  var kind: ObjectKind
  var name: String

  init(_ kind: ObjectKind, _ name: String) { (self.kind, self.name) = (kind, name) }

  static func < (left: Self, right: Self) -> Bool { (left.kind, left.name) < (right.kind, right.name) }
  var description: String { "\(kind.type.kind) \(name)" }

  /// Reads ``description``.
  init?(_ text: Substring) {
    let words = text.split(separator: " ")
    guard words.count == 2, let kind = ObjectKind.allCases.first(where: { $0.type.kind == words[0] }) else {
      return nil
    }
    self.init(kind, String(words[1]))
  }

  /// Of a Secret, a Config, or the credentials for a registry.
  init(values key: ResourceKey) { self.init(.secret, Names.object(key.name, key.owner, key.kind, key.name)) }
  init(claimOf volume: some ResourceView) {
    let metadata = volume.untyped.metadata
    self.init(.claim, Names.object(metadata.name, metadata.uid))
  }
}

/// An object as we want it. A member that is `null` must be absent.
struct Manifest: Equatable {
  static let part = "cells"

  let key: ObjectKey
  let json: JSON

  init(_ kind: ObjectKind, metadata: JSON, _ body: JSONObject) {
    key = ObjectKey(kind, metadata["name"].text)
    json = JSON.object(body).with(["metadata": metadata])
  }

  /// For `create`.
  var whole: JSON { Self.withoutNulls(json) }

  private static func withoutNulls(_ json: JSON) -> JSON {
    guard let members = json.objectValue?.members else { return json }
    return .object(
      JSONObject(uniqueMembers: members.filter { !$0.value.isNull }.map { .init($0.name, withoutNulls($0.value)) }))
  }

  /// A merge patch (RFC 7386) that brings an object in line; `nil`: it is. What others have added stays.
  func patch(for object: JSON) -> JSON? {
    func replacing(_ stored: JSON?, by wanted: JSON?, where isOurs: (String) -> Bool) -> JSON {
      let stale = stored.fields.filter { wanted?[$0.name] == nil && isOurs($0.name) }
      return .object(JSONObject(uniqueMembers: wanted.fields + stale.map { .init($0.name, .null) }))
    }
    let (stored, wanted) = (object["metadata"], json["metadata"] ?? [:])
    let labels = replacing(stored?["labels"], by: wanted["labels"]) { $0.contains("aether/") }
    var patch: JSON =
      switch key.kind {
      // Anything else needs a new pod.
      case .pod: [:]
      case .claim: ["spec": json["spec"]?.members("resources") ?? [:]]
      case .secret: ["data": replacing(object["data"], by: json["data"]) { _ in true }]
      case .policy, .service, .slice: json.members("spec", "endpoints")
      }
    if key.kind == .claim, object.claimedBytes >= json.claimedBytes { patch = [:] }
    patch = patch.with(["metadata": wanted.members("annotations").with(["labels": labels])])
    guard !Self.holds(patch, in: object, isExact: key.kind == .policy) else { return nil }
    return patch.with(["metadata": patch["metadata"]?.with(["uid": stored?["uid"]])])
  }

  /// - Parameter isExact: items of lists have no defaults that the server adds.
  private static func holds(_ wanted: JSON, in stored: JSON?, isExact: Bool) -> Bool {
    switch wanted {
    case .null: stored == nil || stored == .null || stored == []
    case .object(let object): object.members.allSatisfy { holds($0.value, in: stored?[$0.name], isExact: isExact) }
    case .array(let items) where !isExact:
      items.count == stored.items.count && zip(items, stored.items).allSatisfy { holds($0, in: $1, isExact: false) }
    default: wanted == stored
    }
  }
}

extension JSON {
  /// Of an object of Kubernetes: when its grace period ends, if it is being deleted.
  var deletionDeadline: Timestamp? { Timestamp((self["metadata"]?["deletionTimestamp"]).text) }
  var claimedBytes: Int64 { Amount.parse(self["spec"]?["resources"]?["requests"]?["storage"]) ?? 0 }

  func annotation(_ name: String) -> String? { self["metadata"]?["annotations"]?[name]?.stringValue }
  func condition(_ type: String) -> JSON? { (self["status"]?["conditions"]).items.first { $0["type"].text == type } }
}

/// Quantities as Kubernetes writes them, with more suffixes than ours.
enum Amount {
  private static let factors: [Substring: Double] = [
    "": 1, "n": 1e-9, "u": 1e-6, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15, "E": 1e18,
    "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50, "Ei": 0x1p60,
  ]

  /// - Parameter scale: 1000 for millicores.
  /// - Returns: at most 2^50, so that sums do not overflow.
  static func parse(_ json: JSON?, scale: Double = 1) -> Int64? {
    let text = json?.stringValue ?? json?.text() ?? ""
    let digits = text.prefix { !$0.isLetter }
    let value = factors[text.dropFirst(digits.count)].flatMap { factor in Double(digits).map { $0 * factor } }
    guard let value = value ?? Double(text), value >= 0 else { return nil }
    return Int64(min(value * scale, 0x1p50).rounded())
  }
}

/// What cells refer to, as far as it exists.
enum Supply: Sendable, Equatable {
  /// Of a Secret or Config. `salt` keeps a digest from revealing them to those who may only read pods.
  case values([String: Secret], salt: String)
  case credentials(username: String, password: Secret)
  /// `spec` of a Network.
  case network(JSON)
  /// Of a pod or deployment, which holds for its replicas.
  case placement(Placement?)
  case missing

  /// The kind in the keys of credentials, whose names are those of registries.
  static let registry = "Registry"

  func manifest(_ key: ResourceKey, _ tenancy: Tenancy) -> Manifest? {
    let metadata = tenancy.metadata(ObjectKey(values: key).name, part: Manifest.part, of: key)
    switch self {
    case .values(let values, _):
      let data = JSON(strings: values.mapValues { Base64.encode($0.exposed()) })
      return Manifest(.secret, metadata: metadata, ["type": "Opaque", "data": data])
    case .credentials(let username, let password):
      let entry: JSON = ["auth": .string(Base64.encode(Array("\(username):".utf8) + password.exposed()))]
      let file: JSON = ["auths": [key.name: entry]]
      let data: JSON = [".dockerconfigjson": .string(Base64.encode(file.bytes()))]
      return Manifest(.secret, metadata: metadata, ["type": "kubernetes.io/dockerconfigjson", "data": data])
    case .network, .placement, .missing: return nil
    }
  }
}
