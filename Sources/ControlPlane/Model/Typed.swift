import JSON

/// A kind of resource with the types of its spec and status, such as `V1.Cell`. `make generate` writes the conformances.
public protocol ResourceKind: Sendable {
  associatedtype Spec: Fields
  associatedtype Status: Fields

  /// The value of the field `kind`, such as `Cell`.
  static var kind: String { get }
}

extension ResourceKind {
  /// Returns the key of the resource of this kind with that owner and name.
  public static func key(owner: String, name: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: kind, name: name)
  }
}

/// A stored resource whose kind is known at compile time, so that its spec and status have the types of that kind.
///
/// This is the only typed view of a resource. Code that is about one kind takes a `Typed` of that kind, and code that
/// treats all kinds alike takes a ``Resource``.
public struct Typed<Kind: ResourceKind>: Sendable, Equatable {
  /// The same resource, for the code that treats all kinds alike.
  public private(set) var untyped: Resource

  /// Returns `nil` if the resource is of another kind.
  public init?(_ resource: Resource) {
    guard resource.kind == Kind.kind else { return nil }
    untyped = resource
  }

  /// Converts a resource that can only be of this kind, such as the argument of one of the kind's own hooks.
  public init(expecting resource: Resource) {
    assert(resource.kind == Kind.kind, "\(resource.key) was read as a \(Kind.kind)")
    untyped = resource
  }

  public init(metadata: Metadata, spec: Kind.Spec) {
    untyped = Resource(kind: Kind.kind, metadata: metadata, spec: spec.json)
  }

  public var spec: Kind.Spec {
    get { Kind.Spec(untyped.spec) }
    set { untyped.spec = newValue.json }
  }

  public var status: Kind.Status {
    get { Kind.Status(untyped.status) }
    set { untyped.status = newValue.json }
  }

  public var metadata: Metadata {
    get { untyped.metadata }
    set { untyped.metadata = newValue }
  }

  public var key: ResourceKey { untyped.key }
  public var isDeleting: Bool { untyped.isDeleting }
  public var phase: String? { untyped.phase }
  public var observedGeneration: Int64 { untyped.observedGeneration }
}
