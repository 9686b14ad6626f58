import Confinement
import Net
import Node
import Synchronization

/// The cells that take requests, and the ways into them.
final class Targets: Sendable {
  /// While it is held, its cell counts the request.
  typealias Client = CellClients.Client

  private struct State {
    var daemon: Channel?
    var all: Set<Target> = []
    var connectors: [Target: Connector] = [:]
  }

  let clients = CellClients()
  private let loop: EventLoop
  private let state = Mutex(State())

  init(loop: EventLoop) { self.loop = loop }

  var serving: Set<String> { Set(state.withLock { $0.all }.map(\.cell).filter(clients.isServing)) }
  /// Whether any can be reached without the daemon.
  var hasConnectors: Bool { state.withLock { $0.connectors.values.contains(where: \.isOpen) } }

  func use(_ daemon: Channel) { state.withLock { $0.daemon = daemon } }

  func keepOnly(_ targets: Set<Target>) {
    state.withLock { state in
      state.all = targets
      for target in state.connectors.keys where !targets.contains(target) {
        state.connectors.removeValue(forKey: target)?.close()
      }
    }
    askForConnectors(where: clients.isServing)
  }

  func setServing(_ cells: [String: Bool]) {
    for (cell, isOn) in cells { clients.setServing(cell, isOn) }
    askForConnectors { cells[$0] == true }
  }

  /// Ahead of the first request, when the daemon may be down.
  private func askForConnectors(where isWanted: (String) -> Bool) {
    let now = state.withLock { $0 }
    for target in now.all where isWanted(target.cell) && now.connectors[target]?.isOpen != true {
      now.daemon?.ask(ProxyQuestion.connector(target)) { [self] (answer: Result<Descriptor, ChildError>) in
        state.withLock { state in
          guard case .success(let socket) = answer, state.all.contains(target), state.connectors[target]?.isOpen != true
          else { return }
          state.connectors[target] = Connector(socket, on: loop)
        }
      }
    }
  }

  /// A socket that is connected from inside of the cell, or is being connected; `nil` if that has failed already.
  ///
  /// - Parameter attempt: 0 for IPv4, 1 for IPv6.
  func connect(_ target: Target, attempt: UInt8) async -> Int32? {
    let (connector, daemon) = state.withLock { ($0.connectors[target], $0.daemon) }
    if let connector, connector.isOpen { return await connector.connect(attempt: attempt) }
    return try? await daemon?.ask(
      ProxyQuestion.connect(target, attempt: attempt), for: Descriptor.self, within: .seconds(10)
    ).duplicate()
  }
}
