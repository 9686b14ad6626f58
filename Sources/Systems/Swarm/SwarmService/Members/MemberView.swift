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

  /// Whether the member is up to date as far as it knows, and votes.
  var isOrdering: Bool { [.normal, .viewChange].contains(status.mode) }

  /// Whether the member has halted because it could not write its log.
  var hasStorageFailed: Bool { status.mode == .halted(.storageFailed) }
}

extension [MemberView] {
  /// The member that has executed the most slots.
  var newest: MemberView? { self.max { $0.state.height < $1.state.height } }

  /// Whether a quorum may have decided something that none of these members knows of. That is so unless one of them
  /// is ordering, and those that are make a quorum with the members that they hear.
  var mayBeStale: Bool {
    guard let status = filter(\.isOrdering).newest?.status else { return true }
    var presentWeight: UInt64 = 0
    for member in status.configuration.members {
      let local = first(where: { $0.host.setup.id == member.id })
      let isHeard = status.peers[member.id].map { $0.isHeard && $0.votes } ?? false
      if local?.isOrdering ?? isHeard { presentWeight += member.weight }
    }
    return !status.configuration.isQuorum(presentWeight)
  }
}
