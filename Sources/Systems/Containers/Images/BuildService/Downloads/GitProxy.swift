import CLinux
import Dialer
import Glibc
import Model
import Net
import Node
import Synchronization
import System
import Tunnels

/// The only way out of the cell in which Git runs: a SOCKS 4A proxy on its loopback interface
/// (https://www.openssh.com/txt/socks4a.protocol). Git names a host, and the daemon decides, resolves and connects.
final class GitProxy: Sendable {
  static let url = "socks4a://127.0.0.1:\(port)"
  private static let port: UInt16 = 1080
  private static let connectionsMax = 8
  private static let requestBytesMax = 1024
  /// The two replies of SOCKS 4: code 90 grants a request, and 91 rejects it.
  private static let granted: [UInt8] = [0, 90, 0, 0, 0, 0, 0, 0]
  private static let rejected: [UInt8] = [0, 91, 0, 0, 0, 0, 0, 0]

  private let policy: DownloadPolicy
  private let loop: EventLoop
  private let state = Mutex<(task: Task<Void, Never>?, failure: APIError?)>((nil, nil))

  init(_ policy: DownloadPolicy, on loop: EventLoop) {
    self.policy = policy
    self.loop = loop
  }

  /// Why the last failed connection could not be made. SOCKS has no way to tell Git the reason.
  var failure: APIError? { state.withLock { $0.failure } }

  /// Starts listening.
  ///
  /// - Parameter socket: A socket in the cell's network namespace. The proxy closes it, even if this call throws.
  func start(on socket: Int32) throws(SystemError) {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = Self.port.bigEndian
    address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
    guard bind(socket, [unsafeBitCast(address, to: sockaddr.self)], 16) == 0, listen(socket, 16) == 0 else {
      defer { close(socket) }
      throw SystemError("listen", Self.url, errno: errno)
    }
    let task = Task(executorPreference: loop) { [self] in
      await accept(socket)
      close(socket)
    }
    state.withLock { $0.task = task }
  }

  /// Stops listening and closes all connections.
  func stop() { state.withLock { $0.task.take() }?.cancel() }

  private func accept(_ socket: Int32) async {
    await withTaskGroup(of: Void.self) { group in
      var count = 0
      while !Task.isCancelled {
        _ = try? await Readiness.wait(socket, .readable, loop: loop)
        let accepted = clinux_accept(socket)
        guard accepted >= 0 else {
          // When the process has run out of descriptors the socket stays readable, so pause instead of spinning.
          try? await Task.sleep(for: .milliseconds(10))
          continue
        }
        group.addTask { await self.serve(accepted) }
        count += 1
        if count >= Self.connectionsMax { await group.next() }
      }
    }
  }

  private func serve(_ socket: Int32) async {
    guard let client = try? await ByteStream(adopting: socket, on: loop) else { return }
    defer { client.close() }
    guard let (host, port) = try? await Self.destination(client) else { return }
    do {
      let route = try await policy.route(to: host, port: port)
      let server = try await route.connect(to: host, port: port, on: loop, options: ConnectOptions()).stream
      // If Git has disconnected, the splice ends immediately.
      try? await client.write(Self.granted)
      await client.splice(with: server)
    } catch {
      state.withLock { $0.failure = error as? APIError ?? APIError(.unavailable, "\(host):\(port): \(error)") }
      try? await client.write(Self.rejected)
    }
  }

  /// Reads a SOCKS request: the version, the command, a port and an address, then a user and a host that each end with
  /// a zero byte.
  ///
  /// - Returns: The destination, or `nil` unless the request is a valid CONNECT of version 4.
  private static func destination(_ client: ByteStream) async throws -> (host: String, port: UInt16)? {
    var request: [UInt8] = []
    while request.count < requestBytesMax, let piece = try await client.read() {
      request += piece
      let texts = request.dropFirst(8).split(separator: 0, maxSplits: 2, omittingEmptySubsequences: false)
      guard texts.count == 3 else { continue }
      guard request.starts(with: [4, 1]), texts[2].isEmpty else { return nil }
      let port = UInt16(request[2]) << 8 | UInt16(request[3])
      return Dialer.split("\(Dialer.bracketed(String(decoding: texts[1], as: UTF8.self))):\(port)", standard: port)
    }
    return nil
  }
}
