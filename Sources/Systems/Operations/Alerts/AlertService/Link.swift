import Dialer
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
    guard let parts = Dialer.split(String(text), standard: standard) else { return nil }
    (host, port) = parts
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

  var scope: Dialer.Scope { Dialer.Scope(isPrivate ? .node : .internet, beyond: "private: true") }
}

/// A connection to a receiver that is read in lines, and can change to TLS.
final class Link {
  /// Of all answers together.
  private static let inputBytesMax = 64 << 10
  private static let connectTimeout = Duration.seconds(5)

  private let server: Server
  private let path: NetworkPath
  private let socket: DialedSocket
  private var stream: ByteStream
  private var inputBytes = 0

  init(_ server: Server, _ path: NetworkPath, on loop: EventLoop) async throws {
    self.server = server
    self.path = path
    let route = try await Dialer.shared.route(to: server.host, port: server.port, path.scope)
    (stream, socket) = try await route.connect(to: server.host, port: server.port, on: loop, options: Self.options)
  }

  deinit { stream.close() }

  private static var options: ConnectOptions {
    var options = ConnectOptions()
    options.timeout = connectTimeout
    return options
  }

  /// Drops what has come without TLS and was not read (RFC 3207, section 4.2).
  func startTLS() async throws {
    stream.abort()
    var options = Link.options
    (options.tls, options.peerName) = (try path.tls(), .host(server.host))
    stream = try await socket.stream(options)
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
