import CLinux
import Confinement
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
  /// It differs from the port of version 0.2.0, which must be able to open that one after a rollback.
  static let port: UInt16 = 30_054
  private static let questionsMax = 256
  private static let connectionsMax = 32
  private static let connectionTime = Duration.seconds(30)

  /// nftables rules for the network namespace of the cell. They match only what its own processes send. While nothing listens,
  /// queries are not refused, so that clients ask again.
  static let redirection = """
    table ip aether
    delete table ip aether
    table ip aether {
      chain output {
        type nat hook output priority -100; policy accept;
        ip daddr 127.0.0.53 udp dport 53 dnat to 127.0.0.53:\(port)
        ip daddr 127.0.0.53 tcp dport 53 dnat to 127.0.0.53:\(port)
        ip daddr 127.0.0.11 udp dport 53 dnat to 127.0.0.53:\(port)
        ip daddr 127.0.0.11 tcp dport 53 dnat to 127.0.0.53:\(port)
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
  /// The open descriptors. They close when this list is emptied.
  private var descriptors: [Descriptor]
  private var datagrams: Int32
  private var listener: Int32
  private var watches: [DescriptorWatch] = []
  private var connections: [Int32: (watch: DescriptorWatch, received: [UInt8])] = [:]
  private var questions = 0

  init(_ sockets: ResolverSockets, loop: EventLoop, answer: @escaping Answer) {
    self.loop = loop
    self.answer = answer
    descriptors = [sockets.datagrams, sockets.listener]
    datagrams = sockets.datagrams.raw
    listener = sockets.listener.raw
  }

  /// Starts answering queries.
  ///
  /// - Parameters:
  ///   - supervisor: A pidfd of the cell's supervisor.
  ///   - ended: It is called when the supervisor has exited, and must lead to ``close()``.
  func start(supervisor: Descriptor?, ended: @escaping @Sendable () -> Void) {
    loop.execute { [self] in
      guard datagrams >= 0 else { return }
      whenReadable(datagrams) { self.receive() }
      whenReadable(listener) { self.accept() }
      guard let supervisor else { return }
      descriptors.append(supervisor)
      whenReadable(supervisor.raw, ended)
    }
  }

  private func whenReadable(_ raw: Int32, _ action: @escaping () -> Void) {
    if let added = try? loop.register(raw, .readable, handler: { _ in action() }) { watches.append(added) }
  }

  func close() {
    loop.execute { [self] in
      for watch in watches { watch.cancel() }
      watches = []
      for raw in Array(connections.keys) { end(raw) }
      descriptors = []
      datagrams = -1
      listener = -1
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
