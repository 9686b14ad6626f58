import System
import CLinux
import Glibc
import Net

/// The DNS server of one cell. It listens on the cell's own loopback, so that no firewall of the node blocks it and no
/// other cell can query it.
final class CellResolver: @unchecked Sendable {
  // Sendable: mutable state is used on `loop` only.

  /// The address in the cell's resolv.conf; port 53 is redirected to `port`, so that a cell can run its own DNS server.
  static let address: [UInt8] = [127, 0, 0, 53]
  /// Redirected as well: Docker answers there, and the configuration files of many images name it.
  static let dockerAddress: [UInt8] = [127, 0, 0, 11]
  static let port: UInt16 = 30_053
  private static let questionsMax = 256
  private static let connectionsMax = 32
  private static let connectionTime = Duration.seconds(30)

  /// nftables rules for the network namespace of the cell. They match only what its own processes send. While no daemon listens,
  /// queries are not refused, so that clients ask again and outlast its restart.
  static let redirection = """
    table ip aether
    delete table ip aether
    table ip aether {
      chain output {
        type nat hook output priority -100; policy accept;
        ip daddr 127.0.0.53 udp dport 53 dnat to 127.0.0.53:30053
        ip daddr 127.0.0.53 tcp dport 53 dnat to 127.0.0.53:30053
        ip daddr 127.0.0.11 udp dport 53 dnat to 127.0.0.53:30053
        ip daddr 127.0.0.11 tcp dport 53 dnat to 127.0.0.53:30053
      }
      chain refusals {
        type filter hook output priority 0; policy accept;
        ip saddr 127.0.0.53 icmp type destination-unreachable drop
      }
    }

    """
  /// By default glibc asks only twice, 5 s apart. A start of the daemon can take longer, as when it waits for etcd.
  static let configuration = "nameserver 127.0.0.53\noptions attempts:5\n"

  typealias Answer = @Sendable (_ message: [UInt8], _ overTCP: Bool) async -> [UInt8]

  private let loop: EventLoop
  private let answer: Answer
  private var datagrams: Int32
  private var listener: Int32
  private var watches: [DescriptorWatch] = []
  private var connections: [Int32: (watch: DescriptorWatch, received: [UInt8])] = [:]
  private var questions = 0

  /// - Parameter namespace: descriptor of the cell's network namespace.
  init(namespace: Int32, port: UInt16, loop: EventLoop, answer: @escaping Answer) throws(SystemError) {
    self.loop = loop
    self.answer = answer
    datagrams = -1
    listener = -1
    do throws(SystemError) {
      datagrams = try CellResolver.socket(SOCK_DGRAM, namespace, port)
      listener = try CellResolver.socket(SOCK_STREAM, namespace, port)
    } catch {
      if datagrams >= 0 { Glibc.close(datagrams) }
      throw error
    }
    loop.execute { self.start() }
  }

  private static func socket(_ type: __socket_type, _ namespace: Int32, _ port: UInt16) throws(SystemError) -> Int32 {
    let raw = clinux_socket_in(namespace, AF_INET, Int32(type.rawValue | SOCK_NONBLOCK.rawValue), 0)
    if raw < 0 { throw SystemError("socket", errno: -raw) }
    var yes: Int32 = 1
    if type == SOCK_STREAM { setsockopt(raw, SOL_SOCKET, SO_REUSEADDR, &yes, 4) }
    var code = -clinux_bind_address(raw, address, 4, port)
    if code == 0, type == SOCK_STREAM, listen(raw, 16) != 0 { code = errno }
    if code != 0 {
      Glibc.close(raw)
      throw SystemError("listen", "127.0.0.53:\(port) in the cell", errno: code)
    }
    return raw
  }

  /// A socket in the cell's network, whose packets pass the same rules as those of its processes. On the loop only.
  ///
  /// - Returns: a negative number if that fails.
  func openSocket(family: Int32, type: Int32) -> Int32 {
    // SIOCGSKNS gives the namespace of a socket, which saves each cell a descriptor.
    let namespace = datagrams < 0 ? -1 : ioctl(datagrams, 0x894C)
    guard namespace >= 0 else { return -1 }
    defer { Glibc.close(namespace) }
    return clinux_socket_in(namespace, family, type, 0)
  }

  private func start() {
    guard datagrams >= 0 else { return }
    for (raw, action) in [(datagrams, receive), (listener, accept)] {
      if let watch = try? loop.register(raw, .readable, handler: { _ in action() }) { watches.append(watch) }
    }
  }

  func close() {
    loop.execute { [self] in
      for watch in watches { watch.cancel() }
      watches = []
      for raw in Array(connections.keys) { end(raw) }
      for raw in [datagrams, listener] where raw >= 0 { Glibc.close(raw) }
      (datagrams, listener) = (-1, -1)
    }
  }

  private func receive() {
    var buffer = [UInt8](repeating: 0, count: 4096)
    for _ in 0..<64 where datagrams >= 0 {
      var way = clinux_way()
      let count = clinux_receive_datagram(datagrams, &buffer, buffer.count, &way)
      if count < 0 { return }
      // Queries above the limit are dropped; the client retries.
      guard count >= 12, questions < CellResolver.questionsMax else { continue }
      ask(Array(buffer[..<count]), overTCP: false) { [self, way] reply in
        guard datagrams >= 0 else { return }
        _ = withUnsafePointer(to: way) { clinux_send_datagram(datagrams, reply, reply.count, $0) }
      }
    }
  }

  private func ask(_ message: [UInt8], overTCP: Bool, _ reply: @escaping @Sendable ([UInt8]) -> Void) {
    questions += 1
    Task(executorPreference: loop) { [self] in
      let answered = await answer(message, overTCP)
      loop.execute { [self] in
        questions -= 1
        if !answered.isEmpty { reply(answered) }
      }
    }
  }

  private func accept() {
    while listener >= 0 {
      let raw = clinux_accept(listener)
      if raw < 0 { return }
      guard connections.count < CellResolver.connectionsMax,
        let watch = try? loop.register(raw, .readable, handler: { [self] _ in read(raw) })
      else {
        Glibc.close(raw)
        continue
      }
      connections[raw] = (watch, [])
      loop.schedule(after: CellResolver.connectionTime) { [self, weak watch] in
        // The descriptor number may belong to another connection by now.
        if let watch, connections[raw]?.watch === watch { end(raw) }
      }
    }
  }

  private func end(_ raw: Int32) {
    guard let connection = connections.removeValue(forKey: raw) else { return }
    connection.watch.cancel()
    Glibc.close(raw)
  }

  private func read(_ raw: Int32) {
    var piece = [UInt8](repeating: 0, count: 4096)
    let count = recv(raw, &piece, piece.count, 0)
    if count < 0, errno == EAGAIN || errno == EINTR { return }
    guard count > 0, let watch = connections[raw]?.watch else { return end(raw) }
    connections[raw]?.received += piece[..<count]
    while let received = connections[raw]?.received, received.count >= 2 {
      let length = Int(NameMessage.number(received, 0))
      guard length >= 12, length <= 4096, questions < CellResolver.questionsMax else { return end(raw) }
      guard received.count >= 2 + length else { return }
      connections[raw]?.received.removeFirst(2 + length)
      ask(Array(received[2..<(2 + length)]), overTCP: true) { [self, weak watch] reply in
        guard let watch, connections[raw]?.watch === watch else { return }
        let framed = [UInt8(reply.count >> 8), UInt8(truncatingIfNeeded: reply.count)] + reply
        // A message is smaller than the socket buffer, so a client that does not read loses the connection.
        if send(raw, framed, framed.count, Int32(MSG_NOSIGNAL)) != framed.count { end(raw) }
      }
    }
  }
}
