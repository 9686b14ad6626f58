import Net

/// Tests the connections that the members of etcd will need.
enum EtcdPorts {
  private static let timeout = Duration.seconds(5)

  /// Returns why this host cannot open a TCP connection to a `HOST:PORT`, or `nil` if it can.
  static func problem(reaching address: String, on group: EventLoopGroup) async -> String? {
    guard let target = NodeNames.hostAndPort(address) else { return "it is not a valid address" }
    var options = ConnectOptions()
    options.timeout = timeout
    do {
      try await ByteStream(to: .host(target.host, port: target.port), on: group.next(), options: options).close()
      return nil
    } catch {
      return "\(error)"
    }
  }
}
