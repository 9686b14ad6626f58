import ClusterAPI
import ClusterSchema
import Crypto
import Etcd
import EtcdStore
import Gateway
import Logging
import Model
import Store
import System

/// Ends a removed control plane's access to etcd. In a managed etcd it removes the member. In an external one it deletes
/// the user, which each control plane records there.
struct EtcdAccess: Sendable {
  /// The finalizer that keeps the Node of a removed control plane until its etcd user is deleted.
  private static let finalizer = "aether/etcd-user"
  /// How long a running control plane gets to stop its workloads and erase its keys, for which it needs etcd.
  private static let leaveTime = Removal.leaveTime + .seconds(15)
  /// How often the user's name is checked, since a renewed certificate may have another name.
  private static let recordInterval = Duration.seconds(10)

  let context: ServiceContext
  let etcd: EtcdStore
  private let logger = Logger("cluster")

  init(context: ServiceContext, etcd: EtcdStore) {
    self.context = context
    self.etcd = etcd
  }

  private func key(ofUser node: String) -> [UInt8] { Array("\(etcd.prefix)users/\(node)".utf8) }
  private func key(ofDeparture uid: String) -> [UInt8] { Array("\(etcd.prefix)left/\(uid)".utf8) }

  /// Returns the etcd user that a control plane has recorded. It is empty for one without a certificate, and `nil` for
  /// one of version 0.1.0.
  private func user(of node: String) async throws -> String? {
    try await etcd.client.get(key(ofUser: node)).map { String(decoding: $0.value, as: UTF8.self) }
  }

  // MARK: On each control plane

  /// Keeps this control plane's user recorded in etcd, until the task is cancelled.
  func keepRecorded() async {
    var recorded: String?
    repeat {
      // Errors are ignored here, because the store already reports an unreachable etcd and an unreadable certificate.
      guard let user = try? ownUser(), user != recorded else { continue }
      // The open connection has the earlier certificate.
      if recorded != nil { etcd.client.reconnect() }
      let record = EtcdV3.RequestOp.put(key(ofUser: context.membership.node ?? ""), Array(user.utf8))
      if (try? await etcd.client.txn(then: [record])) != nil { recorded = user }
    } while (try? await Task.sleep(for: Self.recordInterval)) != nil
  }

  private func ownUser() throws -> String {
    guard let path = etcd.client.configuration.certificate else { return "" }
    return try Certificate.bundle(pem: Files.text(path)).first?.subject.commonName ?? ""
  }

  /// Records that a removed control plane no longer needs etcd. If this fails, the leader proceeds after ``leaveTime``.
  func noteDeparture(of uid: String) async {
    _ = try? await etcd.client.txn(then: [.put(key(ofDeparture: uid), [])])
  }

  // MARK: On the leader

  /// Prepares the deletion of a control plane's Node. It adds the finalizer, and an annotation if the etcd user cannot
  /// be deleted.
  func prepareRemoval(of node: Typed<V1.Node>) async throws {
    let obstacle = try await obstacle(to: try await user(of: node.metadata.name), of: node.metadata.name)
    var marked = try await context.store.get(node.key)
    marked.metadata.annotations[NodeKind.etcdAccessAnnotation] = obstacle
    if !marked.metadata.finalizers.contains(Self.finalizer) { marked.metadata.finalizers.append(Self.finalizer) }
    try await context.store.update(marked, expected: nil)
  }

  /// Returns why a control plane's user cannot be deleted or why that would not lock it out, or `nil` if nothing
  /// prevents it.
  private func obstacle(to user: String?, of name: String) async throws -> String? {
    guard EtcdMembers(context) == nil else { return nil }
    guard let user else { return "it has not recorded its etcd user" }
    guard !user.isEmpty else { return "it uses no client certificate" }
    let quoted = "its etcd user \"\(user.prefix(80))\""
    switch try await etcd.client.state(ofUser: user) {
    case .authenticationDisabled: return "authentication is not enabled in etcd"
    case .forbidden: return "only a user with the role root may delete \(quoted)"
    case .absent: return nil
    case .present: break
    }
    guard user != "root" else { return "\(quoted) cannot be deleted" }
    for other in try await context.store.all(V1.Node.self, owner: NodeRecord.owner)
    where other.isControlPlane && other.metadata.name != name && !other.isDeleting {
      let theirs = try await self.user(of: other.metadata.name)
      if theirs == user { return "\(quoted) is also that of \(other.metadata.name)" }
      if theirs == nil { return "\(quoted) may also be that of \(other.metadata.name), which has not recorded one" }
    }
    return nil
  }

  /// Deletes the users of removed control planes until the task is cancelled. A new leader finishes what the previous
  /// one began.
  func finishRemovals() async {
    guard await context.membership.leadership() else { return }
    await context.store.follow(ChangeFilter(kind: NodeRecord.kind), logger: logger) {
      for node in try await context.store.all(V1.Node.self, owner: NodeRecord.owner) { try await finishRemoval(node) }
    } take: { changes in
      for change in changes { try await finishRemoval(Typed(expecting: change.resource)) }
    }
  }

  /// Waits for a removed control plane to leave, deletes its user, and removes the finalizer.
  ///
  /// - Parameter node: The Node as it was when it was deleted, which says whether its daemon is running.
  private func finishRemoval(_ node: Typed<V1.Node>) async throws {
    let name = node.metadata.name
    let uid = node.metadata.uid
    guard node.isDeleting, let present = try await context.store.find(node.key)?.metadata, present.uid == uid,
      present.finalizers.contains(Self.finalizer)
    else { return }
    let user = try await user(of: name)
    if node.status.connected == true, try await obstacle(to: user, of: name) == nil {
      let deadline = ContinuousClock.now + Self.leaveTime
      while try await etcd.client.get(key(ofDeparture: uid)) == nil, .now < deadline {
        try await Task.sleep(for: .milliseconds(200))
      }
    }
    // Check again, since its successor may have joined with the same certificate meanwhile.
    if let obstacle = try await obstacle(to: user, of: name) {
      logger.warning("a removed control plane can still use etcd", ["node": .string(name), "cause": .string(obstacle)])
    } else if let members = EtcdMembers(context) {
      try await members.remove(name)
    } else if let user {
      try await etcd.client.deleteUser(user)
      logger.info("deleted the etcd user of a removed control plane", ["node": .string(name), "user": .string(user)])
    }
    try await context.store.removeFinalizer(node.key, Self.finalizer, uid: uid)
  }
}

extension Typed<V1.Node> {
  /// Whether this Node is a control plane.
  var isControlPlane: Bool { [.leader, .follower].contains(status.role) }
}
