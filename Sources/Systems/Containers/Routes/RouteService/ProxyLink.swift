import Async
import CLinux
import ClusterAPI
import Confinement
import Dispatch
import Glibc
import JSON
import Model
import Net
import Node
import NodeAPI
import Synchronization
import Tunnels

/// What the daemon and the running proxy tell each other about cells. ``ProxyKeeper`` says which proxy that is.
final class ProxyLink: ClientProxy {
  private struct State {
    var channel: Channel?
    var targets: Set<Target> = []
    /// Those of `targets`.
    var cells: Set<String> = []
    /// The cells that the proxy takes for serving.
    var told: Set<String> = []
    /// They served when this daemon started, and do so until the node decides otherwise.
    var inherited: Set<String> = []
    /// Those that serve on other nodes.
    var elsewhere: [String: Resource] = [:]
    /// On other nodes than the leader: those that serve elsewhere, to which the leader connects.
    var throughLeader: Set<String> = []
    var cluster: (relay: any Relay, group: EventLoopGroup)?
    var ports: (provider: any PortProvider, group: EventLoopGroup)?
    var wake: (@Sendable () -> Void)?
  }

  /// Longer than this, the proxy hangs.
  static let patience = Duration.seconds(20)

  static let portPurpose = "route-port"

  /// By host; every node that serves routes shows them.
  let challenges = Monitor<[String: ChallengeAnswer]>([:])
  private let node: NodeRuntime
  private let state = Mutex(State())

  init(_ node: NodeRuntime) { self.node = node }

  private var channel: Channel? { state.withLock { $0.channel } }

  /// - Parameter serving: as a proxy of an earlier daemon has them.
  func use(_ channel: Channel?, serving: Set<String> = []) {
    state.withLock { state in
      state.channel = channel
      state.told = serving
      state.cells.formUnion(serving)
      state.inherited.formUnion(serving)
    }
  }

  /// For the targets that a connection wakes.
  func use(_ provider: any PortProvider, on group: EventLoopGroup) { state.withLock { $0.ports = (provider, group) } }

  // MARK: Which cells serve

  private func serves(_ cell: String, _ state: State) -> Bool {
    node.clients.isServing(cell) || state.inherited.contains(cell) || state.elsewhere[cell] != nil
      || state.throughLeader.contains(cell)
  }

  func isServing(_ cell: String) -> Bool { state.withLock { serves(cell, $0) } }

  /// Under the lock, so that no change overtakes a later one.
  private func tell(_ cells: Set<String>, _ state: inout State) {
    let changed = cells.filter { (state.cells.contains($0) && serves($0, state)) != state.told.contains($0) }
    guard !changed.isEmpty else { return }
    state.told.formSymmetricDifference(changed)
    state.channel?.post(
      ProxyMessage.serving(Dictionary(uniqueKeysWithValues: changed.map { ($0, state.told.contains($0)) })))
  }

  func servingChanged(of cell: String) {
    state.withLock { state in
      state.inherited.remove(cell)
      tell([cell], &state)
      if state.cells.contains(cell) { state.wake?() }
    }
  }

  /// - Parameter wake: called when the node has decided whether an allowed target serves.
  func onServingChange(_ wake: @escaping @Sendable () -> Void) { state.withLock { $0.wake = wake } }

  /// The proxy gets connections to these only.
  func allow(_ targets: Set<Target>) {
    state.withLock { state in
      state.targets = targets
      state.cells = Set(targets.map(\.cell))
      tell(state.cells.union(state.told), &state)
    }
  }

  /// Asks their nodes which of these cells serve.
  func update(_ cells: [Resource], over relay: any Relay, on group: EventLoopGroup) async {
    let serving = await relay.serving(among: cells)
    state.withLock { state in
      state.elsewhere = cells.filter { serving.contains($0.metadata.uid) }.reduce(into: [:]) {
        $0[$1.metadata.uid] = $1
      }
      state.inherited.subtract(cells.map(\.metadata.uid))
      state.throughLeader = []
      state.cluster = (relay, group)
    }
  }

  func update(throughLeader cells: Set<String>, over relay: any Relay, on group: EventLoopGroup) {
    state.withLock { state in
      state.throughLeader = cells
      state.cluster = (relay, group)
    }
  }

  /// A cell that has ended while the daemon was down gets no decision.
  func forgetEndedCells() async {
    for cell in state.withLock({ $0.inherited }) where (try? await node.host(of: cell).status(cell: cell)) == nil {
      servingChanged(of: cell)
    }
  }

  func clientCount(of cell: String) async -> Int {
    Int((try? await channel?.ask(ProxyMessage.count(cell: cell), for: UInt32.self, within: .seconds(5))) ?? 0)
  }

  // MARK: Connections

  func answer(_ question: ProxyQuestion) async throws -> Descriptor {
    let now = state.withLock { $0 }
    switch question {
    case .connector(let target) where now.targets.contains(target):
      return Descriptor(owning: try await node.openConnector(cell: target.cell, port: target.port))
    case .connect(let target, let attempt) where now.targets.contains(target):
      if let cell = now.elsewhere[target.cell], let (relay, group) = now.cluster, attempt == 0 {
        return Descriptor(owning: try await relay.connect(toPort: target.port, of: cell, on: group.next()))
      }
      if now.throughLeader.contains(target.cell), let (relay, group) = now.cluster, attempt == 0 {
        let request: JSON = ["cell": .string(target.cell), "port": .integer(Int64(target.port))]
        return Descriptor(owning: try await relay.connect(Self.portPurpose, request, on: group.next()))
      }
      if let (provider, group) = now.ports,
        let socket = try await provider.connect(toPort: target.port, of: target.cell, on: group.next())
      {
        return Descriptor(owning: socket)
      }
      let socket = Descriptor(
        owning: try await node.openProxySocket(cell: target.cell, family: attempt == 0 ? AF_INET : AF_INET6))
      let loopback: [UInt8] = attempt == 0 ? [127, 0, 0, 1] : [UInt8](repeating: 0, count: 15) + [1]
      let status = clinux_connect_address(socket.raw, loopback, Int32(loopback.count), target.port)
      guard status == 0 else { throw NetError.system(call: "connect", errno: -status) }
      return socket
    default: throw ChildError("no route has this target")
    }
  }

  /// On the leader, for a node without a tunnel to the target's.
  func carry(to request: JSON, over stream: any Tunnels.Tunnel, on loop: EventLoop) async throws {
    let target = Target(cell: request["cell"].text, port: UInt16(clamping: request["port"].whole))
    let client = node.clients.admit(to: target.cell)
    defer { withExtendedLifetime(client) {} }
    for attempt: UInt8 in 0...1 where isServing(target.cell) {
      guard let socket = try? await answer(.connect(target, attempt: attempt)).duplicate(),
        let cell = try? await ByteStream(adopting: socket, on: loop)
      else { continue }
      defer { cell.close() }
      try await stream.write([10])
      return await cell.carry(over: stream, isClient: false)
    }
    throw APIError(.unavailable, "the cell accepts no connections")
  }

  // MARK: Challenges and metrics

  func show(_ answer: ChallengeAnswer, for host: String) async throws {
    challenges.update { $0[host] = answer }
    _ = try await channel?.ask(ProxyMessage.challenge(host: host, answer), for: Bool.self, within: Self.patience)
  }

  /// The CA may ask any node.
  func letChallengeSpread() async throws {
    if state.withLock({ $0.cluster != nil }) { try await Task.sleep(for: .seconds(1)) }
  }

  func removeChallenge(of host: String) {
    challenges.update { $0[host] = nil }
    channel?.post(ProxyMessage.challenge(host: host, nil))
  }

  /// Blocks briefly. A later answer is added, too.
  func collect(_ add: @escaping @Sendable (Traffic) -> Void) {
    guard let channel else { return }
    let done = DispatchSemaphore(value: 0)
    channel.ask(ProxyMessage.traffic, within: Self.patience) { (answer: Result<Traffic, ChildError>) in
      if case .success(let traffic) = answer { add(traffic) }
      done.signal()
    }
    _ = done.wait(timeout: .now() + 0.25)
  }
}
