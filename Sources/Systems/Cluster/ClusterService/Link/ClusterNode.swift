import Async
import Bytes
import ClusterAPI
import ClusterSchema
import Crypto
import Dialer
import Gateway
import Glibc
import Identity
import JSON
import Linux
import Logging
import MachinesSchema
import Model
import Net
import Node
import NodeProtocol
import Store
import System
import Telemetry
import Version

/// This daemon as a node: on a control plane the Node API, and on every node but the leader the session with that.
final class ClusterNode: Sendable {
  /// Resources of all kinds; `spec.capacity` of a Node sets another number.
  private static let workloadsMax: Int64 = 100_000

  let name: String
  let uplink: Uplink
  /// `nil` on a worker.
  let plane: (authority: LinkAuthority, roster: Roster)?
  let overlay: OverlayNode?
  /// It runs on the leader.
  private let directory: OverlayDirectory
  private let settings: ClusterSettings
  private let context: ServiceContext
  private let links: NodeLinks
  private let content: Content
  private let hello: Link.Hello
  private let kinds: KindRegistry
  private let dialling = Monitor<Task<Void, Never>?>(nil)

  /// Before the control loop starts.
  ///
  /// - Returns: `nil` on a single machine.
  init?(_ settings: ClusterSettings, _ context: ServiceContext, _ links: NodeLinks, _ content: Content) async throws {
    let (store, state) = (context.store, context.folders.state)
    kinds = KindRegistry(context.services.flatMap { type(of: $0).kinds.map(\.definition) })
    let networks = context.service((any NodeProvider).self)?.node.networks
    guard let name = context.membership.node else {
      try await Adoption.undo(settings.saved, kinds, context)
      if let networks { try OverlayNode.leave(networks, state: state) }
      return nil
    }
    (self.name, self.settings, self.context, self.links, self.content) = (name, settings, context, links, content)
    var saved = settings.saved ?? SavedNode(name: name)
    hello = try Self.hello(settings, context, kinds)
    if settings.role == .controlPlane {
      // The name comes first: what is placed under it must stay this machine's.
      if settings.saved == nil { try await saved.write(in: state) }
      try await Adoption.register(name, try hello.facts(role: .follower, addresses: hello.addresses), kinds, context)
      saved.uid = try await store.find(NodeRecord.key(name))?.metadata.uid
      if saved.uid != settings.saved?.uid { try await saved.write(in: state) }
      plane = (try await LinkAuthority(in: state), Roster(of: name, store, links, timeout: settings.timeout))
    } else {
      plane = nil
    }
    // With the original's key, the tunnel of a rehearsal would draw the original's traffic to this host.
    let tunnelPort = context.isRehearsal ? 0 : settings.tunnelPort
    overlay = networks.map { OverlayNode($0, state: state, port: tunnelPort, mtu: settings.tunnelMTU) }
    directory = OverlayDirectory(store: store, kinds: kinds, pool: settings.pool, tunnelMTU: settings.tunnelMTU)
    uplink = try await Uplink(saved, settings, context, links, content, overlay, authority: plane?.authority)
    if plane == nil { store.sendDeclarations(to: uplink.declare) }
    awaitFirstSync()
  }

  /// Lets a worker start its workloads once it has asked the leader for them.
  private func awaitFirstSync() {
    guard let firstSync = context.membership.firstSync else { return }
    guard !context.isRehearsal else { return firstSync.open() }
    // After a boot, the network may need a moment. If only the daemon has restarted, its cells need it back.
    let hasRunningCells = context.service((any NodeProvider).self)?.node.adoption.adopted.isEmpty == false
    Task { [uplink] in
      await uplink.waitForFirstSync(dialTime: .seconds(hasRunningCells ? 1 : 5))
      firstSync.open()
    }
  }

  private static func hello(
    _ settings: ClusterSettings, _ context: ServiceContext, _ kinds: KindRegistry
  ) throws -> Link.Hello {
    let placed = kinds.placed.map(\.kind)
    for kind in settings.kinds ?? [] where !placed.contains(kind) {
      throw APIError.invalid("cluster.kinds", "has \"\(kind.prefix(80))\"", accepted: placed.joined(separator: ", "))
    }
    var hello = Link.Hello(
      version: Version.current, protocolMin: ProtocolNumbers.spoken.lowerBound,
      protocolMax: ProtocolNumbers.spoken.upperBound, instance: Hex.encode(SecureRandom.bytes(8)),
      kinds: settings.kinds ?? placed, millicores: Int64(sysconf(Int32(_SC_NPROCESSORS_ONLN))) * 1000,
      memoryBytes: HostUsage.current()?.memoryTotalBytes ?? 0, workloads: workloadsMax)
    hello.labels = (settings.saved?.worker?.labels ?? [:]).merging(settings.labels) { $1 }
    #if arch(arm64)
      hello.labels["aether/arch"] = "arm64"
    #else
      hello.labels["aether/arch"] = "amd64"
    #endif
    let features = context.services.filter { type(of: $0).kinds.contains { $0.definition.kind == V1.Machine.kind } }
      .flatMap { type(of: $0).features() }
    if features.contains(where: { $0.name == "machines" && $0.reason == nil }) {
      hello.labels[NodeNeeds.machines] = "true"
    }
    if settings.role == .controlPlane {
      let overlay = context.service((any NodeProvider).self)?.node.networks.overlay
      hello.addresses = try settings.addresses(outside: overlay?.pool)
    }
    return hello
  }

  // MARK: Running

  /// - Parameter lead: what else runs on the leader. It starts when the other nodes are marked as not connected.
  /// - Returns: ends all of it.
  func serve(
    _ gateway: Gateway, on group: EventLoopGroup, lead: @escaping @Sendable () async -> Void
  ) throws -> @Sendable () async -> Void {
    let server = try (context.isRehearsal ? nil : plane).map { authority, roster in
      try NodeServer(
        settings: settings, context: context, gateway: gateway, content: content, authority: authority, roster: roster,
        links: links, group: group
      ).bind()
    }
    let own = try hello.facts(role: .leader, addresses: hello.addresses)
    if !context.membership.isLeader { dial(on: group) }
    let leading = Task { [self] in
      guard let roster = plane?.roster, await context.membership.leadership() else { return }
      await hangUp()
      async let _: Void = roster.run(own: own)
      if (try? await roster.addresses.wait { $0 != nil }) != nil { await lead() }
      try? await untilCancelled()
    }
    return { [self] in
      leading.cancel()
      await leading.value
      await hangUp()
      await server?.shutdown(grace: .zero)
    }
  }

  /// Before links are started.
  ///
  /// - Returns: runs until it is cancelled.
  func spanNetworks(over relay: any Relay) -> Task<Void, Never> {
    relay.accept(OverlayDirectory.purpose) { [directory] node, _, stream in
      try await race(
        on: globalConcurrentExecutor,
        [
          { try await stream.receiveDocuments { try await directory.take(OverlayReport($0), of: node) } },
          { try await stream.sendDocuments(of: directory.documents) { $0[node]?.json } },
        ])
    }
    return Task { [self] in
      guard let overlay else { return }
      async let _: Void = overlay.run()
      await relay.subscribe(OverlayDirectory.purpose, [:]) { [uplink] stream in
        try await overlay.synchronize(over: stream, to: uplink.leaderHost)
      }
      guard await context.membership.leadership() else { return }
      async let _: Void = directory.run()
      try? await overlay.synchronize(with: directory, as: name)
    }
  }

  func dial(on group: EventLoopGroup) {
    guard !context.isRehearsal else { return uplink.state.update { $0.problem = "it is rehearsing a restore" } }
    uplink.state.update { $0.problem = nil }
    // It ends only when it is cancelled.
    dialling.update { $0 = Task { [self] in try? await uplink.run(hello, kinds, on: group) } }
  }

  func hangUp() async {
    let task = dialling.update { $0.take() }
    task?.cancel()
    await task?.value
    uplink.state.update { ($0.problem, $0.leader) = ("it is not connecting", nil) }
  }

  /// For `GET /v1/cluster`.
  var json: JSON {
    let (isLeader, state) = (context.membership.isLeader, uplink.state.value)
    return JSON.object([:]).with([
      "clustered": true, "node": .string(name), "role": isLeader ? "leader" : plane == nil ? "worker" : "follower",
      "connected": .bool(isLeader || state.session != nil), "leader": (isLeader ? name : state.leader).map(JSON.string),
      "problem": isLeader ? nil : state.problem.map(JSON.string),
    ])
  }
}

extension Link.Hello {
  fileprivate func facts(role: V1.Node.Status.Role, addresses: [String]) throws(APIError) -> V1.Node.Status {
    var facts = try facts(role: role, address: addresses.first.flatMap(NodeNames.hostAndPort)?.host ?? "")
    facts.protocol = Int64(protocolMax)
    return facts
  }
}

extension ClusterSettings {
  /// Where nodes reach this control plane.
  ///
  /// - Parameter pool: the cluster's, in which the tunnel has its address.
  func addresses(outside pool: IPNetwork?) throws(APIError) -> [String] {
    try addresses(outside: pool, listeningAt: listenAddress())
  }

  func addresses(outside pool: IPNetwork?, listeningAt address: SocketAddress) -> [String] {
    guard advertise.isEmpty else { return advertise }
    guard ["0.0.0.0", "::"].contains(address.host) else { return [address.description] }
    // The machine's own interfaces come before those of its cells.
    let found = ServerNames.ofMachine().compactMap { name -> String? in
      guard case .ip(let bytes) = name, bytes.count == 4 || address.host == "::", bytes[0] != 127, bytes[0] != 0,
        pool?.contains(IPNetwork(bytes)) != true
      else { return nil }
      return SocketAddress(literal: String(name.description.dropFirst("IP:".count)), port: address.port)?.description
    }
    return found.isEmpty ? [SocketAddress.loopback(port: address.port).description] : Array(found.prefix(4))
  }
}

extension ServiceContext {
  /// Replaces the daemon's program by itself. Workloads keep running, as after a crash.
  func restart(_ why: String) -> Never {
    audit.flush()
    restartDaemon(why)
  }
}

/// Does the same as ``ServiceContext/restart(_:)``, for code that also runs before there are services.
func restartDaemon(_ why: String) -> Never {
  let logger = Logger("cluster")
  logger.warning("restarting in place \(why); workloads keep running")
  LogSystem.shared.flush()
  let failure = ProcessImage.replace(by: Files.runningExecutable() ?? "", CommandLine.arguments)
  logger.error("cannot restart", ["error": .init(failure)])
  LogSystem.shared.flush()
  _exit(1)
}
