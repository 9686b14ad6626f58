import ClusterSchema
import Crypto
import Etcd
import EtcdStore
import Gateway
import HTTPServer
import Identity
import JSON
import Model
import Net
import NodeProtocol
import Store
import System

/// The changes of this host that concern a managed etcd. Each is recorded, and carried out after a restart in place.
extension Joining {
  /// The files of the cluster's CA, which a new member needs for its certificate before it can read anything in etcd.
  static let authorityFiles = ["cluster/authority/ca.key", "cluster/authority/ca.pem"]

  /// Throws unless this host can run a new member, and returns the version of its etcd.
  func checkForEtcd(listen: SocketAddress, on group: EventLoopGroup) async throws -> String {
    let folder = EtcdFolder(state: context.folders.state)
    let version = try await Thread.attempt(name: "cluster") {
      try folder.requireAccessible()
      return try EtcdProcess.program().version
    }
    let peers = try Self.memberListener(beside: listen)
    for address in [peers, SocketAddress.loopback(port: peers.port + 1)] {
      try await requireFree(address, field: "the address of etcd", on: group)
    }
    return version
  }

  /// Returns where a member listens for the others, which is the port after that of the Node API.
  private static func memberListener(beside listen: SocketAddress) throws(APIError) -> SocketAddress {
    guard listen.port <= UInt16.max - 2 else {
      throw .invalid("listen", "leaves no two ports for etcd after \(listen.port)", accepted: "a port up to 65533")
    }
    return listen.with(port: listen.port + 1)
  }

  /// Returns the address at which a new control plane listens if it needs IPv6, or `nil` for the usual one.
  ///
  /// - Parameter host: Where the others reach it. Without that, it needs IPv6 if it has only such addresses.
  static func ipv6Listener(reachedAt host: String?) -> String? {
    let listener = "[::]:7444"
    if let host, host.contains(":") { return listener }
    let addresses = ServerNames.ofMachine().compactMap { name -> [UInt8]? in
      guard case .ip(let bytes) = name, bytes[0] != 127, bytes[0] != 0 else { return nil }
      return bytes
    }
    return !addresses.isEmpty && addresses.allSatisfy { $0.count == 16 } ? listener : nil
  }

  private static func memberAddress(host: String, port: UInt16) throws(APIError) -> String {
    let address = EtcdRecord.address(host: host, port: port)
    guard NodeNames.hostAndPort(address) != nil else {
      throw .invalid("address", "is \"\(host.prefix(80))\"", accepted: "a host name or an IP address, without a port")
    }
    return address
  }

  // MARK: The first member

  /// Makes this host a control plane that runs the first member, or changes the address of the member that it has.
  ///
  /// - Parameter host: Where the other members reach this one, or `nil` for the first address that nodes use.
  /// - Returns: The member's record, and whether the daemon restarts.
  func initialize(name: String?, listen: String?, host: String?) async throws -> (record: EtcdRecord, restarts: Bool) {
    let state = context.folders.state
    let present = try EtcdRecord.read(in: state)
    try checkInitialization(name: name, listen: listen, isManaged: present != nil)
    let listen = listen ?? (node == nil ? Self.ipv6Listener(reachedAt: host) : nil)
    let nodeListen = try ClusterSettings.listenAddress(listen ?? settings.listen, field: "listen")
    let peers = try Self.memberListener(beside: nodeListen)
    let address = try Self.memberAddress(host: host ?? defaultHost(listeningAt: nodeListen), port: peers.port)
    guard host?.contains(":") != true || nodeListen.host.contains(":") else {
      throw APIError.invalid(
        "address", "is an IPv6 address, but this control plane listens at \(nodeListen)",
        accepted: "an IPv4 address, unless cluster.listen is such as [::]:7444")
    }
    if let present, host == nil || present.address == address { return (present, false) }

    let record = EtcdRecord(
      name: node?.name ?? name ?? NodeNames.ofMachine(), address: address, listen: peers,
      phase: present == nil ? .founding : .member, hasLostPlanes: present?.hasLostPlanes ?? false,
      isAddressLocal: EtcdRecord.isLocal(address))
    try await changing("to start etcd") { group in
      if present == nil { _ = try await checkForEtcd(listen: nodeListen, on: group) }
      if node == nil { try await requireFree(nodeListen, field: "listen", on: group) }
      var saved = try SavedNode.read(in: state) ?? SavedNode(name: record.name)
      // With this section the daemon is a control plane, whatever its configuration file has.
      let section = saved.configuration["cluster"] ?? JSON.object([:]).with(["listen": listen.map(JSON.string)])
      saved.configuration = saved.configuration.with(["cluster": section])
      try await Thread.attempt(name: "cluster") {
        if record.phase == .founding { try EtcdFolder(state: state).setDataAside() }
        try record.write(in: state)
      }
      try await saved.write(in: state)
    }
    return (record, true)
  }

  private func checkInitialization(name: String?, listen: String?, isManaged: Bool) throws(APIError) {
    guard settings.role != .worker else {
      throw APIError(.failedPrecondition, "this host is a worker; first `aether node leave`")
    }
    guard isManaged || !context.store.isShared else {
      throw APIError(
        .failedPrecondition,
        "this control plane uses the etcd in store.etcd; `aether node token --control-plane` lets others join it")
    }
    guard node != nil || settings.join == nil else {
      throw APIError(.failedPrecondition, "this host waits to join a cluster; restart it without cluster.join")
    }
    if let name {
      try NodeNames.check(name, field: "name")
      if let own = node?.name, own != name {
        throw .invalid("name", "is \"\(name)\", but a node cannot be renamed", accepted: own)
      }
    }
    guard let listen, node != nil else { return }
    let own = try settings.listenAddress()
    guard try ClusterSettings.listenAddress(listen, field: "listen") == own else {
      throw .invalid("listen", "contradicts cluster.listen of this control plane", accepted: own.description)
    }
  }

  private func defaultHost(listeningAt listen: SocketAddress) -> String {
    let addresses = settings.addresses(outside: settings.pool, listeningAt: listen)
    return addresses.first.flatMap(NodeNames.hostAndPort)?.host ?? listen.host
  }

  // MARK: Further members

  /// Adds to a join request what the leader needs to add this host's member.
  func describeMember(in request: inout Link.JoinRequest, _ wish: Wish, on group: EventLoopGroup) async throws {
    let listen = try ClusterSettings.listenAddress(settings.listen ?? wish.listen, field: "listen")
    request.etcdVersion = try await checkForEtcd(listen: listen, on: group)
    let port = try Self.memberListener(beside: listen).port
    request.etcdPort = UInt32(port)
    // Without a host, the leader takes the address from which this one connects.
    if let host = wish.address {
      _ = try Self.memberAddress(host: host, port: port)
      request.etcdHost = host
    } else if !settings.advertise.isEmpty || !["0.0.0.0", "::"].contains(listen.host) {
      request.etcdHost = defaultHost(listeningAt: listen)
    }
  }

  /// Throws unless the leader reaches the port of this host's member, and this host reaches all voting members.
  ///
  /// A member that is added but cannot connect would leave this daemon without a store, and keep other hosts from joining.
  ///
  /// - Parameter trial: Sends the join request as a trial.
  func requireConnections(
    _ wish: Wish, on group: EventLoopGroup, trial: () async throws -> Link.JoinReply
  ) async throws {
    let listen = try ClusterSettings.listenAddress(settings.listen ?? wish.listen, field: "listen")
    let listener = try HTTPServer.bind(Self.memberListener(beside: listen), group: group, streams: { _ in })
    let members: [String: String]
    do {
      members = try await trial().etcdMembers
    } catch {
      await listener.shutdown(grace: .zero)
      throw error
    }
    await listener.shutdown(grace: .zero)
    for (name, peerURL) in members.sorted(by: { $0.key < $1.key }) {
      let address = EtcdRecord.address(inPeerURL: peerURL)
      guard let problem = await EtcdPorts.problem(reaching: address, on: group) else { continue }
      throw APIError(
        .failedPrecondition,
        "this host cannot reach the etcd member \(name) at \(address): \(problem); open that TCP port, or if the "
          + "address is wrong, run `aether node init --address HOST` on \(name)")
    }
  }

  /// Saves what this host's member needs for its first start.
  func saveMember(named name: String, _ wish: Wish, _ reply: Link.JoinReply) async throws {
    let state = context.folders.state
    guard NodeNames.hostAndPort(reply.etcdAddress) != nil, Self.authorityFiles.allSatisfy({ reply.files[$0] != nil })
    else { throw APIError(.failedPrecondition, "the leader no longer runs etcd itself; join with a new token") }
    let listen = try ClusterSettings.listenAddress(settings.listen ?? wish.listen, field: "listen")
    let record = EtcdRecord(
      name: name, address: reply.etcdAddress, listen: try Self.memberListener(beside: listen), phase: .joining,
      initialMembers: reply.etcdMembers, isAddressLocal: EtcdRecord.isLocal(reply.etcdAddress))
    try await Thread.attempt(name: "cluster") {
      let disk = StateFiles(state: state, paths: [])
      for path in Self.authorityFiles { try disk.write(Secret(reply.files[path] ?? []), to: path, mode: 0o600) }
      try disk.remove(AuthorityRotation.folder)
      try EtcdFolder(state: state).setDataAside()
      try record.write(in: state)
    }
  }

  // MARK: A lost quorum

  /// Lets etcd continue with this member alone, unless the cluster can go on without that.
  ///
  /// - Returns: The revision of the store that this host has, and the control planes that are removed.
  func recoverQuorum(isDryRun: Bool) async throws -> (revision: Int64, removed: [String]) {
    let state = context.folders.state
    guard let record = try EtcdRecord.read(in: state), let etcd = context.store.etcd else {
      throw APIError(.failedPrecondition, "this host runs no etcd; run this on a control plane that does")
    }
    let folder = EtcdFolder(state: state)
    guard folder.hasData else {
      throw APIError(
        .failedPrecondition, "the data of etcd in \(folder.data) is missing; see docs/reference/etcd.md, Failures")
    }
    guard await !etcd.client.hasQuorum(within: .seconds(5)) else {
      throw APIError(.failedPrecondition, "etcd has a quorum; remove a lost control plane with `aether node remove`")
    }
    let planes = try await ControlPlanes.all(in: context.store)
    if let running = await ControlPlanes.firstRunning(among: planes, except: record.name) {
      throw APIError(
        .failedPrecondition,
        "the control plane \(running) is still running, and would be removed; if it cannot form a quorum, stop it first"
      )
    }
    // A member that has started without a quorum answers nothing, but it has at least what the cache has.
    let revision = max(context.store.revision, (try? await etcd.revisionWithoutQuorum()) ?? 0)
    let removed = planes.map(\.metadata.name).filter { $0 != record.name }
    guard !isDryRun else { return (revision, removed) }
    try await changing("to recover etcd's quorum") { _ in
      try await Thread.attempt(name: "cluster") {
        try EtcdRecord.update(in: state) { record in
          record.phase = .recovering
          record.hasLostPlanes = true
        }
      }
    }
    return (revision, removed)
  }
}
