import CLinux
import Confinement
import Dialer
import Dispatch
import Glibc
import Net
import Synchronization

extension Role {
  /// The child process that answers the DNS queries of cells. It outlives the daemon for as long as one of them runs.
  public static let names = Role("names", calls: .network, serve: { try NameProcess().run($0) })
}

/// The main thread of `aether-names`. It handles the messages of the daemon, and later hands its sockets to the next.
final class NameProcess: Sendable {
  private struct ServedCell {
    var resolver: CellResolver
    var sockets: ResolverSockets
  }

  private struct State {
    /// The socket at which the next daemon connects.
    var daemons: Descriptor?
    var tunnel = ""
    var cells: [String: ServedCell] = [:]
    /// The address ranges of the other nodes that have members.
    var nodeRanges: [String: IPNetwork] = [:]
  }

  private let loop: EventLoop
  private let responder: NameResponder
  private let state = Mutex(State())

  fileprivate init() throws {
    let loop = try EventLoop(name: "names")
    self.loop = loop
    responder = NameResponder(loop: loop)
  }

  fileprivate func run(_ first: Channel) {
    responder.use(daemon: first)
    first.serve { (message: NameUpdate, call) in handle(message, call) }
    responder.use(daemon: nil)
    while let daemon = nextDaemon() {
      daemon.serve { (message: NameUpdate, call) in handle(message, call) }
    }
    for id in state.withLock({ Array($0.cells.keys) }) { remove(id) }
    waitForLoop()
    loop.shutdown()
  }

  private func handle(_ message: NameUpdate, _ call: Channel.Call) {
    switch message {
    case .begin(let daemons, let tunnel, let servers):
      if let daemons { Glibc.listen(daemons.raw, 4) }
      state.withLock { state in
        state.daemons = daemons
        state.tunnel = tunnel
      }
      responder.use(servers: servers)
    case .cell(let id, let member, let client):
      responder.directory.withLock { $0.set(member, client, forCell: id) }
      responder.reserveSockets(for: client.nameServers, ofCell: id)
    case .listen(let id, let sockets, let supervisor): startResolver(id, sockets, supervisor: supervisor)
    case .remove(let id): remove(id)
    case .node(let name, let members, let range):
      responder.directory.withLock { $0.set(members, onNode: name) }
      state.withLock { $0.nodeRanges[name] = range }
    case .unreachable(let nodes): responder.directory.withLock { $0.unreachableNodes = nodes }
    case .projectNames(let pod, let names): responder.directory.withLock { $0.projectNames.replace(names, ofPod: pod) }
    case .sync:
      waitForLoop()
      call.answer(true)
    case .hello:
      let cells = state.withLock { Array($0.cells.keys) }
      let serving = responder.directory.withLock { $0.servingCells }
      call.answer(NameGreeting(cells: cells, serving: serving))
    case .share(let id):
      guard let sockets = state.withLock({ $0.cells[id]?.sockets }) else { return call.fail("the cell has ended") }
      call.answer(sockets)
    }
  }

  /// Blocks until the loop has done what was handed to it, such as closing sockets.
  private func waitForLoop() {
    let done = DispatchSemaphore(value: 0)
    loop.execute { done.signal() }
    done.wait()
  }

  private func startResolver(_ id: String, _ sockets: ResolverSockets, supervisor: Descriptor?) {
    let resolver = CellResolver(sockets, loop: loop) { [responder] message, overTCP in
      await responder.answer(message, fromCell: id, overTCP: overTCP)
    }
    let served = ServedCell(resolver: resolver, sockets: sockets)
    let earlier = state.withLock { $0.cells.updateValue(served, forKey: id)?.resolver }
    earlier?.close()
    // The sockets would keep the network of a cell alive that ends while the daemon is down.
    resolver.start(supervisor: supervisor) { [self] in remove(id, ifServedBy: resolver) }
  }

  /// Closes the sockets of a cell and removes its names.
  ///
  /// - Parameter resolver: If it is given, a later cell with the same ID is left alone.
  private func remove(_ id: String, ifServedBy resolver: CellResolver? = nil) {
    state.withLock { state in
      guard resolver == nil || state.cells[id]?.resolver === resolver else { return }
      state.cells.removeValue(forKey: id)?.resolver.close()
      responder.directory.withLock { $0.removeCell(id) }
      responder.reserveSockets(for: [], ofCell: id)
    }
  }

  /// Waits for the next daemon to connect, and meanwhile probes the other nodes in its place. Returns `nil` when no
  /// cell is left.
  private func nextDaemon() -> Channel? {
    var misses: [String: Int] = [:]
    while let daemons = state.withLock({ $0.cells.isEmpty ? nil : $0.daemons }) {
      let tunnel = state.withLock { $0.tunnel }
      let probes = state.withLock { $0.nodeRanges }.mapValues { PeerProbe($0, through: tunnel) }
      daemons.wait(for: POLLIN, milliseconds: Int32(PeerProbe.timeout / .milliseconds(1)))
      let socket = clinux_accept(daemons.raw)
      if socket >= 0 { return Channel(Descriptor(owning: socket)) }
      for (node, probe) in probes {
        let count = probe.isAnswered ? 0 : misses[node, default: 0] + 1
        misses[node] = count
        responder.directory.withLock { directory in
          if count == 0 { directory.unreachableNodes.remove(node) }
          if count >= PeerProbe.missesMax { directory.unreachableNodes.insert(node) }
        }
      }
    }
    return nil
  }
}
