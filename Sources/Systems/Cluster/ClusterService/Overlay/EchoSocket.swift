import Dialer
import Glibc

/// Sends ICMP echo requests (RFC 792) of chosen sizes through one link, as `ping` does. It needs root, and all calls
/// block.
final class EchoSocket {
  private static let ipHeaderBytes = 20
  private static let icmpHeaderBytes = 8
  private static let requestType: UInt8 = 8
  private static let replyType: UInt8 = 0
  /// A size counts as lost after this many requests.
  private static let attemptsMax = 3
  private static let replyTimeout = Duration.milliseconds(700)

  private let socket: Int32
  /// A raw socket receives all ICMP packets, and this tells its own replies from others.
  private let identifier = [UInt8.random(in: 0...255), UInt8.random(in: 0...255)]

  init?(through link: String) {
    let raw = Glibc.socket(AF_INET, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), Int32(IPPROTO_ICMP))
    guard raw >= 0 else { return nil }
    guard setsockopt(raw, SOL_SOCKET, SO_BINDTODEVICE, link, socklen_t(link.utf8.count)) == 0 else {
      close(raw)
      return nil
    }
    socket = raw
  }

  deinit { close(socket) }

  /// Returns for each IPv4 address the largest of these packet sizes that it has answered. An address that has answered
  /// none is left out.
  func largestAnswered(of sizes: [Int], at addresses: [IPNetwork]) -> [IPNetwork: Int] {
    var largest: [IPNetwork: Int] = [:]
    func openSizes(_ address: IPNetwork) -> [Int] { sizes.filter { $0 > largest[address] ?? 0 } }
    var isComplete: Bool { addresses.allSatisfy { openSizes($0).isEmpty } }
    for _ in 0..<Self.attemptsMax {
      for address in addresses {
        for size in openSizes(address) { sendRequest(ofSize: size, to: address) }
      }
      let deadline = ContinuousClock.now + Self.replyTimeout
      while !isComplete, let reply = nextReply(until: deadline) {
        if addresses.contains(reply.sender) { largest[reply.sender] = max(largest[reply.sender] ?? 0, reply.size) }
      }
    }
    return largest
  }

  /// A request that cannot be sent counts as lost.
  private func sendRequest(ofSize size: Int, to address: IPNetwork) {
    var message = [UInt8](repeating: 0, count: max(Self.icmpHeaderBytes, size - Self.ipHeaderBytes))
    message[0] = Self.requestType
    message.replaceSubrange(4..<6, with: identifier)
    // All other words of the message are zero, and add nothing to the checksum (RFC 1071).
    let sum = (Int(Self.requestType) + Int(identifier[0])) * 256 + Int(identifier[1])
    let checksum = ~UInt16(sum % 0x1_0000 + sum / 0x1_0000)
    message[2] = UInt8(checksum >> 8)
    message[3] = UInt8(truncatingIfNeeded: checksum)
    var destination = sockaddr_in()
    destination.sin_family = sa_family_t(AF_INET)
    destination.sin_addr.s_addr = address.address.withUnsafeBytes { $0.loadUnaligned(as: UInt32.self) }
    _ = withUnsafePointer(to: destination) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { target in
        sendto(socket, message, message.count, 0, target, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
  }

  /// Returns the sender and the packet size of the next reply, or `nil` once the deadline has passed.
  private func nextReply(until deadline: ContinuousClock.Instant) -> (sender: IPNetwork, size: Int)? {
    var packet = [UInt8](repeating: 0, count: 65_535)
    let capacity = packet.count
    while ContinuousClock.now < deadline {
      var polled = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
      guard poll(&polled, 1, 50) > 0 else { continue }
      let size = recv(socket, &packet, capacity, Int32(MSG_DONTWAIT))
      // The packet starts with its IP header, whose length is given in words of four bytes.
      let start = Int(packet[0] & 0x0f) * 4
      guard size >= max(start, Self.ipHeaderBytes) + Self.icmpHeaderBytes, packet[start] == Self.replyType,
        Array(packet[(start + 4)..<(start + 6)]) == identifier
      else { continue }
      return (sender: IPNetwork(Array(packet[12..<16])), size: size)
    }
    return nil
  }
}
