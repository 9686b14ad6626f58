import CLinux
import Glibc
import Net

/// Non-blocking sockets for published ports.
enum BoundSocket {
  /// Opens a socket that listens on an address of the node, and returns it with its port. Throws when the address is in
  /// use.
  static func open(_ type: __socket_type, _ address: String, _ port: UInt16) throws(NodeError) -> (Int32, UInt16) {
    guard SocketAddress(literal: address, port: port) != nil else {
      throw .invalid(field: "ports.hostAddress", message: "a literal IPv4 or IPv6 address is needed")
    }
    let subject = address.contains(":") ? "[\(address)]:\(port)" : "\(address):\(port)"
    let family = address.contains(":") ? AF_INET6 : AF_INET
    let raw = socket(family, Int32(type.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard raw >= 0 else { throw .failed(step: "socket", subject: subject, errno: errno) }
    if type == SOCK_STREAM {
      // Lets the port be reused while old connections are in TIME_WAIT. For UDP it would let two sockets share a port.
      var yes: Int32 = 1
      setsockopt(raw, SOL_SOCKET, SO_REUSEADDR, &yes, 4)
    } else {
      _ = clinux_tell_destinations(raw, family)
    }
    let bound = family == AF_INET6 ? bindSix(raw, address, port) : bindFour(raw, address, port)
    guard bound == 0, type != SOCK_STREAM || listen(raw, 4096) == 0 else {
      let error = errno
      close(raw)
      throw .failed(step: "listen", subject: subject, errno: error)
    }
    return (raw, localPort(raw) ?? port)
  }

  private static func bindSix(_ raw: Int32, _ address: String, _ port: UInt16) -> Int32 {
    var six = sockaddr_in6()
    six.sin6_family = sa_family_t(AF_INET6)
    six.sin6_port = port.bigEndian
    let parts = address.split(separator: "%", maxSplits: 1)
    inet_pton(AF_INET6, String(parts[0]), &six.sin6_addr)
    if parts.count == 2 { six.sin6_scope_id = UInt32(parts[1]) ?? 0 }
    return withUnsafePointer(to: &six) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(raw, $0, socklen_t(MemoryLayout<sockaddr_in6>.size))
      }
    }
  }

  private static func bindFour(_ raw: Int32, _ address: String, _ port: UInt16) -> Int32 {
    var four = ipv4(port)
    inet_pton(AF_INET, address, &four.sin_addr)
    return withUnsafePointer(to: &four) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(raw, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
  }

  private static func ipv4(_ port: UInt16) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    return address
  }

  static func localPort(_ raw: Int32) -> UInt16? {
    var storage = sockaddr_in6()
    var size = socklen_t(MemoryLayout<sockaddr_in6>.size)
    let status = withUnsafeMutablePointer(to: &storage) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(raw, $0, &size) }
    }
    // The port has the same offset in the socket addresses of both families.
    return status == 0 ? UInt16(bigEndian: storage.sin6_port) : nil
  }

  /// Starts connecting to 127.0.0.1 in the socket's namespace. False: refused immediately.
  static func connectLoopback(_ raw: Int32, _ port: UInt16) -> Bool {
    var address = ipv4(port)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    let status = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(raw, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    return status == 0 || errno == EINPROGRESS
  }
}
