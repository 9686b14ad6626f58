import Async
import Confinement
import Glibc
import Net
import Node
import Synchronization

/// The cells that take requests, and the ways into them.
final class Targets: Sendable {
  /// While it is held, its cell counts the request.
  typealias Client = CellClients.Client

  private struct State {
    var daemon: Channel?
    /// Of the routes that this proxy serves.
    var routed: Set<Target> = []
    /// With those that it offers to other nodes.
    var all: Set<Target> = []
    var connectors: [Target: Connector] = [:]
  }

  /// What the proxies of other nodes may use.
  struct Offer {
    var plan = PeerPlan()
    var serving: Set<String> = []
    /// Another proxy has taken over.
    var hasEnded = false
  }

  private static let connectTimeout = Duration.seconds(5)

  let clients = CellClients()
  let peers: Peers
  let offer = Monitor(Offer())
  private let loop: EventLoop
  private let state = Mutex(State())

  init(loop: EventLoop) {
    self.loop = loop
    peers = Peers(clients, loop: loop)
  }

  var serving: Set<String> { Set(state.withLock { $0.all }.map(\.cell)).intersection(peers.servingPerDaemon) }
  /// Whether any can be reached without the daemon.
  var hasConnectors: Bool { state.withLock { $0.connectors.values.contains(where: \.isOpen) } || peers.areReachable }

  func use(_ daemon: Channel) { state.withLock { $0.daemon = daemon } }

  func use(_ plan: PeerPlan) {
    offer.update { $0.plan = plan }
    peers.use(plan.nodes)
    keepOnly(state.withLock { $0.routed })
    noteServing()
  }

  private func noteServing() { offer.update { $0.serving = Set($0.plan.own.map(\.cell).filter(clients.isServing)) } }

  func keepOnly(_ targets: Set<Target>) {
    state.withLock { state in
      state.routed = targets
      state.all = targets.union(offer.value.plan.own)
      for target in state.connectors.keys where !state.all.contains(target) {
        state.connectors.removeValue(forKey: target)?.close()
      }
    }
    askForConnectors(where: clients.isServing)
  }

  func setServing(_ cells: [String: Bool]) {
    peers.setServing(cells)
    noteServing()
    askForConnectors { cells[$0] == true }
  }

  /// Ahead of the first request, when the daemon may be down.
  private func askForConnectors(where isWanted: (String) -> Bool) {
    let now = state.withLock { $0 }
    for target in now.all where isWanted(target.cell) && now.connectors[target]?.isOpen != true {
      now.daemon?.ask(ProxyRequest.connector(target)) { [self] (answer: Result<Descriptor, ChildError>) in
        state.withLock { state in
          guard case .success(let socket) = answer, state.all.contains(target), state.connectors[target]?.isOpen != true
          else { return }
          state.connectors[target] = Connector(socket, on: loop)
        }
      }
    }
  }

  /// Connects from inside of the cell, so that nothing is reached that the cell cannot reach itself.
  ///
  /// - Returns: false if nothing accepts the connection.
  func connect(
    _ target: Target, on loop: EventLoop, makeHandler: @escaping @Sendable (Connection) -> any ConnectionHandler
  ) async -> Bool {
    for attempt: UInt8 in 0...1 {
      guard let socket = await socket(to: target, attempt: attempt) else { continue }
      if await Self.adopt(socket, within: Self.connectTimeout, on: loop, makeHandler) { return true }
    }
    return false
  }

  static func adopt(
    _ socket: Int32, within timeout: Duration, on loop: EventLoop,
    _ makeHandler: @escaping @Sendable (Connection) -> any ConnectionHandler
  ) async -> Bool {
    setsockopt(socket, Int32(IPPROTO_TCP), TCP_NODELAY, [Int32(1)], 4)
    var options = ConnectOptions()
    options.timeout = timeout
    options.adopt(socket)
    let connection = try? await Connection.connect(
      to: .address(.loopback(port: 0)), on: loop, options: options, makeHandler: makeHandler)
    return connection != nil
  }

  /// A socket that is connected from inside of the cell, or is being connected; `nil` if that has failed already.
  ///
  /// - Parameter attempt: 0 for IPv4, 1 for IPv6.
  private func socket(to target: Target, attempt: UInt8) async -> Int32? {
    let (connector, daemon) = state.withLock { ($0.connectors[target], $0.daemon) }
    if let connector, connector.isOpen { return await connector.connect(attempt: attempt) }
    return try? await daemon?.ask(
      ProxyRequest.connect(target, attempt: attempt), for: Descriptor.self, within: .seconds(10)
    ).duplicate()
  }
}
