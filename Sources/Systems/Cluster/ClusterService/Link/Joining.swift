import Async
import Crypto
import GRPC
import Gateway
import HTTPServer
import JSON
import Logging
import Model
import Net
import NodeProtocol
import Store
import Synchronization
import System

/// This machine joins a cluster, or leaves it. Both end with a restart in place.
final class Joining: Sendable {
  struct Wish: Sendable {
    var token: JoinToken
    var name: String?
    var labels: [String: String] = [:]
    /// Addresses that lead to the control planes, in place of those that they advertise.
    var through: [String] = []
    /// Of a control plane.
    var listen: String?
    /// The host at which the other members of etcd reach that of this control plane.
    var address: String?
  }

  static let clusterKey = "cluster/cluster.key"
  private static let callTimeout = Duration.seconds(30)
  /// The leader may have to wait until etcd accepts another member.
  private static let joinTimeout = Duration.seconds(60)
  /// For a client that has gone.
  private static let answerTimeMax = Duration.seconds(5)

  let settings: ClusterSettings
  let context: ServiceContext
  let node: ClusterNode?
  private let isBusy = Atomic(false)
  private let isAnswered = Monitor(false)
  private let group = Monitor<EventLoopGroup?>(nil)

  init(_ settings: ClusterSettings, _ context: ServiceContext, _ node: ClusterNode?) {
    (self.settings, self.context, self.node) = (settings, context, node)
  }

  static func clusterKeyFile(_ gateway: Gateway, _ context: ServiceContext) -> String {
    gateway.configuration.settings["cluster"]?["keyFile"]?.stringValue ?? "\(context.folders.state)/\(clusterKey)"
  }

  /// Joins with the token of `cluster.join`, however long the file or the control plane takes to appear.
  ///
  /// - Returns: gives that up.
  func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () -> Void {
    self.group.update { $0 = group }
    guard node == nil, !context.isRehearsal, let file = settings.join else { return {} }
    let task = Task {
      var said = ""
      var backoff = Backoff(first: .milliseconds(400), last: .seconds(10))
      while true {
        do {
          let token = try JoinToken(parsing: try await Thread.attempt(name: "cluster") { try Files.text(file) })
          _ = try await join(Wish(token: token, name: settings.name, listen: settings.listen), gateway)
          return noteAnswered()
        } catch {
          let problem = (error as? APIError)?.message ?? "\(error)"
          if problem != said { Logger("cluster").error("cannot join; trying again", ["error": .string(problem)]) }
          said = problem
        }
        try await Task.sleep(for: backoff.next() * Double.random(in: 0.5...1))
      }
    }
    return { task.cancel() }
  }

  /// One at a time. A request has the time to get its answer before the restart.
  func changing<Value>(_ why: String, _ change: (EventLoopGroup) async throws -> Value) async throws -> Value {
    guard !context.isRehearsal else {
      throw APIError(.failedPrecondition, "this host is rehearsing a restore, and cannot join or leave a cluster")
    }
    guard let group = group.value, !isBusy.exchange(true, ordering: .sequentiallyConsistent) else {
      throw APIError(.conflict, "this host is joining, leaving or changing a cluster right now")
    }
    do {
      let value = try await change(group)
      restartSoon(why)
      return value
    } catch {
      isBusy.store(false, ordering: .sequentiallyConsistent)
      throw error
    }
  }

  func noteAnswered() { isAnswered.update { $0 = true } }

  private func restartSoon(_ why: String) {
    Task { [isAnswered] in
      try await withTimeout(Self.answerTimeMax) { try await isAnswered.wait { $0 } }
      try await Task.sleep(for: .milliseconds(100))
      context.restart(why)
    }
  }

  // MARK: Joining

  /// - Returns: the name of this node.
  func join(_ wish: Wish, _ gateway: Gateway) async throws -> String {
    var wish = wish
    if wish.token.isForControlPlane, wish.listen == nil {
      let leaderHost = wish.token.addresses.first.flatMap(NodeNames.hostAndPort)?.host
      wish.listen = Self.ipv6Listener(reachedAt: wish.address ?? leaderHost)
    }
    return try await changing("as a node of the cluster") { group in
      let (token, state) = (wish.token, context.folders.state)
      let name = wish.name ?? node?.name ?? settings.name ?? NodeNames.ofMachine()
      try await check(wish, name: name, gateway)
      if token.isForControlPlane {
        try await requireFree(ClusterSettings.listenAddress(wish.listen, field: "listen"), field: "listen", on: group)
      }
      let key = try await SavedNode.key(in: state)
      var request = Link.JoinRequest(
        tokenId: token.id, tokenSecret: token.secret.exposed(),
        signingRequest: try CertificateRequest(subject: DistinguishedName(commonName: name), key: key).der, name: name,
        protocolMin: ProtocolNumbers.spoken.lowerBound, protocolMax: ProtocolNumbers.spoken.upperBound,
        version: gateway.configuration.version, isControlPlane: token.isForControlPlane)
      if token.runsEtcd { try await describeMember(in: &request, wish, on: group) }
      let reply = try await leader(among: wish.through.isEmpty ? token.addresses : wish.through) { address in
        let tls = try TLSContext(client: TLSConfiguration(authority: try await authority(at: address, token).pem))
        let send = { [request] (isTrial: Bool) async throws -> Link.JoinReply in
          var message = request
          message.isTrial = isTrial
          return try await Dialler(address: address, group: group).withClient(tls) { [message] in
            try await $0.join(message, options: GRPCCallOptions(timeout: Self.joinTimeout))
          }
        }
        if token.runsEtcd { try await requireConnections(wish, on: group) { try await send(true) } }
        return try await send(false)
      }
      var saved = SavedNode(name: name)
      if !token.isForControlPlane {
        saved.worker = SavedNode.Worker(
          certificate: "", authority: "", addresses: [], firstAddresses: token.addresses, through: wish.through,
          labels: wish.labels.isEmpty ? settings.saved?.worker?.labels ?? [:] : wish.labels, epoch: 0)
      }
      try saved.take(reply.welcome ?? Link.Welcome())
      if token.isForControlPlane { try await prepareControlPlane(&saved, wish, reply, gateway) }
      await node?.hangUp()
      saved.worker?.epoch = node?.uplink.state.value.saved.worker?.epoch ?? 0
      context.store.sendDeclarations { _ throws(StoreError) in
        throw .refused(APIError(.unavailable, "this host is joining a cluster", retryAfterSeconds: 1))
      }
      do {
        // Something may have been declared during the call.
        try await requireEmpty(gateway)
        if token.runsEtcd { try await saveMember(named: name, wish, reply) }
        try await saved.write(in: state)
      } catch {
        restartSoon("after a join that has failed")
        throw error
      }
      return name
    }
  }

  private func check(_ wish: Wish, name: String, _ gateway: Gateway) async throws {
    try NodeNames.check(name, field: "name")
    try NodeNames.check(labels: wish.labels, field: "labels")
    try NodeNames.check(addresses: wish.through, field: "through")
    if let configured = settings.name, configured != name {
      throw APIError.invalid("name", "contradicts cluster.name of this daemon", accepted: configured)
    }
    func refuse(_ reason: String) -> APIError { APIError(.failedPrecondition, reason) }
    if let node {
      guard let worker = settings.saved?.worker else {
        throw refuse("this daemon is a control plane; start it without the section `cluster` and its options to join")
      }
      // A worker may join its own cluster again, for a new certificate or address.
      let trusted = try Certificate.bundle(pem: worker.authority).map { try $0.publicKey.fingerprint() }
      guard trusted.contains(wish.token.authority), name == node.name, !wish.token.isForControlPlane
      else { throw refuse("this host is the worker \(node.name) of a cluster; first `aether node leave`") }
    }
    guard wish.address == nil || wish.token.runsEtcd else {
      throw APIError.invalid("address", "is only for control planes that run etcd")
    }
    if wish.token.isForControlPlane {
      guard wish.through.isEmpty else { throw APIError.invalid("through", "is only for workers") }
    } else if wish.listen != nil {
      throw APIError.invalid("listen", "is only for control planes", accepted: "a token made with --control-plane")
    } else if gateway.configuration.settings["store"]?["etcd"] != nil {
      throw refuse("a worker has a store of its own; remove `store.etcd` from its configuration")
    }
    try await requireEmpty(gateway)
  }

  /// The daemon could not start again.
  func requireFree(_ address: SocketAddress, field: String, on group: EventLoopGroup) async throws {
    do { try await HTTPServer.bind(address, group: group, streams: { _ in }).shutdown(grace: .zero) } catch {
      throw APIError.invalid(field, "is \(address), where this host cannot listen: \(error)")
    }
  }

  private func requireEmpty(_ gateway: Gateway) async throws {
    for kind in gateway.kinds.kinds where node == nil {
      guard let own = try await context.store.list(kind: kind.kind, limit: 1).items.first else { continue }
      throw APIError(
        .failedPrecondition,
        "this host has resources of its own, such as \(kind.singular) \(own.metadata.name) of \(own.metadata.owner), "
          + "and a node has only what the cluster places on it; delete them, and apply them to the cluster")
    }
  }

  /// The certificate that the token names. Nothing has been sent, and nothing is trusted, before it is found.
  private func authority(at address: String, _ token: JoinToken) async throws -> Certificate {
    guard let (host, port) = NodeNames.hostAndPort(address) else {
      throw APIError.invalid(address, "is not a valid address")
    }
    let served: [Certificate]
    do {
      served = try await Thread.attempt(name: "cluster") {
        try ServedCertificates.read(host: host, port: port, timeout: .seconds(5))
      }
    } catch {
      throw APIError(.unavailable, "\(error)")
    }
    guard let found = try served.first(where: { try $0.isAuthority && $0.publicKey.fingerprint() == token.authority })
    else { throw APIError(.unavailable, "it is not the cluster that the token is for") }
    return found
  }

  private func leader<Value>(among addresses: [String], _ call: (String) async throws -> Value) async throws -> Value {
    var problems: [String] = []
    for address in addresses {
      do { return try await call(address) } catch {
        let failure = APIError(link: error)
        guard failure.code == .unavailable else { throw failure }
        problems.append("\(address): \(failure.message)")
      }
    }
    throw APIError(.unavailable, "the leader could not be reached; \(problems.joined(separator: "; "))")
  }

  private func prepareControlPlane(
    _ saved: inout SavedNode, _ wish: Wish, _ reply: Link.JoinReply, _ gateway: Gateway
  ) async throws {
    let etcd = (gateway.configuration.settings["store"] ?? saved.configuration["store"])?["etcd"]
    for field in ["ca", "certificate", "key"] {
      guard let path = etcd?[field]?.stringValue, !Files.exists(path) else { continue }
      throw APIError(
        .failedPrecondition, "\(path) (store.etcd.\(field)) is missing on this host; add it, and join again")
    }
    guard let key = reply.files[Self.clusterKey] else { throw APIError(.internal, "the leader has no cluster key") }
    let path = Self.clusterKeyFile(gateway, context)
    try await Thread.attempt(name: "cluster") { try ProtectedFile.write(key, to: path, mode: 0o600) }
    let section = JSON.object([:]).with(["listen": wish.listen.map(JSON.string), "labels": JSON(labels: wish.labels)])
    saved.configuration = saved.configuration.with(["cluster": section])
  }

  // MARK: Leaving

  /// - Returns: whether the cluster has removed the Node.
  func leave(isForced: Bool, _ gateway: Gateway) async throws -> Bool {
    try await changing("as a standalone node") { group in
      guard let node, node.plane == nil else {
        throw APIError(
          .failedPrecondition,
          node == nil
            ? "this host is not in a cluster"
            : "this is a control plane; drain it, stop its daemon, and run `aether node remove` on another one")
      }
      guard settings.join == nil else {
        throw APIError(
          .failedPrecondition, "it would join again; restart the daemon without cluster.join or --join-token-file")
      }
      for kind in gateway.kinds.placed where !isForced {
        guard let placed = try await context.store.list(kind: kind.kind, limit: 1).items.first else { continue }
        throw APIError(
          .failedPrecondition,
          "node \(node.name) has workloads, such as \(kind.singular) \(placed.metadata.name); move them with "
            + "`aether node drain \(node.name)`, or stop them and delete their data with --force")
      }
      await node.hangUp()
      // A machine can leave a cluster that it does not reach.
      let isRemoved = try? await leader(among: node.uplink.addresses()) { address in
        try await Dialler(address: address, group: group).withClient(node.uplink.tls()) { client in
          do throws(GRPCError) {
            _ = try await client.leave(Link.Nothing(), options: GRPCCallOptions(timeout: Self.callTimeout))
          } catch {
            guard error.code == .notFound else { throw error }
          }
          return true
        }
      }
      do {
        try await Mirror.discard(in: context.store, gateway.kinds) { _ in true }
        try await SavedNode.remove(in: context.folders.state)
      } catch {
        node.dial(on: group)
        throw error
      }
      return isRemoved ?? false
    }
  }
}
