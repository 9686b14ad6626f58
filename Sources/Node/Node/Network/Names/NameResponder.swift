import Confinement
import Dialer
import Glibc
import Net
import Synchronization

/// Answers the DNS queries of all cells, inside `aether-names`. It asks the daemon where that knows more, and goes on
/// without it.
final class NameResponder: Sendable {
  private struct State {
    var daemon: Channel?
    /// The node's name servers, and when the daemon was last asked for them.
    var servers: [NameServer] = []
    var serversAskedAt: ContinuousClock.Instant?
    /// The sockets of the cells that have chosen their own name servers.
    var pools: [String: QuerySocketPool] = [:]
  }

  /// How long the node's list of name servers is used before the daemon is asked again.
  private static let serversLifetime = Duration.seconds(1)
  /// The waits for a daemon that hangs. Together they are shorter than the 5 s after which clients give up.
  private static let serversTimeout = Duration.seconds(1)
  private static let requestTimeout = Duration.seconds(3)

  let directory = Mutex(NameDirectory())
  private let state = Mutex(State())
  private let loop: EventLoop

  init(loop: EventLoop) { self.loop = loop }

  private var daemon: Channel? { state.withLock { $0.daemon } }

  func use(daemon: Channel?) { state.withLock { $0.daemon = daemon } }
  func use(servers: [NameServer]) { state.withLock { $0.servers = servers } }

  /// Asks the daemon for the sockets that a cell needs to reach these servers. An empty list frees its sockets.
  func reserveSockets(for servers: [IPNetwork], ofCell id: String) {
    guard !servers.isEmpty else {
      state.withLock { $0.pools[id] = nil }
      return
    }
    let pool = state.withLock { $0.pools[id] } ?? QuerySocketPool()
    state.withLock { $0.pools[id] = pool }
    for isIPv6 in Set(servers.map(\.isIPv6)) {
      for overTCP in [false, true] {
        let kind = QuerySocketKind(isIPv6: isIPv6, overTCP: overTCP)
        for _ in 0..<pool.shortfall(of: kind) {
          daemon?.ask(NameRequest.socket(cell: id, kind: kind)) { (answer: Result<Descriptor, ChildError>) in
            if case .success(let socket) = answer { pool.put(socket, kind) }
          }
        }
      }
    }
  }

  /// Returns the reply to a query of a cell. If it is empty, nothing is sent, and the client asks again.
  func answer(_ message: [UInt8], fromCell id: String, overTCP: Bool) async -> [UInt8] {
    guard let question = NameQuestion(message) else { return NameMessage.reply(to: message, nil, .malformed) }
    func failure(_ code: NameMessage.Code, _ reason: String) -> [UInt8] {
      NameMessage.reply(to: message, question, code, reason: reason)
    }
    let resolution = directory.withLock { $0.resolution(of: question.name, forCell: id) }
    switch resolution {
    case .records(let records):
      let asked = records.filter { $0.type == question.type }
      return NameMessage.reply(to: message, question, .success, records: asked, overTCP: overTCP)
    case .missing(let reason): return failure(.noSuchName, reason)
    case .refused: return failure(.noSuchName, "\(question.name) is not in the cell's spec.network.egress")
    case .chosen(let addresses):
      let servers = addresses.map(NameServer.init(address:))
      let reply = await forward(message, to: servers, overTCP: overTCP, fromCell: id)
      return reply
        ?? failure(.serverFailure, "no server of spec.network.dns answered; spec.network.egress must allow them")
    case .outside(let isListed):
      let servers = await nodeServers()
      guard let reply = await forward(message, to: servers, overTCP: overTCP, fromCell: nil) else {
        return failure(.serverFailure, "no name server of the node answered")
      }
      let addresses = NameMessage.addresses(reply, question).map {
        ResolvedAddress(address: $0.address, ttlSeconds: $0.seconds)
      }
      if addresses.isEmpty { return reply }
      let request = NameRequest.admit(cell: id, name: question.name, addresses: addresses)
      guard let verdict = try? await daemon?.ask(request, for: AddressVerdict.self, within: Self.requestTimeout) else {
        // Only the daemon can open the firewall for a listed name. The firewall blocks the node's addresses anyway.
        return isListed ? [] : reply
      }
      guard case .refused(let address) = verdict else { return reply }
      return failure(.noSuchName, "\(question.name) resolves to \(address), an address of the node")
    }
  }

  /// Returns the node's name servers. They can change at any time, and only the daemon can read /etc/resolv.conf.
  private func nodeServers() async -> [NameServer] {
    let now = ContinuousClock.now
    let isDue = state.withLock { state in
      if let last = state.serversAskedAt, now < last + Self.serversLifetime { return false }
      state.serversAskedAt = now
      return true
    }
    if isDue,
      let servers = try? await daemon?.ask(NameRequest.servers, for: [NameServer].self, within: Self.serversTimeout)
    {
      use(servers: servers)
    }
    return state.withLock { $0.servers }
  }

  /// Forwards a query to the servers in turn. Returns the first usable reply, or `nil` if there is none.
  ///
  /// - Parameter id: The cell from whose network the query is sent, or `nil` to send it from the node.
  private func forward(_ message: [UInt8], to servers: [NameServer], overTCP: Bool, fromCell id: String?) async
    -> [UInt8]?
  {
    let refusedCode: UInt8 = 5
    // Each server is asked twice, while the client still waits.
    for server in (servers + servers).prefix(4) {
      let kind = QuerySocketKind(isIPv6: server.address.isIPv6, overTCP: overTCP)
      guard let socket = await openSocket(kind, inCell: id) else { continue }
      let reply = await server.ask(message, overTCP: overTCP, over: socket, on: loop)
      if let id, let pool = pool(ofCell: id) { pool.put(socket, kind) }
      guard let reply else { continue }
      let code = reply[3] & 0x0f
      let hasFailed = code == NameMessage.Code.serverFailure.rawValue || code == refusedCode
      // Another server may have an answer.
      if hasFailed, server != servers.last { continue }
      return reply
    }
    return nil
  }

  private func pool(ofCell id: String) -> QuerySocketPool? { state.withLock { $0.pools[id] } }

  private func openSocket(_ kind: QuerySocketKind, inCell id: String?) async -> Descriptor? {
    guard let id else {
      let raw = Glibc.socket(kind.family, kind.type, 0)
      return raw < 0 ? nil : Descriptor(owning: raw)
    }
    if let idle = pool(ofCell: id)?.take(kind) { return idle }
    let request = NameRequest.socket(cell: id, kind: kind)
    return try? await daemon?.ask(request, for: Descriptor.self, within: Self.requestTimeout)
  }
}
