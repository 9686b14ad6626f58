import Glibc
import Net

/// The far end of a forwarded connection: a WebSocket, or one of several streams in a connection.
public protocol Tunnel: Sendable {
  /// `nil` when the peer has closed its side. Cancelling it harms nothing.
  func read() async throws -> [UInt8]?
  /// Returns when there is room for more.
  func write(_ bytes: [UInt8]) async throws
  func endOutput() async
  /// Fails when the peer is gone, also while nothing is read.
  func requirePresence() async throws
}

/// A connection whose two directions end separately.
public struct TCPStream: Sendable {
  public typealias SocketOpener = @Sendable (_ family: Int32) async throws -> Int32

  public struct Unreachable: Error, CustomStringConvertible {
    public let description: String
  }

  private static let presenceInterval = Duration.seconds(2)

  public let bytes: ByteStream
  public let connection: Connection

  /// What is left to send at the end waits for a slow reader.
  public static var options: ConnectionOptions {
    var options = ConnectionOptions()
    options.closeTimeout = .seconds(600)
    return options
  }

  /// `bytes` is, or is about to be, the handler of `connection`.
  public init(_ bytes: ByteStream, _ connection: Connection) { (self.bytes, self.connection) = (bytes, connection) }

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

  /// Copies both ways until both have ended or one side is gone, and closes this connection.
  ///
  /// - Returns: false if this connection broke before the end of its input.
  @discardableResult
  public func relay(through tunnel: some Tunnel) async -> Bool {
    defer { bytes.close() }
    return await withTaskGroup(of: Void.self) { group in
      group.addTask {
        // While this connection is not read by its peer, nothing is taken from the tunnel, not even its end.
        while (try? await Task.sleep(for: Self.presenceInterval)) != nil {
          do { try await tunnel.requirePresence() } catch { return bytes.abort() }
        }
      }
      defer { group.cancelAll() }
      async let incoming: Void = copy(from: tunnel)
      do {
        while let piece = try await bytes.read() { try await tunnel.write(piece) }
      } catch {
        return false
      }
      await tunnel.endOutput()
      await incoming
      return true
    }
  }

  private func copy(from tunnel: some Tunnel) async {
    do {
      while let piece = try await tunnel.read() {
        // A server may answer and close without reading everything; its answer is still delivered.
        do { try await bytes.write(piece) } catch { return }
      }
      connection.loop.execute { connection.endOutput() }
    } catch {
      bytes.close()
    }
  }
}
