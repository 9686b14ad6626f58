import ContainersSchema
import JSON
import Model

/// A deployment or a pod, for the code that handles both.
enum ReplicatedWorkload: Sendable {
  case deployment(Typed<V1.Deployment>)
  case pod(Typed<V1.Pod>)

  /// Returns `nil` if the resource is of another kind.
  init?(_ resource: Resource) {
    if let deployment = Typed<V1.Deployment>(resource) {
      self = .deployment(deployment)
    } else if let pod = Typed<V1.Pod>(resource) {
      self = .pod(pod)
    } else {
      return nil
    }
  }

  /// Converts a resource that can only be a deployment or a pod, such as the argument of one of their hooks.
  init(expecting resource: Resource) {
    self = Self(resource) ?? .deployment(Typed(expecting: resource))
  }

  var untyped: Resource {
    switch self {
    case .deployment(let deployment): deployment.untyped
    case .pod(let pod): pod.untyped
    }
  }

  var spec: any ReplicatedSpec {
    switch self {
    case .deployment(let deployment): deployment.spec
    case .pod(let pod): pod.spec
    }
  }

  var status: any ReplicatedStatus {
    switch self {
    case .deployment(let deployment): deployment.status
    case .pod(let pod): pod.status
    }
  }

  /// The template in the spec.
  var template: any ReplicaTemplate { template(from: untyped.spec) }

  /// Returns the template of a revision in the history.
  func template(of revision: V1.Revision) -> (any ReplicaTemplate)? {
    status.templates[revision.template].map(template(from:))
  }

  private func template(from json: JSON) -> any ReplicaTemplate {
    switch self {
    case .deployment: DeploymentTemplate(json)
    case .pod: PodTemplate(json)
    }
  }

  /// The cells of a replica of the template in the spec.
  var declaredCells: [Typed<V1.Cell>] { type(of: template).parts(of: untyped).compactMap(\.cell) }

  /// The names of a pod's containers, with the init containers last. A deployment has none.
  var containerNames: [String] {
    guard case .pod(let pod) = self else { return [] }
    return pod.spec.containers.map(\.name) + pod.spec.initContainers.map(\.name)
  }

  var key: ResourceKey { untyped.key }
  var metadata: Metadata { untyped.metadata }
  var isDeleting: Bool { untyped.isDeleting }
  var phase: String? { untyped.phase }
}
