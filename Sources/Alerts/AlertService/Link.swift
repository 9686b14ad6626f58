import Glibc
import JSON
import Net
import Node
import System

/// Why a notice was not accepted, in words that hold no value of a secret.
struct DeliveryError: Error, Equatable {
  var message: String

  init(_ message: String) { self.message = message }
}

struct Server: Sendable, Equatable {
  var host: String
  var port: UInt16

  /// - Parameter text: `HOST` or `HOST:PORT`, an IPv6 address in brackets.
  init?(_ text: some StringProtocol, port standard: UInt16) {
    guard text.utf8.allSatisfy({ $0 < 0x80 }) else { return nil }
    var rest = Substring(text)
    port = standard
    if !rest.hasSuffix("]"), let colon = rest.lastIndex(of: ":") {
      let digits = rest[colon...].dropFirst()
      guard digits.allSatisfy(\.isNumber), let number = UInt16(digits), number > 0 else { return nil }
      (port, rest) = (number, rest[..<colon])
    }
    let isBracketed = rest.hasPrefix("[") && rest.hasSuffix("]")
    host = String(isBracketed ? rest.dropFirst().dropLast() : rest)
    guard (1...253).contains(host.count),
      host.allSatisfy({ $0.isLetter || $0.isNumber || (isBracketed ? ":." : "-._").contains($0) }),
      !isBracketed || IPNetwork(host) != nil
    else { return nil }
  }
}

/// Where a receiver may be, and whom to trust.
struct NetworkPath: Sendable {
  var isPrivate: Bool
  var authority: String?

  init(_ json: JSON) { (isPrivate, authority) = (json["private"] == true, json["authority"]?.stringValue) }

  func tls() throws(TLSError) -> TLSContext {
    var configuration = TLSConfiguration()
    configuration.minimumVersion = .tls12
    configuration.trustRoots = authority.map { .text(Array($0.utf8)) }
    return try TLSContext(client: configuration)
  }

  /// The addresses to try. Connections go to these, so that a name cannot lead elsewhere after the check.
  func usable(_ addresses: [SocketAddress]) throws(DeliveryError) -> [SocketAddress] {
    let reaches = addresses.map { IPNetwork($0.host)?.reach }
    let usable = zip(addresses, reaches).filter { $1 == .internet || ($1 == .local && isPrivate) }.map(\.0)
    // The last ones are of the other family, if there are two.
    if !usable.isEmpty { return Array(usable.prefix(1) + usable.dropFirst().reversed().prefix(2)) }
    throw DeliveryError(
      reaches.contains(.local)
        ? "the server is this node or in a private network, which needs private: true"
        : "the server has a link-local or reserved address")
  }
}

/// A connection to a receiver that is read in lines, and can change to TLS.
final class Link {
  /// Of all answers together.
  private static let inputBytesMax = 64 << 10
  private static let connectTimeout = Duration.seconds(5)

  private let server: Server
  private let path: NetworkPath
  private let address: SocketAddress
  /// Each stream gets a duplicate, so that the connection outlives the one without TLS.
  private let socket: FileDescriptor
  private var stream: ByteStream
  private var inputBytes = 0

  static func open(_ server: Server, _ path: NetworkPath, on loop: EventLoop) async throws -> Link {
    let found = try await Resolver.addresses(of: server.host, port: server.port, by: .now + .seconds(15))
    var failure: any Error = CancellationError()
    for address in try path.usable(found) where !Task.isCancelled {
      let family = if case .ipv6 = address { AF_INET6 } else { AF_INET }
      let raw = Glibc.socket(family, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
      guard raw >= 0 else {
        failure = NetError.system(call: "socket", errno: errno)
        continue
      }
      do {
        let stream = try await ByteStream(to: .address(address), on: loop, options: options(raw))
        return Link(server, path, address, raw, stream)
      } catch {
        Glibc.close(raw)
        failure = error
      }
    }
    throw failure
  }

  private init(_ server: Server, _ path: NetworkPath, _ address: SocketAddress, _ socket: Int32, _ stream: ByteStream) {
    self.server = server
    self.path = path
    self.address = address
    self.socket = FileDescriptor(owning: socket)
    self.stream = stream
  }

  deinit { stream.close() }

  private static func options(_ socket: Int32) -> ConnectOptions {
    var options = ConnectOptions()
    options.timeout = connectTimeout
    options.openSocket = { () throws(NetError) in
      let copy = fcntl(socket, F_DUPFD_CLOEXEC, 0)
      guard copy >= 0 else { throw .system(call: "fcntl", errno: errno) }
      return copy
    }
    return options
  }

  /// Drops what has come without TLS and was not read (RFC 3207, section 4.2).
  func startTLS() async throws {
    stream.abort()
    var options = Link.options(socket.raw)
    (options.tls, options.peerName) = (try path.tls(), .host(server.host))
    stream = try await ByteStream(to: .address(address), on: stream.loop, options: options)
  }

  func write(_ bytes: some Sequence<UInt8>) async throws { try await stream.write(Array(bytes)) }

  /// Without its end.
  func readLine() async throws -> String {
    var line: [UInt8] = []
    while let bytes = try await stream.read() {
      let end = bytes.firstIndex(of: 0x0A) ?? bytes.count
      line += bytes[..<end]
      inputBytes += end + 1
      guard inputBytes <= Link.inputBytesMax else { throw DeliveryError("the answer of the server is too long") }
      guard end < bytes.count else { continue }
      await stream.unread(Array(bytes[(end + 1)...]))
      return String(decoding: line.last == 0x0D ? line.dropLast() : line, as: UTF8.self)
    }
    throw DeliveryError("the server closed the connection")
  }
}
