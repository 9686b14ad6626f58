import Dialer
import System
import CLinux
import Confinement
import Glibc
import Net

/// An upstream DNS server that the node queries.
public struct NameServer: Codable, Sendable, Hashable {
  public var address: IPNetwork
  public var port: UInt16

  /// `192.0.2.53`, `192.0.2.53:5353`, `[2001:db8::53]:5353`.
  public init?(_ text: String) {
    if let address = IPNetwork(text), !text.contains("/") {
      (self.address, port) = (address, 53)
    } else if let place = try? SocketAddress(parsing: text), !place.isUnix, place.port > 0,
      let address = IPNetwork(place.host)
    {
      (self.address, port) = (address, place.port)
    } else {
      return nil
    }
  }

  init(address: IPNetwork) {
    self.address = address
    port = 53
  }

  /// The servers of resolv.conf(5).
  static func ofNode() -> [NameServer] {
    let text = (try? Files.text("/etc/resolv.conf")) ?? ""
    let servers = text.split(separator: "\n").compactMap { line -> NameServer? in
      let words = line.split(whereSeparator: { $0 == " " || $0 == "\t" })
      return words.count > 1 && words[0] == "nameserver" ? NameServer(String(words[1])) : nil
    }
    return servers.isEmpty ? [NameServer("127.0.0.1")].compactMap { $0 } : servers
  }

  /// Sends one query and waits for the answer. On the loop only.
  ///
  /// - Parameter socket: a socket that is not connected. It stays open.
  /// - Returns: nil after a timeout.
  func ask(_ message: [UInt8], overTCP: Bool, over socket: Descriptor, on loop: EventLoop) async -> [UInt8]? {
    guard let question = NameQuestion(message) else { return nil }
    // A new random id and source port make it hard to spoof the answer.
    let number = UInt16.random(in: 0...(.max))
    var asked = message
    asked[0] = UInt8(number >> 8)
    asked[1] = UInt8(truncatingIfNeeded: number)
    let exchange = NameExchange(asked, question, overTCP: overTCP, over: socket, loop: loop)
    guard var answer = await exchange.run(self) else { return nil }
    answer[0] = message[0]
    answer[1] = message[1]
    return answer
  }
}

/// One query on its own socket. On its loop only.
private final class NameExchange: @unchecked Sendable {
  // Sendable: created and used on `loop` alone.
  private static let patience = Duration.seconds(2)

  private let message: [UInt8]
  private let question: NameQuestion
  private let overTCP: Bool
  private let loop: EventLoop
  private let descriptor: Descriptor
  private var watch: DescriptorWatch?
  private var timer: TimerToken?
  private var unsent: [UInt8]
  private var received: [UInt8] = []
  private var continuation: CheckedContinuation<[UInt8]?, Never>?

  private var socket: Int32 { descriptor.raw }

  init(_ message: [UInt8], _ question: NameQuestion, overTCP: Bool, over descriptor: Descriptor, loop: EventLoop) {
    self.descriptor = descriptor
    self.message = message
    self.question = question
    self.overTCP = overTCP
    self.loop = loop
    unsent = overTCP ? [UInt8(message.count >> 8), UInt8(truncatingIfNeeded: message.count)] + message : message
  }

  func run(_ server: NameServer) async -> [UInt8]? {
    await withCheckedContinuation { continuation in
      self.continuation = continuation
      loop.execute { self.start(server) }
    }
  }

  private func start(_ server: NameServer) {
    let address = server.address.address
    guard clinux_connect_address(socket, address, Int32(address.count), server.port) == 0 else {
      return end(nil)
    }
    timer = loop.schedule(after: NameExchange.patience) { self.end(nil) }
    watch = try? loop.register(socket, [.readable, .writable]) { _ in self.ready() }
    if watch == nil { end(nil) }
  }

  private func ready() {
    while !unsent.isEmpty {
      let count = send(socket, unsent, unsent.count, Int32(MSG_NOSIGNAL))
      if count < 0 { return errno == EAGAIN ? () : end(nil) }
      unsent.removeFirst(count)
    }
    watch?.update(.readable)
    while continuation != nil {
      var count = 0
      let piece = [UInt8](unsafeUninitializedCapacity: 65_535) { buffer, used in
        count = recv(socket, buffer.baseAddress, buffer.count, 0)
        used = max(0, count)
      }
      if count < 0 { return errno == EAGAIN ? () : end(nil) }
      if !overTCP {
        if isAnswer(piece) { return end(piece) }
        continue
      }
      received += piece
      let length = Int(NameMessage.number(received, 0))
      if received.count >= 2 + length, length > 0 {
        let answer = Array(received[2..<(2 + length)])
        return end(isAnswer(answer) ? answer : nil)
      }
      if count == 0 { return end(nil) }
    }
  }

  private func isAnswer(_ answer: [UInt8]) -> Bool {
    guard answer.count >= 12, answer[..<2] == message[..<2] else { return false }
    if NameMessage.number(answer, 4) == 0 { return answer[2] & 0x80 != 0 }
    let told = NameQuestion(answer, isAnswer: true)
    return told?.name == question.name && told?.type == question.type
  }

  private func end(_ answer: [UInt8]?) {
    watch?.cancel()
    watch = nil
    if let timer { loop.cancel(timer) }
    timer = nil
    let waiting = continuation
    continuation = nil
    waiting?.resume(returning: answer)
  }
}
