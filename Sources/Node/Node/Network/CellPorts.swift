import Async
import CLinux
import Dialer
import Glibc
import Model
import Net

/// A published port that is open.
struct OpenPort: Sendable {
  /// With the port that the kernel chose if 0 was declared.
  var port: PublishedPort
  /// nil: the supervisor forwards it.
  var proxy: (any PortListener)?
}

extension PublishedPort {
  /// What the supervisor calls the socket, which stays while the rest of the declaration changes.
  fileprivate var socketName: String {
    let address = hostAddress.map { $0.isLetter || $0.isNumber || $0 == "." ? $0 : "_" }
    return "\(transport.rawValue)-\(String(address))-\(hostPort)" + (hostPort == 0 ? "-\(cellPort)" : "")
  }

  fileprivate var reservation: String? {
    ReservedPorts.reason(against: hostPort, at: hostAddress, isUDP: transport == .udp)
  }

  fileprivate func bind() throws(NodeError) -> Int32 {
    try BoundSocket.open(transport == .udp ? SOCK_DGRAM : SOCK_STREAM, hostAddress, hostPort).0
  }

  /// Throws if the node cannot publish the port now, because it is reserved or a program listens on it.
  public func requireAvailable() throws(NodeError) {
    if let reservation { throw .invalid(field: "ports.hostPort", message: reservation) }
    close(try bind())
  }

  fileprivate func bound(to socket: Int32) -> PublishedPort {
    var port = self
    port.hostPort = BoundSocket.localPort(socket) ?? hostPort
    return port
  }
}

/// The published ports of a cell.
extension Cell {
  /// Listens on every declared port. Throws when one of them is not available.
  func publishPorts() async throws(NodeError) {
    if let fault = await alignPorts(stopsAtFault: true).values.first { throw fault }
  }

  /// Replaces the published ports; connections of unchanged ports stay. When it throws, the earlier ports are in
  /// effect.
  func changePorts(to wanted: [PublishedPort]) async throws(NodeError) {
    let earlier = Set(ports)
    ports = wanted
    // Ports that were already unavailable before do not fail the change. Those given up stay closed in any case, so that
    // two cells can exchange theirs.
    let fault = await alignPorts().first { !earlier.contains($0.key) }?.value
    await publishPortsWhenFree()
    if let fault { throw fault }
  }

  /// Listens on the declared ports that are available and retries the others until they are free: a port taken while
  /// the daemon was not running must not end the cell.
  func publishPortsWhenFree(isRetry: Bool = false) async {
    let faults = await alignPorts(isRetry: isRetry)
    guard life == .running else { return }
    if faults != waitingPorts {
      waitingPorts = faults
      events.send(.cellChanged(id))
    }
    guard !faults.isEmpty, !isTryingPorts else { return }
    isTryingPorts = true
    loop.schedule(after: .seconds(1)) { [weak self] in
      guard let self else { return }
      Task { await self.tryPortsAgain() }
    }
  }

  private func tryPortsAgain() async {
    isTryingPorts = false
    if life == .running { await publishPortsWhenFree(isRetry: true) }
  }

  /// Closes ports that are no longer declared and opens those that are not open.
  ///
  /// - Parameter isRetry: Whether the supervisor is known to have no other ports than ``openPorts``.
  /// - Returns: the ports that are not available.
  private func alignPorts(isRetry: Bool = false, stopsAtFault: Bool = false) async -> [PublishedPort: NodeError] {
    await openingPorts.enter()
    defer { openingPorts.leave() }
    let wanted = ports
    await closePorts(otherThan: wanted.filter { $0.reservation == nil }, isRetry: isRetry)
    var faults: [PublishedPort: NodeError] = [:]
    for port in wanted where openPorts[port] == nil {
      do throws(NodeError) { try await open(port) } catch { faults[port] = error }
      if stopsAtFault, !faults.isEmpty { break }
    }
    if life != .running { closePorts() }
    alignDirectPorts()
    announcePorts()
    return faults
  }

  private func announcePorts() {
    let open = ports.compactMap { openPorts[$0]?.port }
    context.networks.announce(open.filter(\.isPublic), of: id, owner: configuration.owner)
  }

  private func closePorts(otherThan wanted: [PublishedPort], isRetry: Bool) async {
    let kept = Set(wanted)
    let closing = openPorts.filter { !kept.contains($0.key) }
    for (declared, open) in closing {
      openPorts[declared] = nil
      open.proxy?.close()
      if let key = sharedKey(declared) { context.sharedPorts.release(key, by: id) }
    }
    guard supervisorVersion >= 4 else {
      // An address that moves to another cell port is free only after its loop has closed the old socket.
      if !closing.isEmpty { await portLoop.run {} }
      return
    }
    // A new cell has none; an adopted one may have ports of a change that was never stored.
    guard serving.changeCount > 0 && !isRetry || !closing.isEmpty else { return }
    // The first round makes the supervisor forget what was published earlier, the second closes that.
    for _ in 0..<2 {
      for port in wanted { try? await publish(port, socket: nil) }
      _ = try? await request(AI_KEEP_PORTS)
    }
  }

  private func open(_ port: PublishedPort) async throws(NodeError) {
    if let reason = port.reservation { throw .invalid(field: "ports.hostPort", message: reason) }
    guard supervisorVersion >= 4 || (!port.isHTTP && port.clientAddress ?? .hidden == .hidden) else {
      throw .invalid(
        field: "ports", message: "http and clientAddress need a cell that was created by this version; create it again")
    }
    let socket =
      if let key = sharedKey(port) { try context.sharedPorts.socket(key, for: id, port.bind) } else { try port.bind() }
    guard supervisorVersion >= 4 else {
      openPorts[port] = OpenPort(port: port.bound(to: socket), proxy: proxy(socket, port))
      return
    }
    defer { close(socket) }
    do throws(NodeError) { try await publish(port, socket: socket) } catch {
      if let key = sharedKey(port) { context.sharedPorts.release(key, by: id) }
      if case .failed(_, "ports", ENOSPC) = error {
        throw .invalid(field: "ports", message: "so many need a cell that was created by this version; create it again")
      }
      throw error
    }
  }

  /// - Parameter socket: nil: the one that the supervisor has; throws if it has none.
  private func publish(_ port: PublishedPort, socket: Int32?) async throws(NodeError) {
    let answer = try await request(AI_PUBLISH, descriptors: socket.map { [$0] } ?? []) {
      $0.field(AI_TAG_ID, port.socketName)
      $0.field(AI_TAG_PORT, numbers: port.cellPort, flags(of: port))
      if socket != nil { $0.field(AI_TAG_FD_ROLES, [UInt8(AI_FD_LISTENER.rawValue)]) }
    }
    defer { answer.closeDescriptors() }
    guard let socket = answer.descriptor(AI_FD_LISTENER) else { throw .supervisor("did not return a socket") }
    openPorts[port] = OpenPort(port: port.bound(to: socket))
    if let key = sharedKey(port) { close(try context.sharedPorts.socket(key, for: id) { clinux_duplicate(socket, 3) }) }
  }

  private func sharedKey(_ port: PublishedPort) -> SharedPorts.Key? {
    configuration.replicaOf.map {
      SharedPorts.Key(owner: ExactString(configuration.owner), workload: $0, socketName: port.socketName)
    }
  }

  /// Gives up what the daemon has of the ports. The supervisor's sockets end with it.
  func closePorts() {
    for (declared, open) in openPorts {
      open.proxy?.close()
      if let key = sharedKey(declared) { context.sharedPorts.release(key, by: id) }
    }
    openPorts = [:]
    waitingPorts = [:]
    // Those of a cell that goes on without the daemon stay open.
    if life != .running { announcePorts() }
    context.networks.announce(replica: id, isServing: false)
    context.clients.setServing(id, false)
  }

  /// - Returns: the number of open connections.
  func setServing(_ isOn: Bool) async throws(NodeError) -> Int {
    // A supervisor of an earlier version always serves.
    var count: UInt32?
    if supervisorVersion >= 4 {
      count = try await request(AI_SERVE) { $0.field(AI_TAG_NUMBER, numbers: UInt32(isOn ? 1 : 0)) }.reply.number
    }
    if isOn != serving.isOn { noteServing(isOn) }
    let routed = isOn ? 0 : await context.clients.proxy.withLock { $0 }?.clientCount(of: id) ?? 0
    return Int(count ?? 0) + routed + context.clients.count(of: id) + directConnectionCount()
  }

  func noteServing(_ isOn: Bool?) {
    serving.isOn = isOn
    serving.changeCount += 1
    alignDirectPorts()
    // While it is not known, as after a restart of the daemon, the names stay as they are.
    if let isOn { context.networks.announce(replica: id, isServing: isOn && configuration.replicaOf != nil) }
    // For the jail of a cell as well: the ports are its.
    if configuration.role == .declared || isOn != nil && configuration.role == .jail && supervisorVersion >= 4 {
      context.events.send(.cellChanged(id))
    }
  }

  /// The problem of a running cell at present, as a sentence.
  var notice: String? {
    guard let first = waitingPorts.min(by: { $0.key.hostPort < $1.key.hostPort }) else { return networkNotice }
    return "port \(first.key.hostPort) is not open, retrying: \(first.value)"
  }
}
