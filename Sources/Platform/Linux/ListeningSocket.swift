import System

/// A socket in this network namespace that accepts connections or datagrams, as /proc/net shows it.
public struct ListeningSocket: Sendable {
  /// The local address in 4 or 16 bytes. It is all zeros for the wildcard address.
  public var address: [UInt8]
  public var port: UInt16
  /// The target of the links in /proc/PID/fd that refer to this socket.
  private var link: String

  public static func all(isUDP: Bool) -> [ListeningSocket] {
    let transport = isUDP ? "udp" : "tcp"
    // An unconnected UDP socket has the state TCP_CLOSE, and a listening TCP socket has TCP_LISTEN.
    let state = isUDP ? "07" : "0A"
    let rows = (try? SocketTable.rows(transport)) ?? []
    return rows.filter { $0.state == state }.compactMap(ListeningSocket.init)
  }

  private init?(_ row: SocketTable.Row) {
    guard let port = row.localPort else { return nil }
    let digits = row.local.prefix { $0 != ":" }
    let words = stride(from: 0, to: digits.count, by: 8).compactMap {
      UInt32(digits.dropFirst($0).prefix(8), radix: 16)
    }
    address = words.withUnsafeBytes { Array($0) }
    self.port = port
    link = row.link
  }

  /// A process that has the socket open, or `nil` if the caller cannot see any.
  public var holder: (pid: Int32, name: String)? {
    let pid = SocketTable.processes.first { SocketTable.links(of: $0)?.contains(link) == true }
    return pid.map { ($0, (try? Files.text("/proc/\($0)/comm")) ?? "") }
  }
}
