import Consensus

/// A replica at one moment.
public struct ReplicaStatus: Sendable {
  /// Since it started.
  public struct Counts: Sendable {
    public var requests = 0
    public var viewChanges = 0
    public var droppedMessages = 0
    public var syncs: Int64 = 0
    public var syncNanoseconds: Int64 = 0
    public var logBytes: Int64 = 0
  }

  /// Another replica, as this one sees it.
  public struct Peer: Sendable {
    public var isHeard = false
    /// `false` while it recovers, or is no member yet.
    public var votes = false
    public var executed: UInt64?
    /// How often it sent what no honest replica sends.
    public var offences = 0
    /// Why it cannot be reached.
    public var failure: String?
  }

  public var mode: Replica.Mode
  /// Why its log cannot be written.
  public var failure: String?
  public var configuration: Configuration
  public var view: UInt64
  public var primary: ID
  public var executed: UInt64
  public var logHash: Hash
  public var stableCheckpoint: UInt64
  public var pendingRequests: Int
  public var sessions: Int
  public var counts: Counts
  public var peers: [ID: Peer] = [:]
  /// Against whom it holds evidence that the swarm has not recorded yet.
  public var accused: [ID]
  /// It has rested, and since then has executed only heartbeats and heard the same peers.
  public var isIdle: Bool

  init(_ host: ReplicaHost<some Application>) {
    let (replica, mesh) = (host.replica, host.mesh)
    (mode, failure, configuration, view) = (replica.mode, host.failure, replica.configuration, replica.target)
    (primary, executed, logHash) = (replica.primary, replica.executed, replica.logHash)
    (stableCheckpoint, pendingRequests) = (replica.stableCheckpoint, replica.pendingRequests)
    (sessions, counts, accused) = (replica.sessionCount, host.counts, replica.evidence.map(\.member))
    (counts.syncs, counts.syncNanoseconds, counts.logBytes) = host.log.totals.withLock { $0 }
    isIdle = host.isIdle
    counts.droppedMessages = mesh.dropped
    for id in mesh.contacts.map(\.id) where id != replica.id {
      let peer = replica.peers.first { $0.id == id }
      peers[id] = Peer(
        isHeard: peer.map(replica.hears) ?? false,
        votes: peer?.status.map { $0.signed.sender != Statement.outsider } ?? false, executed: peer?.status?.executed,
        offences: mesh.scores[id]?.offences ?? 0, failure: mesh.isLinked(id) ? nil : mesh.failures[id])
    }
  }
}

extension Replica.Mode {
  public var name: String {
    switch self {
    case .normal: "normal"
    case .viewChange: "changing view"
    case .syncing: "syncing"
    case .recovering: "recovering"
    case .learner: "learner"
    case .halted(.conflictingCertificates): "halted: conflicting certificates"
    case .halted(.stateDiffers): "halted: its state differs from the quorum's"
    case .halted(.signGuard): "halted: it would contradict itself"
    case .halted(.storageFailed): "halted: its log cannot be written"
    }
  }
}
