import ClusterSchema
import Control
import Etcd
import EtcdStore
import Gateway
import HTTP
import HTTPServer
import Logging
import Model
import Store
import Synchronization
import System

/// This daemon as one of several control planes on etcd: it stands for election, and keeps its users and keys the same
/// as the others'.
final class Planes: Sendable {
  /// For files that no request changes or asks for, such as certificates from ACME.
  private static let exchangeInterval = Duration.seconds(1)
  /// How long a leader that stops keeps its place, for the requests in progress.
  private static let handoverTimeMax = Duration.seconds(1)

  private let context: ServiceContext
  private let etcd: EtcdStore
  private let election: EtcdElection
  private let kinds: [KindDefinition]
  private let candidate: [UInt8]
  let files: FileExchange
  /// `nil` with an external etcd.
  let members: EtcdMembers?
  private let leadership = Mutex<EtcdLeadership?>(nil)
  private let logger = Logger("cluster")

  /// Before anything uses the authority: this may replace it by the cluster's, and restart the daemon.
  ///
  /// - Returns: `nil` if the store is this daemon's own.
  init?(_ settings: PlaneSettings, _ context: ServiceContext) async throws {
    guard let etcd = context.store.etcd else {
      try await FileExchange.retire(context.store, state: context.folders.state)
      return nil
    }
    (self.context, self.etcd) = (context, etcd)
    kinds = context.services.flatMap { type(of: $0).kinds.map(\.definition) }
    members = EtcdMembers(context)
    // It is opened after this.
    context.membership.files.share(
      "cluster/authority/ca.key", "cluster/authority/ca.pem", AuthorityRotation.folder, reload: nil)
    // Otherwise it learns of its removal when it has caught up.
    do { if !etcd.isDown { try await Removal(context: context, etcd: etcd).requireMembership() } } catch EtcdError
      .unavailable
    {}
    let keyFile = settings.keyFile ?? "\(context.folders.state)/\(Joining.clusterKey)"
    election = EtcdElection(etcd.client, key: etcd.prefix + "leader", ttl: settings.lease)
    candidate = Array((context.membership.node ?? "").utf8)
    files = try await FileExchange(
      context.store, context.membership, state: context.folders.state, keyFile: keyFile,
      isKeyGiven: settings.keyFile != nil
    ) { context.restart($0) }
    etcd.beforeGoingBack {
      if Arrivals.exist(in: context.folders.state) { context.restart("to claim its data if etcd has been restored") }
    }
    context.membership.files.connect { [files] () async throws(APIError) in try await files.synchronize() }
  }

  // MARK: Election

  /// After all other systems serve. If nobody leads, this daemon does on return.
  ///
  /// - Parameter redial: called when another one has been elected: the last leader may be frozen, and close nothing.
  /// - Returns: ends its candidacy.
  func serve(redial: @escaping @Sendable () -> Void) async -> @Sendable () async -> Void {
    if !etcd.isDown { await releaseEarlierLease() }
    // A failure is met again, and reported, by the campaign.
    let won = etcd.isDown ? nil : try? await election.attempt(candidate)
    if let won { await lead(won) }
    let tasks: [Task<Void, Never>] = [
      Task { await campaign(won) }, Task { await exchangeFiles() },
      Task { await Removal(context: context, etcd: etcd).follow() },
      Task { await access.keepRecorded() }, Task { await access.finishRemovals() },
      Task { if let members { await members.promoteLearners() } },
      Task { for await leader in election.observe().dropFirst() where leader != nil { redial() } },
    ]
    return { [self] in
      for task in tasks { task.cancel() }
      for task in tasks { await task.value }
      Task {
        try await Task.sleep(for: Self.handoverTimeMax)
        await leadership.withLock { $0 }?.resign()
      }
    }
  }

  /// After the leader's loops have ended. What the node writes about its own work from now on needs no lease.
  func stop() async {
    guard let leadership = leadership.withLock({ $0.take() }) else { return }
    await leadership.resign()
    context.store.fence(nil)
  }

  private func campaign(_ held: EtcdLeadership?) async {
    var won = held
    while won == nil {
      do {
        let leadership = try await election.campaign(candidate)
        won = leadership
        await lead(leadership)
      } catch {
        guard !Task.isCancelled else { return }
        logger.error("cannot stand for election", ["error": .init(error)])
        try? await Task.sleep(for: .seconds(2))
      }
    }
    await won?.lost()
    // So that nothing that it has begun as the leader goes on.
    if !Task.isCancelled { context.restart("as a follower, since the lease could not be renewed in time") }
  }

  /// The fence comes first: from then on etcd refuses this daemon's writes once another one leads, however late they come.
  private func lead(_ won: EtcdLeadership) async {
    leadership.withLock { $0 = won }
    context.store.fence(won)
    do {
      try Files.replace(leaseFile, with: Array(String(won.lease.id).utf8), durable: false)
      try await context.store.catchUp()
      try await Removal(context: context, etcd: etcd).requireMembership()
      try await files.synchronize()
      try await members?.removeLostPlanes()
      try await context.membership.prepareToLead()
      context.membership.lead()
      logger.info("this control plane is the leader")
    } catch {
      await Task { await won.resign() }.value
      logger.error("cannot act as the leader", ["error": .init(error)])
      // Gives the others a start.
      guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
      context.restart("as a follower")
    }
  }

  private var access: EtcdAccess { EtcdAccess(context: context, etcd: etcd) }
  private var leaseFile: String { context.folders.state + "/cluster/lease" }

  /// The daemon that had this state is gone, so nobody needs to wait for its lease. If this fails, that expires.
  private func releaseEarlierLease() async {
    guard let lease = (try? Files.text(leaseFile)).flatMap({ Int64($0) }) else { return }
    let key = Array((etcd.prefix + "leader").utf8)
    _ = try? await etcd.client.txn(if: [.leased(key, by: lease)], then: [.delete(.key(key))])
  }

  private func exchangeFiles() async {
    var problem: String?
    while (try? await Task.sleep(for: Self.exchangeInterval)) != nil {
      do {
        try await files.synchronize()
        problem = nil
      } catch {
        if exchange(&problem, with: error.message) == nil { logger.error("\(error.message)") }
      }
    }
  }

  // MARK: Requests

  /// Before a request is admitted: it sees every write and revocation that any gateway has acknowledged, or while etcd
  /// is down what the cache has.
  func catchingUp(before middleware: @escaping HTTPMiddleware) -> HTTPMiddleware {
    { [self] request, context, next in
      do throws(APIError) { try await catchUp(for: request, isLocal: context.peer.address.isUnix) } catch {
        return error.response
      }
      return try await middleware(request, context, next)
    }
  }

  private func catchUp(for request: HTTPRequest, isLocal: Bool) async throws(APIError) {
    guard request.path != "/healthz", request.path != "/metrics" else { return }
    // Without etcd, nobody knows whether a token has been revoked elsewhere, so it is good only for reading.
    let isRead = request.head.method == .get && !request.headers.contains("upgrade") && request.path != "/readyz"
    let needsNoQuorum =
      request.path == ClusterRoutes.quorumRecoveryPath || Forwarding.isAboutWorkload(request.path, kinds)
    let goesOn = isRead || isLocal && needsNoQuorum
    do {
      if goesOn, etcd.isDown { return }
      try await context.store.catchUp()
    } catch {
      guard goesOn, etcd.isDown else { throw error.apiError }
      return
    }
    guard leadership.withLock({ $0?.isHeld }) != false else {
      throw APIError(.unavailable, "this control plane is no longer the leader", retryAfterSeconds: 1)
    }
    if !context.membership.isLeader { try await files.synchronize() }
  }

  /// Before the Node of a control plane is deleted.
  func recordRemoval(of node: Typed<V1.Node>) async throws {
    if node.isControlPlane, !node.isDeleting { try await members?.requireQuorum(without: node.metadata.name) }
    try await Removal(context: context, etcd: etcd).record(node)
    if node.isControlPlane, !node.isDeleting { try await access.prepareRemoval(of: node) }
  }

  /// What a request has changed in the shared files is in the store before it is answered.
  func publishing(_ route: Route) -> Route {
    guard route.method != .get, !route.pattern.hasPrefix("/v1/{kinds}") else { return route }
    var route = route
    route.handler = route.handler.wrapped { [files] request, context, next in
      let response = try await next(request, context)
      try await files.synchronize()
      return response
    }
    return route
  }
}
