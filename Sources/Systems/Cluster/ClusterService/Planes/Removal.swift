import Async
import ClusterAPI
import ClusterSchema
import Etcd
import EtcdStore
import Gateway
import Logging
import Model
import Store
import System

/// Keeps a removed control plane out of the cluster. Removals are recorded in etcd, because a missing Node proves
/// nothing: a restored store lacks the nodes that joined after the backup.
struct Removal: Sendable {
  /// How long a removed control plane waits for its workloads to move and stop.
  static let leaveTime = Duration.seconds(30)

  let context: ServiceContext
  let etcd: EtcdStore

  private var state: String { context.folders.state }
  private func key(_ uid: String) -> [UInt8] { Array("\(etcd.prefix)removed/\(uid)".utf8) }

  /// Returns the error with which a removed control plane refuses to start.
  static func refusal(of name: String) -> APIError {
    APIError(
      .failedPrecondition,
      "the control plane \(name) was removed from its cluster; run `aetherd end-work`, and move its state directory away "
        + "before this host joins again")
  }

  /// Records the removal of a control plane in etcd. It does nothing for a worker.
  func record(_ node: Typed<V1.Node>) async throws {
    guard node.isControlPlane else { return }
    try await etcd.client.txn(then: [.put(key(node.metadata.uid), [])])
  }

  /// Returns whether this control plane was removed. The record alone is no proof, since it is written before the Node
  /// is deleted and that deletion may have failed.
  private func isRemoved() async throws -> Bool {
    guard let saved = try SavedNode.read(in: state), let uid = saved.uid else { return false }
    let node = try await context.store.find(NodeRecord.key(saved.name))
    guard node?.metadata.uid != uid || node?.isDeleting == true else { return false }
    return try await etcd.client.get(key(uid)) != nil
  }

  /// Does nothing unless this control plane was removed. In that case it erases the cluster's keys, removes the tunnel,
  /// records the departure, and throws.
  func requireMembership() async throws {
    guard try await isRemoved(), var saved = try SavedNode.read(in: state) else { return }
    let paths =
      context.membership.files.groups.flatMap(\.paths) + [Joining.clusterKey, "cluster/wireguard.key", "routes.plan"]
    for path in paths where Files.exists("\(state)/\(path)") { try Files.removeTree("\(state)/\(path)") }
    OverlayNode.removeTunnel(state: state)
    saved.isRemoved = true
    try await saved.write(in: state)
    if let uid = saved.uid { await EtcdAccess(context: context, etcd: etcd).noteDeparture(of: uid) }
    throw Self.refusal(of: saved.name)
  }

  /// Records the removals of control planes, and restarts the daemon if this one is removed. It runs until the task is
  /// cancelled.
  func follow() async {
    await context.store.follow(ChangeFilter(kind: NodeRecord.kind), logger: Logger("cluster")) {
      try await leaveIfRemoved()
    } take: { changes in
      let deleted = changes.map { Typed<V1.Node>(expecting: $0.resource) }.filter(\.isDeleting)
      for node in deleted { try await record(node) }
      if !deleted.isEmpty { try await leaveIfRemoved() }
    }
  }

  /// Restarts the daemon if this control plane was removed, after waiting up to ``leaveTime`` for its workloads to go.
  private func leaveIfRemoved() async throws {
    guard try await isRemoved() else { return }
    let selector = try LabelSelector("\(Metadata.nodeLabel)=\(context.membership.node ?? "")")
    let deadline = ContinuousClock.now + Self.leaveTime
    repeat {
      try await Task.sleep(for: .seconds(1))
    } while try await hasWorkloads(matching: selector) && .now < deadline
    context.restart("since this control plane was removed")
  }

  private func hasWorkloads(matching selector: LabelSelector) async throws -> Bool {
    for kind in context.services.flatMap({ type(of: $0).kinds }) where kind.definition.site.isNode {
      if try await !context.store.list(kind: kind.definition.kind, selector: selector, limit: 1).items.isEmpty {
        return true
      }
    }
    return false
  }
}
