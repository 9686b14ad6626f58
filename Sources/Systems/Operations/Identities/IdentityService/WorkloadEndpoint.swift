import GRPC
import Glibc
import HTTPServer
import Net
import Node
import System

/// The socket of one workload, with its server and the task that renews its identity.
final class WorkloadEndpoint: Sendable {
  private static let connectionsMax = 64
  private static let callsPerConnectionMax = 32
  private static let messageBytesMax = 32 << 10

  let directory: String
  let identity: HeldIdentity
  /// The path of a socket can have only 107 bytes, so the socket is reached through this descriptor of its directory.
  private let handle: FileDescriptor
  private let server: GRPCServer
  private let renewal: Task<Void, Never>

  /// Listens in an existing directory, and replaces the socket that an earlier daemon has left there.
  init(in directory: String, identity: HeldIdentity, group: EventLoopGroup) throws {
    let handle = try FileDescriptor.directory(directory)
    server = try Self.listen(in: "/proc/self/fd/\(handle.raw)", identity: identity, group: group)
    self.handle = handle
    self.directory = directory
    self.identity = identity
    renewal = Task { await identity.keepRenewed() }
  }

  func connect(on loop: EventLoop) async throws -> ByteStream {
    // If the descriptor were closed meanwhile, its number could lead to the socket of another workload.
    defer { withExtendedLifetime(self) {} }
    let path = "/proc/self/fd/\(handle.raw)/\(WorkloadSocket.fileName)"
    return try await ByteStream(to: .address(.unix(path)), on: loop, options: ConnectOptions())
  }

  /// Ends all calls. The socket's file stays, so that clients keep trying while the daemon is down.
  func close() async {
    renewal.cancel()
    await server.shutdown(grace: .zero)
    withExtendedLifetime(self) {}
  }

  /// The socket is bound under another name and then renamed. Its file therefore never goes missing, which some clients
  /// treat as fatal, and the server does not remove it at the end.
  private static func listen(in directory: String, identity: HeldIdentity, group: EventLoopGroup) throws -> GRPCServer {
    var configuration = HTTPServerConfiguration()
    // Only the workload can reach the directory, and each of its users may connect.
    configuration.unixMode = 0o666
    configuration.limits.connections = connectionsMax
    configuration.limits.http2.concurrentStreams = callsPerConnectionMax
    var limits = GRPCLimits()
    limits.receivedMessageBytes = messageBytesMax
    let calls = WorkloadCalls(identity)
    let boundPath = directory + "/.new"
    let server = try GRPCServer.bind(
      .unix(boundPath), group: group, configuration: configuration, limits: limits, services: [calls],
      interceptor: calls.interceptor)
    guard rename(boundPath, "\(directory)/\(WorkloadSocket.fileName)") == 0 else {
      let failure = SystemError("rename", WorkloadSocket.fileName, errno: errno)
      Task { await server.shutdown(grace: .zero) }
      throw failure
    }
    return server
  }
}
