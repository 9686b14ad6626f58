import Dialer

/// Network settings for the cells of this node.
public struct NetworkOptions: Sendable, Equatable {
  /// The address pool of cells; addresses are translated (NAT), so nobody outside sees them.
  public var pool = IPNetwork([10, 203, 0, 0], length: 16)
  public var pool6 = IPNetwork([0xfd, 0x61, 0x65, 0x74, 0x68, 0x65, 0x72, 0, 0, 0, 0, 0, 0, 0, 0, 0], length: 64)
  /// DNS servers to which the queries of cells are forwarded. Empty: those of the node's /etc/resolv.conf.
  public var nameServers: [NameServer] = []
  /// Destinations that every cell with outside access can reach, including services of the node.
  public var allowed: [CellNetwork.Destination] = []

  public init() {}
}
