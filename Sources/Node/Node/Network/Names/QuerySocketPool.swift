import Confinement
import Glibc
import Synchronization

/// The kind of socket on which a name server is asked.
struct QuerySocketKind: Codable, Sendable, Hashable {
  var isIPv6: Bool
  var overTCP: Bool

  var family: Int32 { isIPv6 ? AF_INET6 : AF_INET }

  var type: Int32 {
    let transport = overTCP ? SOCK_STREAM : SOCK_DGRAM
    return Int32(transport.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
  }
}

/// Idle sockets in the network of a cell that has chosen its own name servers. Only the daemon can open such sockets,
/// so they are reused, and some are kept for the time when it is down.
final class QuerySocketPool: Sendable {
  private let idle = Mutex<[QuerySocketKind: [Descriptor]]>([:])

  /// Returns the number of sockets that are missing from the reserve of a kind.
  func shortfall(of kind: QuerySocketKind) -> Int {
    Self.reserve(of: kind) - idle.withLock { $0[kind]?.count ?? 0 }
  }

  func take(_ kind: QuerySocketKind) -> Descriptor? { idle.withLock { $0[kind]?.popLast() } }

  /// Disconnects a socket and keeps it, unless the reserve is full. Its next query has a new random source port.
  func put(_ socket: Descriptor, _ kind: QuerySocketKind) {
    var unspecified = sockaddr()
    guard Glibc.connect(socket.raw, &unspecified, socklen_t(MemoryLayout<sockaddr>.size)) == 0 else { return }
    // Reading a pending error clears it.
    var pendingError: Int32 = 0
    var size = socklen_t(MemoryLayout<Int32>.size)
    guard getsockopt(socket.raw, SOL_SOCKET, SO_ERROR, &pendingError, &size) == 0 else { return }
    idle.withLock { idle in
      if idle[kind, default: []].count < Self.reserve(of: kind) { idle[kind, default: []].append(socket) }
    }
  }

  private static func reserve(of kind: QuerySocketKind) -> Int { kind.overTCP ? 1 : 8 }
}
