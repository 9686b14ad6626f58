import CommonSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model

/// A cell, process or volume that is translated into objects of Kubernetes.
///
/// It is either a stored resource of that kind, or derived from a machine (see ``MachineParts``). A derived part has the
/// machine's key, so it cannot be a `Typed` of its own kind.
struct Part<Kind: ResourceKind>: ResourceView {
  let untyped: Resource

  init(_ resource: Typed<Kind>) { untyped = resource.untyped }

  /// Returns `nil` if the resource is of another kind.
  init?(_ resource: Resource) {
    guard let typed = Typed<Kind>(resource) else { return nil }
    self.init(typed)
  }

  /// Derives a part from a machine.
  ///
  /// - Parameter keyKind: The kind in the part's key, which keeps several parts of one machine apart.
  init(of machine: Typed<V1.Machine>, keyKind: String = V1.Machine.kind, spec: Kind.Spec, status: JSON = [:]) {
    var resource = machine.untyped
    resource.kind = keyKind
    resource.spec = spec.json
    resource.status = status
    untyped = resource
  }

  var spec: Kind.Spec { Kind.Spec(untyped.spec) }
  var status: Kind.Status { Kind.Status(untyped.status) }
  var metadata: Metadata { untyped.metadata }
  var key: ResourceKey { untyped.key }
  var isDeleting: Bool { untyped.isDeleting }
  var phase: String? { untyped.phase }
}

/// A resource of any kind, typed or not. The extensions read only what all kinds have.
protocol ResourceView {
  var untyped: Resource { get }
}

extension Resource: ResourceView {
  var untyped: Resource { self }
}

extension Typed: ResourceView {}
