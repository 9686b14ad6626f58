import CLinux
import Confinement
import Dialer
import Glibc
import Linux
import Logging
import Net
import System

/// The daemon's side of `aether-names`, the child that answers the DNS queries of cells (docs/internals/children.md).
extension CellNetworks {
  struct NameService {
    var child: Child?
    /// The cells whose sockets ``child`` has.
    var listening: Set<String> = []
    /// The child of an earlier daemon. It answers until all cells have been adopted.
    var predecessor: Child?
    /// The sockets of ``predecessor``, by cell.
    var inheritedSockets: [String: ResolverSockets] = [:]
    /// Whether the daemon is shutting down, and tells the child nothing more.
    var hasLeft = false
  }

  private static let nameSocket = "names.sock"
  /// How long the daemon waits for a reply before it assumes that the child hangs.
  private static let nameReplyTimeout = Duration.seconds(5)
  /// The shortest time between two starts of a child that fails.
  private static let nameRestartPause = Duration.seconds(1)

  // MARK: Restarts of the daemon

  /// Gets the sockets of the child that an earlier daemon has left running. The replicas that it counts as ready stay
  /// ready until the node decides otherwise.
  func inheritNames(_ state: inout State) {
    guard let found = Child(listeningAt: Self.nameSocket, in: runFolder) else { return }
    do {
      try found.listen { (_: NameRequest, call) in call.fail("the daemon is starting") }
      let hello = found.channel.begin(NameUpdate.hello, for: NameGreeting.self, within: Self.nameReplyTimeout)
      let greeting = try hello.wait()
      let requests = greeting.cells.map { id in
        found.channel.begin(NameUpdate.share(id: id), for: ResolverSockets.self, within: Self.nameReplyTimeout)
      }
      var sockets: [String: ResolverSockets] = [:]
      for (id, request) in zip(greeting.cells, requests) { sockets[id] = try request.wait() }
      state.names.inheritedSockets = sockets
      state.servingReplicas = Set(greeting.serving)
      state.names.predecessor = found
      found.detach()
    } catch {
      // Its sockets close with it, so that the cells can get new ones.
      found.killAndWait()
    }
  }

  /// Replaces the child of an earlier daemon, once all cells have been adopted.
  func takeOverNames(_ state: inout State) {
    state.names.inheritedSockets = [:]
    state.servingReplicas.formIntersection(state.members.keys)
    state.names.predecessor.take()?.killAndWait()
    unlink("\(runFolder)/\(Self.nameSocket)")
    startNameChild(&state)
  }

  /// Disconnects from the child, which goes on with the names as they are now.
  func leaveNames() {
    let child = state.withLock { state -> Child? in
      state.names.hasLeft = true
      return state.names.child.take()
    }
    guard let child else { return }
    // A thread cannot be found again.
    guard child.isProcess else { return child.killAndWait() }
    Self.waitUntilApplied(by: child)
    child.detach()
  }

  // MARK: Changes

  /// Returns the sockets for the queries of a cell: those of the earlier daemon's child, or new ones.
  func resolverSockets(of request: Request, _ namespace: Int32, _ state: inout State) throws(SystemError)
    -> ResolverSockets
  {
    if let inherited = state.names.inheritedSockets.removeValue(forKey: request.id) { return inherited }
    if state.found != nil, !request.isJail {
      // A lookup that is under way may have been redirected to the port of version 0.2.0. If this fails, it times out.
      try? TrackedConnections.remove(of: CellResolver.address, in: namespace)
    }
    let port: UInt16 = request.isJail ? 53 : CellResolver.port
    do throws(SystemError) { return try ResolverSockets(namespace: namespace, port: port) } catch {
      guard error.errno == EADDRINUSE, let child = state.names.child else { throw error }
      // The cell has had a network until a moment ago, and the child has not closed its sockets yet.
      Self.waitUntilApplied(by: child)
      return try ResolverSockets(namespace: namespace, port: port)
    }
  }

  /// Tells the child that a cell has come, changed or gone. The first cell starts the child, and the last one ends it.
  func publishNames(of id: String, _ state: inout State) {
    guard let child = state.names.child else {
      if state.members[id]?.resolver != nil { startNameChild(&state) }
      return
    }
    if state.members.isEmpty { return endNameChild(&state) }
    guard let member = state.members[id] else {
      state.names.listening.remove(id)
      return child.channel.post(NameUpdate.remove(id: id))
    }
    child.channel.post(nameUpdate(id, member, state))
    handOverSockets(id, member, to: child, &state)
  }

  /// Tells the child how the other nodes differ from an earlier overlay.
  func publishRemoteNames(since earlier: Overlay?, _ state: State) {
    guard let channel = state.names.child?.channel, let overlay = state.overlay else { return }
    let before = earlier?.members ?? [:]
    for node in Set(before.keys).union(overlay.members.keys) where before[node] != overlay.members[node] {
      let members = (overlay.members[node] ?? []).map {
        NamedMember($0.rules, serves: $0.serves, services: $0.services)
      }
      let address = members.first { !$0.links.isEmpty }?.links.first?.addresses.first
      let range = address.map { IPNetwork($0.address, length: overlay.range.length) }
      channel.post(NameUpdate.node(name: node, members: members, range: range))
    }
    channel.post(NameUpdate.unreachable(nodes: overlay.unreachableNodes))
  }

  private func nameUpdate(_ id: String, _ member: Member, _ state: State) -> NameUpdate {
    let named = NamedMember(
      member.rules, serves: state.servingReplicas.contains(id), services: state.services[id] ?? [])
    let hasEgress = rules(state).hasEgress(member.rules)
    let client = NameClient(member.rules.network, hasEgress: hasEgress, declared: state.declared)
    return .cell(id: id, member: named, client: client)
  }

  private func handOverSockets(_ id: String, _ member: Member, to child: Child, _ state: inout State) {
    guard let sockets = member.resolver, state.names.listening.insert(id).inserted else { return }
    let pidfd = clinux_pidfd_open(member.supervisorPid)
    let supervisor = pidfd < 0 ? nil : Descriptor(owning: pidfd)
    child.channel.post(NameUpdate.listen(id: id, sockets: sockets, supervisor: supervisor))
  }

  private static func waitUntilApplied(by child: Child) {
    // A child that hangs or has ended gives no answer, and the caller goes on without one.
    _ = try? child.channel.begin(NameUpdate.sync, for: Bool.self, within: nameReplyTimeout).wait()
  }

  // MARK: The process

  /// Starts a child and tells it everything, unless none is needed. After a failure it tries again later.
  private func startNameChild(_ state: inout State) {
    guard state.found == nil, !state.names.hasLeft, !state.members.isEmpty, let loop = state.loop else { return }
    let retryAt = ContinuousClock.now + Self.nameRestartPause
    do {
      let child = try Child(.names)
      state.names.child = child
      let daemons = try child.isProcess ? Descriptor.bound(to: Self.nameSocket, in: runFolder) : nil
      try child.listen { [weak self] (request: NameRequest, call) in
        // This thread must not wait for the state, whose holder may be waiting for an answer of the child.
        loop.execute { [weak self] in self?.answer(request, call) }
      } ended: { [weak self] in
        self?.restartNameChild(at: retryAt)
      }
      child.channel.post(NameUpdate.begin(daemons: daemons, tunnel: tunnel, servers: nameServers))
      publishAllNames(to: child, &state)
    } catch {
      Logger("networks").error("cannot start aether-names, retrying", ["error": .init(error)])
      endNameChild(&state)
      restartNameChild(at: retryAt)
    }
  }

  private func publishAllNames(to child: Child, _ state: inout State) {
    let members = state.members
    for (id, member) in members { child.channel.post(nameUpdate(id, member, state)) }
    for (pod, names) in state.projectNames.namesByPod {
      child.channel.post(NameUpdate.projectNames(pod: pod, names: names))
    }
    publishRemoteNames(since: nil, state)
    // The sockets come last, so that no query is answered from half of the names.
    for (id, member) in members { handOverSockets(id, member, to: child, &state) }
  }

  private func endNameChild(_ state: inout State) {
    state.names.child.take()?.killAndWait()
    state.names.listening = []
    unlink("\(runFolder)/\(Self.nameSocket)")
  }

  private func restartNameChild(at time: ContinuousClock.Instant) {
    Task { [weak self] in
      try? await Task.sleep(until: time)
      self?.replaceFailedNameChild()
    }
  }

  private func replaceFailedNameChild() {
    state.withLock { state in
      guard !state.names.hasLeft, state.names.child?.channel.isOpen != true else { return }
      endNameChild(&state)
      startNameChild(&state)
    }
  }

  // MARK: Requests of the child

  private var nameServers: [NameServer] { options.nameServers.isEmpty ? NameServer.ofNode() : options.nameServers }

  private func answer(_ request: NameRequest, _ call: Channel.Call) {
    switch request {
    case .servers: call.answer(nameServers)
    case .admit(let id, let name, let addresses): call.answer(admit(addresses, of: name, for: id))
    case .socket(let id, let kind):
      let sockets = state.withLock { state -> ResolverSockets? in
        guard let member = state.members[id], !member.rules.network.nameServers.isEmpty else { return nil }
        return member.resolver
      }
      guard let sockets else { return call.fail("the cell has no name servers of its own") }
      do { call.answer(try sockets.openSocket(kind)) } catch { call.fail("\(error)") }
    }
  }
}
