import AgentsSchema
import Model

/// The newest version of an agent's resource that this node has seen, and its parsed specification.
final class Declaration {
  /// How a version of the resource differs from the one before.
  enum Change {
    /// The version is not newer, or belongs to another agent of the same name.
    case ignored
    /// The specification is the same, as after a write of the status.
    case sameGeneration
    case newGeneration
  }

  private(set) var resource: Typed<V1.Agent>
  private(set) var spec: AgentSpec

  init(_ resource: Typed<V1.Agent>) throws {
    self.resource = resource
    spec = try AgentSpec(resource.spec.json)
  }

  var desired: DesiredState {
    var desired = spec.desired
    desired.generation = resource.metadata.generation
    return desired
  }

  /// Stores a version of the resource if it is newer. The last valid specification stays in place of an invalid one.
  func update(to new: Typed<V1.Agent>) -> Change {
    guard new.metadata.uid == resource.metadata.uid, new.metadata.revision > resource.metadata.revision else {
      return .ignored
    }
    let isNewGeneration = new.metadata.generation != resource.metadata.generation
    resource = new
    guard isNewGeneration else { return .sameGeneration }
    spec = (try? AgentSpec(new.spec.json)) ?? spec
    return .newGeneration
  }
}
