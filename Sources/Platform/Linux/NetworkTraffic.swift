import System

/// The bytes that the interfaces of a network namespace have carried.
public struct NetworkTraffic: Sendable, Equatable {
  public struct Interface: Sendable, Equatable {
    public var name: String
    public var receivedBytes: UInt64
    public var sentBytes: UInt64
  }

  /// `nil` without any interface besides loopback.
  public var receivedBytes: UInt64?
  public var sentBytes: UInt64?
  /// Both directions together, since loopback receives whatever it sends.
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

  /// Reads `net/dev`: two lines of titles, then a name, 8 numbers for receiving and 8 for sending (proc_pid_net(5)).
  ///
  /// - Parameter process: the folder in /proc of a process in the namespace.
  /// - Returns: nothing if the process is gone.
  public static func interfaces(of process: String) -> [Interface] {
    let table = (try? Files.read(process + "/net/dev", limit: 16 << 20)) ?? []
    return table.split(separator: UInt8(ascii: "\n")).dropFirst(2).compactMap { line in
      let words = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: ":") }
      func word(_ index: Int) -> String { String(decoding: words[index], as: UTF8.self) }
      guard words.count > 9, let received = UInt64(word(1)), let sent = UInt64(word(9)) else { return nil }
      return Interface(name: word(0), receivedBytes: received, sentBytes: sent)
    }
  }
}
