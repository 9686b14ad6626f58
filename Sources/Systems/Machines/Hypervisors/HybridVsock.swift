/// A vsock device whose host side is a Unix socket: the first line of a connection names the guest's port.
enum HybridVsock {
  static let socket = "vsock"
  static let socketPath = "\(Jailed.sockets)/\(socket)"
  /// The lowest that a guest may have. The node's kernel never sees it, so all machines can use the same.
  static let guestCID: Int64 = 3

  static func connect(_ port: GuestChannel, _ sockets: Sockets) throws -> Channel {
    let channel = try sockets.connect(socket)
    do {
      try channel.write(Array("CONNECT \(port.rawValue)\n".utf8))
      guard try channel.readLine().starts(with: "OK ".utf8) else { throw MachineError("the answer is not OK") }
    } catch {
      throw MachineError("cannot connect to vsock port \(port.rawValue) of the guest: \(error)")
    }
    return channel
  }
}
