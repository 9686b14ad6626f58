import Consensus
import Governance
import Replication

typealias MemberHost = ReplicaHost<SwarmApplication>

/// A member on this node, with its status and its copy of the swarm's state at one moment.
package struct MemberView: Sendable {
  package var name: String
  var host: MemberHost
  package var status: ReplicaStatus
  package var state: SwarmState

  /// Whether the member takes part in ordering, and hears a quorum.
  var canDecide: Bool {
    let heard = status.configuration.members.filter { member in
      member.id == host.setup.id || status.peers[member.id].map { $0.isHeard && $0.votes } == true
    }
    return status.mode == .normal && status.configuration.isQuorum(heard.reduce(0) { $0 + $1.weight })
  }

  /// Whether the member has halted because it could not write its log.
  var hasStorageFailed: Bool { status.mode == .halted(.storageFailed) }
}

extension [MemberView] {
  /// The member that has executed the most slots.
  var newest: MemberView? { self.max { $0.state.height < $1.state.height } }
}
