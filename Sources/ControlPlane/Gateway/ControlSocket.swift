import Glibc
import HTTP
import HTTPClient
import HTTPServer
import Model
import Net
import Store

/// The whole API without a token for the daemon's own machine: a Unix socket in the runtime directory that only
/// administrators can open (``LocalAccounts``); also backups of the store.
public enum ControlSocket {
  private static let pathBytesMax = 4096

  private static func path(_ folder: String) -> String { folder + "/aetherd.sock" }

  /// Why the socket cannot be in that runtime directory.
  public static func problem(in folder: String) -> String? {
    let excess = path(folder).utf8.count - SocketAddress.unixPathBytesMax
    guard excess > 0 else { return nil }
    return "\(path(folder)) is too long for a socket; choose a --root that is at least \(excess) bytes shorter"
  }

  /// Starts serving.
  ///
  /// - Parameter folder: the runtime directory.
  public static func bind(in folder: String, group: EventLoopGroup, gateway: Gateway) throws -> HTTPServer {
    let (path, store, accounts) = (path(folder), gateway.store, gateway.access.accounts)
    let routes = [
      Route(.post, "/backup") { request, _ in
        let directory = String(decoding: try await request.body.collect(upTo: pathBytesMax), as: UTF8.self)
        guard directory.hasPrefix("/") else {
          return .text("the directory is not an absolute path", status: .badRequest)
        }
        do {
          return HTTPResponse(contentType: "text/plain", Array(try await store.backup(to: directory).summary.utf8))
        } catch let error as StoreError {
          return .text(error.apiError.message, status: .conflict)
        }
      }
    ]
    var configuration = gateway.serverConfiguration()
    configuration.unixMode = accounts.group == nil ? 0o600 : 0o660
    let server = try HTTPServer.bind(
      .unix(path), group: group, configuration: configuration, router: gateway.router(local: routes))
    if let group = accounts.group, chown(path, uid_t.max, group) != 0 {
      throw APIError(.unavailable, "\(path): \(String(cString: strerror(errno)))")
    }
    return server
  }

  public enum Daemon: Equatable, Sendable {
    case none
    /// It has a socket that the caller may not use.
    case hidden
    case running(pid: Int32)
  }

  /// Who serves the socket in the given runtime directory.
  public static func daemon(in folder: String) -> Daemon {
    let client = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    defer { close(client) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let name = path(folder).utf8.prefix(SocketAddress.unixPathBytesMax)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
    let status = withUnsafeBytes(of: &address) {
      connect(client, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    guard status == 0 else { return errno == EACCES ? .hidden : .none }
    // struct ucred: pid, user, group.
    var credentials: [Int32] = [0, 0, 0]
    var size: socklen_t = 12
    return getsockopt(client, SOL_SOCKET, SO_PEERCRED, &credentials, &size) == 0
      ? .running(pid: credentials[0]) : .hidden
  }

  /// Requests a backup from the daemon with the given runtime directory.
  ///
  /// - Returns: the daemon's summary of the backup; `nil` when no daemon runs.
  public static func backup(to directory: String, in folder: String) async throws -> String? {
    let path = path(folder)
    guard access(path, F_OK) == 0 else { return nil }
    guard access(path, W_OK) == 0 else {
      throw APIError(
        .forbidden, "\(path): \(String(cString: strerror(errno))); only its administrators can make a backup")
    }
    let client = try HTTPClient(options: HTTPClient.Options(unixSocketPath: path))
    defer { client.close() }
    let response: HTTPClient.CompleteResponse
    do {
      response = try await client.fetch(
        HTTPClient.Request("POST", "http://localhost/backup", body: .bytes(Array(directory.utf8))))
    } catch {
      // Nothing listens on the socket: it was left by a killed daemon.
      if [.connectionRefused, .connectionFailed].contains(error.kind) { return nil }
      throw error
    }
    guard response.isSuccess else { throw APIError(.unavailable, response.text) }
    return response.text
  }
}

extension StoreBackup {
  /// A one-line summary.
  public var summary: String { "revision \(revision), \(files.count) files, \(byteCount) bytes" }
}
