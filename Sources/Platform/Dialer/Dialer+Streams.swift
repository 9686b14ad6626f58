import Bytes
import Glibc
import Net
import System

/// A TCP connection to a server, made directly or through a proxy. Several streams can use it one after another, as
/// STARTTLS requires.
public final class DialedSocket: Sendable {
  private let raw: Int32
  private let address: SocketAddress
  private let loop: EventLoop

  /// Creates the socket without connecting it. The first stream connects it.
  fileprivate init(to address: SocketAddress, on loop: EventLoop) throws(NetError) {
    let family = if case .ipv6 = address { AF_INET6 } else { AF_INET }
    let raw = socket(family, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard raw >= 0 else { throw .system(call: "socket", errno: errno) }
    setsockopt(raw, Int32(IPPROTO_TCP), TCP_NODELAY, [Int32(1)], 4)
    self.raw = raw
    self.address = address
    self.loop = loop
  }

  deinit { close(raw) }

  /// Returns a duplicate of the socket, which the caller must close.
  public func duplicate() throws(NetError) -> Int32 {
    // An aborted stream has set the socket to close with a reset, which would drop the last bytes of the next stream.
    setsockopt(raw, SOL_SOCKET, SO_LINGER, [linger()], socklen_t(MemoryLayout<linger>.size))
    let copy = fcntl(raw, F_DUPFD_CLOEXEC, 0)
    guard copy >= 0 else { throw .system(call: "fcntl", errno: errno) }
    return copy
  }

  /// Opens a stream on a duplicate of the socket. Any earlier stream must have been aborted.
  public func stream(_ options: ConnectOptions) async throws(NetError) -> ByteStream {
    // An abort takes effect on the event loop, so this waits until the loop has handled it.
    await loop.run {}
    var options = options
    options.openSocket = { [self] () throws(NetError) in try duplicate() }
    return try await ByteStream(to: .address(address), on: loop, options: options)
  }
}

extension Dialer.Route {
  public typealias Opened = (stream: ByteStream, socket: DialedSocket)

  /// Opens a connection along this route.
  ///
  /// - Parameter options: The options of the stream. If they ask for TLS, they must name the peer.
  public func connect(to host: String, port: UInt16, on loop: EventLoop, options: ConnectOptions) async throws -> Opened
  {
    switch self {
    case .direct(let addresses): return try await Self.connect(to: addresses, on: loop, options)
    case .through(let proxy):
      var plainOptions = options
      plainOptions.tls = nil
      let stream: ByteStream
      let socket: DialedSocket
      do {
        let addresses = try await Resolver.addresses(of: proxy.host, port: proxy.port, by: .now + options.timeout)
        (stream, socket) = try await Self.connect(to: addresses, on: loop, plainOptions)
      } catch let error as NetError {
        throw NetError.resolution(host: host, reason: "outbound.proxy cannot be reached: \(error)")
      }
      let deadline = Task { if (try? await Task.sleep(for: .seconds(30))) != nil { stream.abort() } }
      defer { deadline.cancel() }
      do {
        try await Self.tunnel(to: (host.contains(":") ? "[\(host)]" : host) + ":\(port)", through: proxy, stream)
      } catch {
        stream.abort()
        throw error
      }
      guard options.tls != nil else { return (stream, socket) }
      stream.abort()
      return (try await socket.stream(options), socket)
    }
  }

  /// Tries up to four of the addresses in turn, and returns the first connection that succeeds.
  private static func connect(to addresses: [SocketAddress], on loop: EventLoop, _ options: ConnectOptions) async throws
    -> Opened
  {
    var failure: any Error = CancellationError()
    // The last addresses are tried after the first, because they belong to the other address family if there are two.
    for address in addresses.prefix(1) + addresses.dropFirst().reversed().prefix(3) where !Task.isCancelled {
      do {
        let socket = try DialedSocket(to: address, on: loop)
        return (try await socket.stream(options), socket)
      } catch { failure = error }
    }
    throw failure
  }

  /// Asks the proxy for a tunnel with a CONNECT request (RFC 9110, section 9.3.6).
  private static func tunnel(to target: String, through proxy: Dialer.Proxy, _ stream: ByteStream) async throws {
    guard target.utf8.allSatisfy({ (33..<127).contains($0) }) else {
      throw Dialer.Refusal(description: "the host has no valid name")
    }
    let login = proxy.credentials.map { "Proxy-Authorization: Basic \(Base64.encode($0.utf8))\r\n" } ?? ""
    try await stream.write(Array("CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\n\(login)\r\n".utf8))
    var head: [UInt8] = []
    while head.count < 16 << 10, let chunk = try await stream.read() {
      head += chunk
      guard let end = head.firstRange(of: [13, 10, 13, 10])?.upperBound else { continue }
      let status = Int(String(decoding: head.dropFirst("HTTP/1.1 ".count).prefix(3), as: UTF8.self)) ?? 0
      guard status / 100 == 2 else { throw Dialer.Refusal(description: "outbound.proxy answers with status \(status)") }
      return await stream.unread(Array(head[end...]))
    }
    throw Dialer.Refusal(description: "outbound.proxy gives no answer")
  }
}
