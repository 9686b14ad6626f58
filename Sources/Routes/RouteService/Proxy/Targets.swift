import ClusterAPI
import Model
import Node
import Synchronization

/// Which cells take requests: those of this node, and in a cluster those of others.
final class Targets: Sendable {
  /// While it is held, a cell of this node counts the request. One of another node counts the connection.
  struct Client: Sendable {
    let cell: String
    fileprivate let local: CellClients.Client?
  }

  let node: NodeRuntime
  private let others = Mutex<(cells: [String: Resource], relay: (any Relay)?)>(([:], nil))

  init(_ node: NodeRuntime) { self.node = node }

  /// - Returns: `nil` if the cell does not serve.
  func admit(to cell: String) -> Client? {
    if let local = node.clients.admit(to: cell) { return Client(cell: cell, local: local) }
    return elsewhere(cell).map { _ in Client(cell: cell, local: nil) }
  }

  func isServing(_ cell: String) -> Bool { node.clients.isServing(cell) || elsewhere(cell) != nil }

  /// - Returns: `nil` unless it serves on another node.
  func elsewhere(_ cell: String) -> (cell: Resource, relay: any Relay)? {
    others.withLock { others in others.cells[cell].flatMap { cell in others.relay.map { (cell, $0) } } }
  }

  /// Asks their nodes which of these cells serve.
  func update(_ cells: [Resource], over relay: any Relay) async {
    let serving = await relay.serving(among: cells)
    let byUID = cells.filter { serving.contains($0.metadata.uid) }.reduce(into: [:]) { $0[$1.metadata.uid] = $1 }
    others.withLock { $0 = (byUID, relay) }
  }
}
