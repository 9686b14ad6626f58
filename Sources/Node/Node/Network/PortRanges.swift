import CLinux
import Model

extension PublishedPort {
  /// The maximum number of ports of one cell.
  public static let countMax = Int(AI_PORTS_MAX)

  /// Returns this port and those that follow it on the node and in the cell. The range ends at port 65535.
  public func range(count: Int) -> [PublishedPort] {
    let available = Int(UInt16.max - max(hostPort, cellPort)) + 1
    return (0..<max(1, min(count, available))).map { offset in
      var port = self
      port.hostPort += UInt16(offset)
      port.cellPort += UInt16(offset)
      return port
    }
  }
}

extension [PublishedPort] {
  /// The ports as runs of consecutive ones, if there are many.
  var runs: [(first: PublishedPort, count: Int)] {
    portRuns { previous, port in
      var expected = previous
      expected.hostPort &+= 1
      expected.cellPort &+= 1
      return port == expected && port.hostPort != 0
    }
  }
}
