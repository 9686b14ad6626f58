import System

/// The bytes that the interfaces of a network namespace have carried.
public struct NetworkTraffic: Sendable, Equatable {
  public struct Interface: Sendable, Equatable {
    public var name: String
    public var receivedBytes: UInt64
    public var sentBytes: UInt64
  }

  /// The bytes received on all interfaces except loopback, or `nil` if there is no other interface.
  public var receivedBytes: UInt64?
  public var sentBytes: UInt64?
  /// The bytes that loopback has carried. One number covers both directions, since loopback receives whatever it sends.
  public var loopbackBytes: UInt64?

  public init(receivedBytes: UInt64?, sentBytes: UInt64?) {
    self.receivedBytes = receivedBytes
    self.sentBytes = sentBytes
  }

  public init(_ interfaces: [Interface]) {
    for interface in interfaces {
      if interface.name == "lo" {
        loopbackBytes = interface.sentBytes
      } else {
        receivedBytes = (receivedBytes ?? 0) &+ interface.receivedBytes
        sentBytes = (sentBytes ?? 0) &+ interface.sentBytes
      }
    }
  }

  /// Reads `net/dev`, which has two heading lines. Each further line has a name, 8 numbers for receiving and 8 for
  /// sending (proc_pid_net(5)).
  ///
  /// - Parameter process: The folder in /proc of a process in the namespace.
  /// - Returns: The interfaces, or an empty array if the process has exited.
  public static func interfaces(of process: String) -> [Interface] {
    let table = (try? Files.read(process + "/net/dev", limit: 16 << 20)) ?? []
    return table.split(separator: UInt8(ascii: "\n")).dropFirst(2).compactMap { line in
      let columns = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: ":") }
      func column(_ index: Int) -> String { String(decoding: columns[index], as: UTF8.self) }
      guard columns.count > 9, let received = UInt64(column(1)), let sent = UInt64(column(9)) else { return nil }
      return Interface(name: column(0), receivedBytes: received, sentBytes: sent)
    }
  }
}
