import CommonSchema
import Gateway
import Model
import SwarmSchema
import Synchronization

/// The newest version of a Swarm resource that this node has seen in the store.
final class SwarmResource: Sendable {
  let key: ResourceKey
  private let resource: Mutex<Typed<V1.Swarm>>
  private let rounds: Rounds

  init(_ resource: Typed<V1.Swarm>, rounds: Rounds) {
    key = resource.key
    self.resource = Mutex(resource)
    self.rounds = rounds
  }

  var current: Typed<V1.Swarm> { resource.withLock { $0 } }

  /// Whether a user has stopped the swarm with `spec.stopped`.
  var isSuspended: Bool { current.spec.stopped == true }

  /// Whether the store has recorded that the swarm has files.
  var wasFounded: Bool { current.status.dataOn != nil }

  /// Keeps a version if it is newer than the current one, and then starts a round.
  func update(_ new: Typed<V1.Swarm>) {
    let isNewer = resource.withLock { resource in
      guard new.metadata.revision > resource.metadata.revision else { return false }
      resource = new
      return true
    }
    if isNewer { rounds.wake() }
  }

  /// Returns whether this swarm has created the Agent, and still guards it.
  func owns(_ agent: Resource) -> Bool {
    agent.metadata.approval == "swarm/" + key.name
      && agent.metadata.annotations[Gateway.madeByApprover] == current.metadata.uid
  }
}
