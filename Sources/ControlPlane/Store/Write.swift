import JSON
import Model

/// One write of a transaction.
public enum Write: Sendable {
  /// Stores a new resource; assigns its uid, generation 1 and time of creation.
  case create(Resource)
  /// Replaces `spec`, labels, annotations and finalizers; a non-empty `metadata.uid` must match the stored one.
  case update(Resource, expected: Int64? = nil)
  /// Replaces `status` only.
  case updateStatus(ResourceKey, uid: String? = nil, expected: Int64? = nil, status: JSON)
  /// Creates the resource, or replaces `spec`, labels and annotations of the stored one.
  case apply(Resource, expected: Int64? = nil)
  /// Deletes the resource, or marks it as deleted while it has finalizers.
  case delete(ResourceKey, uid: String? = nil, expected: Int64? = nil)
  /// Removes one finalizer; removes a deleted resource with its last one.
  case removeFinalizer(ResourceKey, String, uid: String? = nil)
  /// Writes nothing; fails unless the resource is at the revision (0: does not exist).
  case require(ResourceKey, revision: Int64)
  /// Sets the node and the status. No other write changes the node, except `mirror`.
  case place(ResourceKey, uid: String, expected: Int64? = nil, node: String?, status: JSON)
  /// Stores a resource of another store with its uid, generation and times. One that is already there keeps its status
  /// and its finalizers.
  case mirror(Resource)
  /// Removes the resource without waiting for its finalizers.
  case discard(ResourceKey, uid: String)

  public var key: ResourceKey {
    switch self {
    case .create(let resource), .update(let resource, _), .apply(let resource, _), .mirror(let resource): resource.key
    case .updateStatus(let key, _, _, _), .delete(let key, _, _), .removeFinalizer(let key, _, _),
      .require(let key, _), .place(let key, _, _, _, _), .discard(let key, _):
      key
    }
  }

  /// Whether it changes what is wanted, as opposed to what is known about it.
  public var isDeclaration: Bool {
    switch self {
    case .create, .update, .apply, .delete: true
    case .updateStatus, .removeFinalizer, .require, .place, .mirror, .discard: false
    }
  }
}

/// The outcome of a write.
public struct WriteOutcome: Sendable, Equatable {
  public enum Action: String, Sendable { case created, updated, removed, unchanged }

  public var action: Action
  /// The resource after the write, or its last state when it was removed; `nil` after a `require` of a missing
  /// resource.
  public var resource: Resource?

  public init(_ action: Action, _ resource: Resource?) {
    self.action = action
    self.resource = resource
  }
}

/// The rules of each write: pure, without revision and storage.
enum WriteRules {
  enum Step: Equatable {
    case unchanged
    case put(Resource)
    case remove(Resource)
  }

  /// - Parameters:
  ///   - current: the stored resource of the write's key.
  ///   - uid: generates the uid of a new resource.
  static func step(
    _ write: Write, current: Resource?, now: Timestamp, uid: () -> String
  ) throws(StoreError) -> Step {
    switch write {
    case .create(let resource):
      guard current == nil else { throw .alreadyExists(resource.key) }
      return .put(try created(resource, now, uid()))
    case .update(let resource, let expected):
      let uid = resource.metadata.uid.isEmpty ? nil : resource.metadata.uid
      let current = try existing(current, resource.key, uid: uid, expected: expected)
      return try replaced(current, by: resource, finalizers: resource.metadata.finalizers)
    case .updateStatus(let key, let uid, let expected, let status):
      var resource = try existing(current, key, uid: uid, expected: expected)
      if resource.status == status { return .unchanged }
      resource.status = status
      try checkDepth(status, "status")
      return .put(resource)
    case .apply(let resource, let expected):
      guard let current else {
        if let expected, expected != 0 { throw .conflict(resource.key, expected: expected, current: 0) }
        return .put(try created(resource, now, uid()))
      }
      if let expected, expected != current.metadata.revision {
        throw .conflict(resource.key, expected: expected, current: current.metadata.revision)
      }
      guard !current.isDeleting else { throw .deleting(resource.key) }
      return try replaced(current, by: resource, finalizers: current.metadata.finalizers)
    case .delete(let key, let uid, let expected):
      var resource = try existing(current, key, uid: uid, expected: expected)
      if resource.metadata.finalizers.isEmpty { return .remove(resource) }
      if resource.isDeleting { return .unchanged }
      resource.metadata.deletedAt = now
      resource.metadata.generation += 1
      return .put(resource)
    case .removeFinalizer(let key, let finalizer, let uid):
      var resource = try existing(current, key, uid: uid, expected: nil)
      guard let index = resource.metadata.finalizers.firstIndex(of: finalizer) else { return .unchanged }
      resource.metadata.finalizers.remove(at: index)
      return resource.isDeleting && resource.metadata.finalizers.isEmpty ? .remove(resource) : .put(resource)
    case .require(let key, let revision):
      let stored = current?.metadata.revision ?? 0
      guard stored == revision else { throw .conflict(key, expected: revision, current: stored) }
      return .unchanged
    case .place(let key, let uid, let expected, let node, let status):
      var resource = try existing(current, key, uid: uid, expected: expected)
      (resource.metadata.node, resource.status) = (node, status)
      try checkDepth(status, "status")
      return resource == current ? .unchanged : .put(resource)
    case .mirror(var resource):
      try check(resource)
      try checkDepth(resource.status, "status")
      guard let current else { return .put(resource) }
      _ = try existing(current, resource.key, uid: resource.metadata.uid, expected: nil)
      resource.status = current.status
      (resource.metadata.revision, resource.metadata.finalizers) =
        (current.metadata.revision, current.metadata.finalizers)
      return ResourceCodec.encode(resource) == ResourceCodec.encode(current) ? .unchanged : .put(resource)
    case .discard(let key, let uid):
      return .remove(try existing(current, key, uid: uid, expected: nil))
    }
  }

  private static func existing(
    _ current: Resource?, _ key: ResourceKey, uid: String?, expected: Int64?
  ) throws(StoreError) -> Resource {
    guard let current else { throw .notFound(key) }
    if let uid, uid != current.metadata.uid {
      throw .replaced(key, expected: uid, current: current.metadata.uid)
    }
    if let expected, expected != current.metadata.revision {
      throw .conflict(key, expected: expected, current: current.metadata.revision)
    }
    return current
  }

  private static func created(_ resource: Resource, _ now: Timestamp, _ uid: String) throws(StoreError) -> Resource {
    try check(resource)
    try checkDepth(resource.status, "status")
    var resource = resource
    resource.metadata.uid = uid
    resource.metadata.node = nil
    resource.metadata.generation = 1
    resource.metadata.createdAt = now
    resource.metadata.deletedAt = nil
    return resource
  }

  private static func replaced(
    _ current: Resource, by wanted: Resource, finalizers: [String]
  ) throws(StoreError) -> Step {
    try check(wanted)
    var resource = current
    resource.metadata.labels = wanted.metadata.labels
    resource.metadata.node = current.metadata.node
    resource.metadata.annotations = wanted.metadata.annotations
    resource.metadata.finalizers = finalizers
    if !isSame(wanted.spec, current.spec) || wanted.metadata.imageUpdates != current.metadata.imageUpdates {
      resource.spec = wanted.spec
      resource.metadata.generation += 1
    }
    if resource == current, ResourceCodec.encode(resource) == ResourceCodec.encode(current) { return .unchanged }
    return resource.isDeleting && finalizers.isEmpty ? .remove(resource) : .put(resource)
  }

  /// Compares strings by their bytes: `==` uses canonical equivalence, but a program or file name may depend on the
  /// exact bytes.
  private static func isSame(_ left: JSON, _ right: JSON) -> Bool {
    left == right && left.bytes(.canonical) == right.bytes(.canonical)
  }

  private static func check(_ resource: Resource) throws(StoreError) {
    let metadata = resource.metadata
    for (field, value) in [
      ("metadata.owner", metadata.owner), ("kind", resource.kind), ("metadata.name", metadata.name),
    ] {
      guard (1...StoreLimits.keyComponentBytesMax).contains(value.utf8.count) else {
        throw .invalid(
          field: field, problem: "has \(value.utf8.count) bytes", accepted: "1 to \(StoreLimits.keyComponentBytesMax)")
      }
    }
    guard metadata.labels.count <= StoreLimits.labelsMax + (metadata.node == nil ? 0 : 1) else {
      throw .tooLarge(what: "metadata.labels", size: metadata.labels.count, max: StoreLimits.labelsMax)
    }
    for (name, value) in metadata.labels {
      let size = max(name.utf8.count, value.utf8.count)
      guard size <= StoreLimits.labelBytesMax else {
        throw .tooLarge(what: "metadata.labels.\(name.prefix(80))", size: size, max: StoreLimits.labelBytesMax)
      }
    }
    guard metadata.finalizers.count <= StoreLimits.finalizersMax else {
      throw .tooLarge(what: "metadata.finalizers", size: metadata.finalizers.count, max: StoreLimits.finalizersMax)
    }
    try checkDepth(resource.spec, "spec")
  }

  private static func checkDepth(_ value: JSON, _ field: String) throws(StoreError) {
    guard value.depth(upTo: StoreLimits.jsonDepthMax) <= StoreLimits.jsonDepthMax else {
      throw .invalid(
        field: field, problem: "is nested too deeply", accepted: "up to \(StoreLimits.jsonDepthMax) levels")
    }
  }
}
