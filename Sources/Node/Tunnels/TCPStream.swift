import Glibc
import Net

/// A connection whose two directions end separately.
public struct TCPStream: Sendable {
  public typealias SocketOpener = @Sendable (_ family: Int32) async throws -> Int32

  public struct Unreachable: Error, CustomStringConvertible {
    public let description: String
  }

  public let bytes: ByteStream
  public let connection: Connection

  /// The options for such connections. Their long close timeout lets a slow reader receive the remaining bytes.
  public static var options: ConnectionOptions {
    var options = ConnectionOptions()
    options.closeTimeout = .seconds(600)
    return options
  }

  /// Wraps a connection whose handler is, or is about to be, `bytes`.
  public init(_ bytes: ByteStream, _ connection: Connection) {
    self.bytes = bytes
    self.connection = connection
  }

  /// Connects to 127.0.0.1, or else to ::1, in the network that the sockets belong to.
  public init(toLoopbackPort port: UInt16, on loop: EventLoop, openSocket: SocketOpener) async throws {
    do {
      try await self.init(to: .loopback(port: port), on: loop, socket: openSocket(AF_INET))
    } catch let first as NetError {
      do {
        try await self.init(to: .ipv6(high: 0, low: 1, port: port, scope: 0), on: loop, socket: openSocket(AF_INET6))
      } catch {
        throw Unreachable(description: "nothing accepts connections on port \(port) of 127.0.0.1 or ::1 (\(first))")
      }
    }
  }

  private init(to address: SocketAddress, on loop: EventLoop, socket: Int32) async throws {
    var options = ConnectOptions()
    options.connection = Self.options
    options.openSocket = { socket }
    let bytes = ByteStream(on: loop)
    self.init(
      bytes, try await Connection.connect(to: .address(address), on: loop, options: options) { bytes.handler(of: $0) })
  }
}
