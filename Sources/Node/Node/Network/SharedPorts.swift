import CLinux
import Glibc
import Synchronization

/// The sockets of ports that replicas share. Each is kept while a cell has it, for the next one.
final class SharedPorts: Sendable {
  /// Owner, name of the replicas, and port.
  typealias Key = [[UInt8]]

  private let sockets = Mutex<[Key: (socket: Int32, cells: Set<String>)]>([:])

  /// A descriptor of the socket, which the caller closes.
  ///
  /// - Parameter open: makes the socket for the first cell.
  func socket(_ key: Key, for cell: String, _ open: () throws(NodeError) -> Int32) throws(NodeError) -> Int32 {
    try sockets.withLock { sockets throws(NodeError) in
      var shared = if let known = sockets[key] { known } else { (socket: try open(), cells: Set<String>()) }
      shared.cells.insert(cell)
      sockets[key] = shared
      return clinux_duplicate(shared.socket, 3)
    }
  }

  func release(_ key: Key, by cell: String) {
    sockets.withLock { sockets in
      sockets[key]?.cells.remove(cell)
      if sockets[key]?.cells.isEmpty == true, let shared = sockets.removeValue(forKey: key) { close(shared.socket) }
    }
  }
}
