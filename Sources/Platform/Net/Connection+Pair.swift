import Glibc

extension Connection {
  /// Two connections within this process, each of which reads what the other writes. On the loop only.
  ///
  /// - Parameters:
  ///   - near: makes the handler of the first.
  ///   - far: makes that of the second.
  public static func pair(
    on loop: EventLoop, options: ConnectionOptions = ConnectionOptions(),
    near: (Connection) -> any ConnectionHandler, far: (Connection) -> any ConnectionHandler
  ) throws(NetError) -> (near: Connection, far: Connection) {
    loop.preconditionInEventLoop()
    var descriptors: [Int32] = [-1, -1]
    let type = SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
    guard socketpair(AF_UNIX, Int32(type), 0, &descriptors) == 0 else {
      throw .system(call: "socketpair", errno: errno)
    }
    let box = OptionsBox(options)
    let ends = descriptors.map {
      Connection(loop: loop, descriptor: $0, state: .open, remoteAddress: .unix(""), options: box)
    }
    ends[0].handler = near(ends[0])
    ends[1].handler = far(ends[1])
    for end in ends { end.start() }
    return (ends[0], ends[1])
  }
}
