import DeviceProtocol
import Glibc
import Net
import System

/// Finds a server by a datagram. A false one learns nothing and gives no session, since it lacks the token.
public enum ServerSearch {
  /// - Parameter address: of IPv4, such as the broadcast address.
  /// - Returns: the URL of the first server that answers within three seconds.
  public static func find(at address: SocketAddress) async -> String? {
    guard case .ipv4(let host, let port) = address else { return nil }
    return await Thread.run(name: "search") { find(host: host, port: port) }
  }

  private static func find(host: UInt32, port: UInt16) -> String? {
    let number = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard number >= 0 else { return nil }
    defer { close(number) }
    var isOn: Int32 = 1
    setsockopt(number, SOL_SOCKET, SO_BROADCAST, &isOn, 4)
    let nonce = UInt64.random(in: 0 ... .max)
    let question = Discovery.search(nonce: nonce)
    var answer = [UInt8](repeating: 0, count: 2048)
    for _ in 0..<6 {
      var peer = sockaddr_in()
      (peer.sin_family, peer.sin_port, peer.sin_addr.s_addr) = (sa_family_t(AF_INET), port.bigEndian, host.bigEndian)
      let count = withUnsafeMutablePointer(to: &peer) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { peer in
          var (size, waiting) = (
            socklen_t(MemoryLayout<sockaddr_in>.size), pollfd(fd: number, events: Int16(POLLIN), revents: 0)
          )
          sendto(number, question, question.count, 0, peer, size)
          return poll(&waiting, 1, 500) == 1 ? recvfrom(number, &answer, 2048, 0, peer, &size) : 0
        }
      }
      guard count > 0, let frame = SessionFrame(Array(answer[..<count])),
        Discovery.servers(in: frame, nonce: nonce) != nil
      else { continue }
      // The address from which it answers is one that this machine reaches, unlike some that it may name.
      return
        "udp://\(SocketAddress.ipv4(UInt32(bigEndian: peer.sin_addr.s_addr), port: UInt16(bigEndian: peer.sin_port)))"
    }
    return nil
  }
}
