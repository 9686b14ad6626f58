import JSON
import Model

/// A resource as a client has read it from the API, whose kind is known at compile time.
///
/// It is to `V1.Resource` what ``Typed`` is to a stored resource.
public struct Fetched<Kind: ResourceKind>: Sendable, Equatable {
  /// The same resource, for the code that treats all kinds alike.
  public private(set) var untyped: V1.Resource

  /// Returns `nil` if the resource is of another kind.
  public init?(_ resource: V1.Resource) {
    guard resource.kind == Kind.kind else { return nil }
    untyped = resource
  }

  /// Converts the answer of a route that only returns resources of this kind.
  ///
  /// The answer comes from another program, so a wrong kind is not asserted: its fields read as absent.
  public init(answer: V1.Resource) {
    untyped = answer
  }

  public init(answer: JSON) {
    untyped = V1.Resource(answer)
  }

  public var spec: Kind.Spec {
    get { Kind.Spec(untyped.spec) }
    set { untyped.spec = newValue.json }
  }

  public var status: Kind.Status { Kind.Status(untyped.status) }
  public var metadata: V1.Resource.Metadata { untyped.metadata }
  /// Whether the status is about the latest spec.
  public var isObserved: Bool { untyped.isObserved }
}
