import JSON

/// A declared object of any kind: its desired state (`spec`), observed state (`status`) and identity (`metadata`).
///
/// The generic form that is stored, served and watched. ``Typed`` gives `spec` and `status` the types of one kind.
public struct Resource: Sendable, Equatable {
  public static let apiVersion = "aether/v1"

  public var kind: String
  public var metadata: Metadata
  /// The desired state. Changes increment `metadata.generation`.
  public var spec: JSON
  /// The observed state: `phase`, `conditions`, `observedGeneration` and fields of the kind. Never changes
  /// `generation`.
  public var status: JSON

  public init(kind: String, metadata: Metadata, spec: JSON = [:], status: JSON = [:]) {
    self.kind = kind
    self.metadata = metadata
    self.spec = spec
    self.status = status
  }

  public var key: ResourceKey { ResourceKey(owner: metadata.owner, kind: kind, name: metadata.name) }
  /// Deletion was requested; the resource is removed when `metadata.finalizers` is empty.
  public var isDeleting: Bool { metadata.deletedAt != nil }
  public var phase: String? { status["phase"]?.stringValue }
  public var observedGeneration: Int64 { status["observedGeneration"]?.integerValue ?? 0 }
}

/// The identity of a resource. Keys are ordered by the bytes of owner, kind and name, so that the resources of an owner
/// are one key range; only keys with the same bytes are equal (``ExactString``).
public struct ResourceKey: Sendable, Hashable, Comparable, CustomStringConvertible {
  public var owner: String
  public var kind: String
  public var name: String

  public init(owner: String, kind: String, name: String) {
    self.owner = owner
    self.kind = kind
    self.name = name
  }

  public static func == (left: ResourceKey, right: ResourceKey) -> Bool {
    left.name.isExactly(right.name) && left.kind.isExactly(right.kind) && left.owner.isExactly(right.owner)
  }

  public static func < (left: ResourceKey, right: ResourceKey) -> Bool {
    (ExactString(left.owner), ExactString(left.kind), ExactString(left.name))
      < (ExactString(right.owner), ExactString(right.kind), ExactString(right.name))
  }

  public var description: String { "\(owner):\(kind)/\(name)" }
}

public struct Metadata: Sendable, Equatable {
  /// One or more components joined by `/` (see ``ResourceName``); unique per owner and kind.
  public var name: String
  /// The user that the resource belongs to: the `sub` claim of the token that created it.
  public var owner: String
  public var labels: [String: String]
  public var annotations: [String: String]
  /// Set once at creation; a resource that is recreated under the same name gets a new one.
  public var uid: String
  /// Starts at 1 and is incremented by each change of `spec`, `deletedAt` or ``imageUpdates``.
  public var generation: Int64
  /// The store's revision of the last write to this resource; used for optimistic concurrency control.
  public var revision: Int64
  public var createdAt: Timestamp
  public var deletedAt: Timestamp?
  /// Names of those that must finish their cleanup before the resource is removed.
  public var finalizers: [String]

  public init(
    name: String, owner: String, labels: [String: String] = [:], annotations: [String: String] = [:],
    uid: String = "", generation: Int64 = 0, revision: Int64 = 0, createdAt: Timestamp = Timestamp(milliseconds: 0),
    deletedAt: Timestamp? = nil, finalizers: [String] = []
  ) {
    self.name = name
    self.owner = owner
    self.labels = labels
    self.annotations = annotations
    self.uid = uid
    self.generation = generation
    self.revision = revision
    self.createdAt = createdAt
    self.deletedAt = deletedAt
    self.finalizers = finalizers
  }
}

extension Metadata {
  /// An annotation of resources that another one makes and replaces, with its kind and name. Only the daemon sets it.
  public static let madeBy = "aether/made-by"
  /// An annotation of a resource that belongs to the connection of a command in the foreground.
  public static let attachedRun = "aether/run"
  /// An annotation that only the daemon sets: how often an apply has found other images under the same names.
  public static let imageUpdatesAnnotation = "aether/image-updates"

  /// A change asks for new work, as one of `spec` does.
  public var imageUpdates: Int {
    get { annotations[Self.imageUpdatesAnnotation].flatMap { UInt32($0) }.map { Int($0) } ?? 0 }
    set { annotations[Self.imageUpdatesAnnotation] = newValue > 0 ? String(newValue) : nil }
  }
}

extension Resource {
  public var json: JSON {
    var metadata: JSONObject = ["name": .string(metadata.name), "owner": .string(self.metadata.owner)]
    if !self.metadata.labels.isEmpty { metadata["labels"] = Resource.json(self.metadata.labels) }
    var plain = self.metadata
    metadata["approval"] = plain.approval.take().map { .string($0) }
    metadata["placement"] = plain.declaredPlacement.take()
    if !plain.annotations.isEmpty { metadata["annotations"] = Resource.json(plain.annotations) }
    metadata["uid"] = .string(self.metadata.uid)
    metadata["generation"] = .integer(self.metadata.generation)
    metadata["revision"] = .integer(self.metadata.revision)
    metadata["createdAt"] = .string(self.metadata.createdAt.description)
    if let deletedAt = self.metadata.deletedAt { metadata["deletedAt"] = .string(deletedAt.description) }
    if !self.metadata.finalizers.isEmpty {
      metadata["finalizers"] = .array(self.metadata.finalizers.map { .string($0) })
    }
    return [
      "apiVersion": .string(Resource.apiVersion), "kind": .string(kind), "metadata": .object(metadata), "spec": spec,
      "status": status,
    ]
  }

  private static func json(_ map: [String: String]) -> JSON {
    .object(JSONObject(map.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }

  /// Parses the form that ``json`` writes. Clients send the same form, in which only `kind`, `metadata.name` and `spec`
  /// are required.
  ///
  /// - Throws: ``APIError`` `invalid` that names the first invalid field.
  public init(json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    let apiVersion = try reader.optionalString("apiVersion") ?? Resource.apiVersion
    guard apiVersion == Resource.apiVersion else {
      throw .invalid("apiVersion", "is \"\(apiVersion)\"", accepted: Resource.apiVersion)
    }
    kind = try reader.string("kind")
    var meta = try FieldReader(try reader.required("metadata"), path: "metadata")
    metadata = Metadata(name: try meta.string("name"), owner: try meta.optionalString("owner") ?? "")
    metadata.labels = try meta.stringMap("labels")
    metadata.annotations = try meta.stringMap("annotations")
    if let approval = try meta.optionalString("approval") { metadata.approval = approval }
    if let placement = try meta.optionalObject("placement") { metadata.declaredPlacement = placement }
    metadata.uid = try meta.optionalString("uid") ?? ""
    metadata.generation = try meta.optionalInteger("generation") ?? 0
    metadata.revision = try meta.optionalInteger("revision") ?? 0
    if let text = try meta.optionalString("createdAt") {
      metadata.createdAt = try Resource.timestamp(text, "metadata.createdAt")
    }
    if let text = try meta.optionalString("deletedAt") {
      metadata.deletedAt = try Resource.timestamp(text, "metadata.deletedAt")
    }
    metadata.finalizers = try meta.stringArray("finalizers")
    try meta.refuseUnknown()
    spec = try reader.optionalObject("spec") ?? [:]
    status = try reader.optionalObject("status") ?? [:]
    try reader.refuseUnknown()
  }

  private static func timestamp(_ text: String, _ field: String) throws(APIError) -> Timestamp {
    guard let value = Timestamp(text) else {
      throw .invalid(field, "is \"\(text)\"", accepted: "an RFC 3339 time such as 2026-01-31T12:00:00.000Z")
    }
    return value
  }
}
