import System

/// A socket of this network namespace that takes connections or datagrams, as /proc/net shows it.
public struct ListeningSocket: Sendable {
  /// 4 or 16 bytes; all zero for every address.
  public var address: [UInt8]
  public var port: UInt16
  private var link: String

  public static func all(isUDP: Bool) -> [ListeningSocket] {
    let (name, state) = isUDP ? ("udp", "07") : ("tcp", "0A")
    return ((try? SocketTable.rows(name)) ?? []).filter { $0.state == state }.compactMap(ListeningSocket.init)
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

  /// A process that has it open; `nil` if the caller may see none.
  public var holder: (pid: Int32, name: String)? {
    let pid = SocketTable.processes.first { SocketTable.links(of: $0)?.contains(link) == true }
    return pid.map { ($0, (try? Files.text("/proc/\($0)/comm")) ?? "") }
  }
}
