import Async
import Confinement
import Net
import Node
import Synchronization

/// The proxies of the other nodes, which say themselves which of their cells serve, so that no daemon is needed for it.
/// For a node whose proxy cannot be reached, the daemon says that, and makes the connections.
final class Peers: Sendable {
  /// What becomes of the connections to a node.
  enum End {
    /// Another proxy has taken over there: they are not used again.
    case replaced
    case lost
  }

  private enum Condition {
    case unknown
    case up(serving: Set<String>)
    case lost
  }

  private struct Peer {
    var token: String
    var condition = Condition.unknown
    var watch: Task<Void, Never>
  }

  private struct State {
    var dialer: Connector?
    var peers: [UInt8: Peer] = [:]
    var places: [String: UInt8] = [:]
    /// The cells that serve according to the daemon.
    var told: Set<String> = []
    var onEnd: @Sendable (UInt8, End) -> Void = { _, _ in }
  }

  /// Peers send a line every second.
  private static let silenceMax = Duration.seconds(4)
  /// By then the leader knows whether the node is down, or only its tunnel.
  private static let lossTime = Duration.seconds(15)

  private let clients: CellClients
  private let loop: EventLoop
  private let state = Mutex(State())

  init(_ clients: CellClients, loop: EventLoop) {
    self.clients = clients
    self.loop = loop
  }

  var told: Set<String> { state.withLock { $0.told } }
  var areReachable: Bool { state.withLock { $0.dialer?.isOpen == true && !$0.peers.isEmpty } }

  func onEnd(_ handler: @escaping @Sendable (UInt8, End) -> Void) { state.withLock { $0.onEnd = handler } }

  func use(dialer socket: Descriptor) {
    state.withLock { exchange(&$0.dialer, with: Connector(socket, on: loop)) }?.close()
  }

  func tell(_ cells: [String: Bool]) {
    state.withLock { state in
      for (cell, isOn) in cells { if isOn { state.told.insert(cell) } else { state.told.remove(cell) } }
      decide(cells.keys, state)
    }
  }

  func use(_ nodes: [PeerPlan.Node]) {
    state.withLock { state in
      for index in state.peers.keys where !nodes.contains(where: { $0.index == index }) {
        state.peers.removeValue(forKey: index)?.watch.cancel()
      }
      let before = exchange(&state.places, with: [:])
      for node in nodes {
        for cell in node.cells { state.places[cell] = node.index }
        state.peers[
          node.index, default: Peer(token: "", watch: Task(executorPreference: loop) { await self.watch(node.index) })
        ].token =
          node.token
      }
      decide(Set(before.keys).union(state.places.keys), state)
    }
  }

  private func decide(_ cells: some Sequence<String>, _ state: State) {
    for cell in cells {
      switch state.places[cell].flatMap({ state.peers[$0]?.condition }) ?? .unknown {
      case .unknown: clients.setServing(cell, state.told.contains(cell))
      case .up(let serving): clients.setServing(cell, serving.contains(cell))
      case .lost: clients.setServing(cell, false)
      }
    }
  }

  /// `nil` unless the cell is reached through its node's proxy.
  func node(of cell: String) -> UInt8? {
    state.withLock { state in
      guard let index = state.places[cell], case .up = state.peers[index]?.condition else { return nil }
      return index
    }
  }

  /// - Returns: a socket that is being connected, and the request to send on it.
  func dial(_ index: UInt8, _ method: String, _ target: String) async -> (socket: Int32, request: [UInt8])? {
    let (dialer, token) = state.withLock { ($0.dialer, $0.peers[index]?.token) }
    guard let token, let socket = await dialer?.connect(attempt: index) else { return nil }
    return (socket, Array("\(method) \(target) HTTP/1.1\r\n\(Inlet.authorization(token))\r\n\r\n".utf8))
  }

  // MARK: Watching

  private func set(_ condition: Condition, of index: UInt8) {
    state.withLock { state in
      guard !Task.isCancelled else { return }
      state.peers[index]?.condition = condition
      decide(state.places.filter { $0.value == index }.keys, state)
    }
  }

  private func watch(_ index: UInt8) async {
    var heardAt: ContinuousClock.Instant?
    var isLost = false
    var pause = Duration.zero
    repeat {
      let before = heardAt
      try? await listen(to: index, heardAt: &heardAt)
      let onEnd = state.withLock { $0.onEnd }
      if heardAt != before {
        isLost = false
        pause = .zero
        onEnd(index, .replaced)
      }
      pause = min(pause * 2 + .milliseconds(20), .seconds(1))
      guard let silence = heardAt.map({ ContinuousClock.now - $0 }), silence >= Self.silenceMax else { continue }
      set(silence < Self.lossTime ? .lost : .unknown, of: index)
      if !exchange(&isLost, with: true) { onEnd(index, .lost) }
    } while (try? await Task.sleep(for: pause)) != nil
  }

  private func listen(to index: UInt8, heardAt: inout ContinuousClock.Instant?) async throws {
    guard let (socket, request) = await dial(index, "GET", Inlet.servingPath) else { return }
    var options = ConnectOptions()
    options.timeout = .seconds(2)
    let stream = try await ByteStream(adopting: socket, on: loop, options: options)
    defer { stream.abort() }
    try await stream.write(request)
    var input: [UInt8] = []
    var hasBegun = false
    while case let piece?? = try await atMost(Self.silenceMax, { try await stream.read() }), input.count < 64 << 20 {
      input += piece
      if !hasBegun {
        guard input.count >= Inlet.accepted.count else { continue }
        guard input.starts(with: Inlet.accepted) else { return }
        input.removeFirst(Inlet.accepted.count)
        hasBegun = true
      }
      heardAt = .now
      while let end = input.firstIndex(of: 10) {
        let words = input[..<end].split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
        if !words.isEmpty { set(.up(serving: Set(words.dropFirst())), of: index) }
        input.removeSubrange(...end)
      }
    }
  }
}

/// Asks the proxy of another node for a target, and hands the connection to an ``Upstream``.
final class PeerHandshake: ConnectionHandler {
  private let request: [UInt8]
  private let upstream: Upstream
  private var failed: (() -> Void)?
  private var input: [UInt8] = []

  init(_ request: [UInt8], for upstream: Upstream, failed: @escaping () -> Void) {
    self.request = request
    self.upstream = upstream
    self.failed = failed
  }

  func connected(_ connection: Connection) {
    connection.idleTimeout = .seconds(10)
    connection.write(request)
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    input += bytes
    guard input.count >= Inlet.accepted.count else { return }
    guard input.starts(with: Inlet.accepted) else { return connection.abort() }
    failed = nil
    connection.idleTimeout = nil
    connection.replaceHandler(upstream)
    upstream.connected(connection)
    // A server of HTTP/2 speaks first.
    let rest = input.dropFirst(Inlet.accepted.count)
    if !rest.isEmpty { rest.withUnsafeBytes { upstream.received($0, on: connection) } }
  }

  func closed(_ reason: CloseReason, on connection: Connection) { failed.take()?() }
}
