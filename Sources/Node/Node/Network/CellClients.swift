import Synchronization

/// Leads clients into cells from another process.
public protocol ClientProxy: Sendable {
  /// The node has decided whether the cell serves. Must not block.
  func servingChanged(of cell: String)
  /// Asked after that.
  func clientCount(of cell: String) async -> Int
}

/// The clients that the daemon itself leads into cells. Like those of published ports, they are let in only while a cell
/// serves, and a cell that drains waits for them.
public final class CellClients: Sendable {
  /// Counts as a client of its cell until it is released.
  public final class Client: Sendable {
    public let cell: String
    private let clients: CellClients

    fileprivate init(cell: String, _ clients: CellClients) { (self.cell, self.clients) = (cell, clients) }

    deinit { clients.change(cell) { $0.count -= 1 } }
  }

  private struct State {
    var isServing = false
    var count = 0
  }

  private let cells = Mutex<[String: State]>([:])
  public let proxy = Mutex<(any ClientProxy)?>(nil)

  public init() {}

  /// - Returns: `nil` if the cell does not serve.
  public func admit(to cell: String) -> Client? {
    let isAdmitted = cells.withLock { cells in
      guard let index = cells.index(forKey: cell), cells.values[index].isServing else { return false }
      cells.values[index].count += 1
      return true
    }
    return isAdmitted ? Client(cell: cell, self) : nil
  }

  public func isServing(_ cell: String) -> Bool { cells.withLock { $0[cell]?.isServing == true } }

  public func count(of cell: String) -> Int { cells.withLock { $0[cell]?.count ?? 0 } }

  public func setServing(_ cell: String, _ isOn: Bool) {
    change(cell) { $0.isServing = isOn }
    proxy.withLock { $0 }?.servingChanged(of: cell)
  }

  private func change(_ cell: String, _ body: (inout State) -> Void) {
    cells.withLock { cells in
      var state = cells[cell] ?? State()
      body(&state)
      cells[cell] = state.isServing || state.count > 0 ? state : nil
    }
  }
}
