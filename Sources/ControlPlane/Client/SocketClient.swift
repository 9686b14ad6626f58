import Glibc
import HTTP
import JSON
import Model
import Net
import WebSocket

/// Opens WebSocket connections to the daemon of a context.
public struct SocketClient: Sendable {
  public let client: APIClient
  public let loop: EventLoop

  public init(_ client: APIClient) throws {
    self.client = client
    loop = try EventLoop(name: "aether-socket")
  }

  /// Opens a WebSocket at `path` (including the query).
  ///
  /// - Throws: ``APIError``: the daemon's error if it rejects the request, `unavailable` if it cannot be reached.
  public func connect(_ path: String, subprotocol: String? = nil) async throws -> WebSocket {
    let (isSecure, host, port) = client.context.socketPath == nil ? try address() : (false, "localhost", 80)
    var endpoint = client.context.socketPath.map { Endpoint.address(.unix($0)) } ?? .host(host, port: port)
    var options = ConnectOptions()
    if isSecure {
      var tls = TLSConfiguration()
      tls.alpn = ["http/1.1"]
      // A reverse proxy in front of the daemon may lack TLS 1.3. Plain requests accept it too.
      tls.minimumVersion = .tls12
      let authority = client.context.authority ?? Context.systemAuthorities
      tls.trustRoots = client.context.authorityIsText ? .text(Array(authority.utf8)) : .file(authority)
      options.tls = try TLSContext(client: tls)
    }
    var headers = HTTPHeaders()
    if let token = try await client.validToken() { headers.add("authorization", "Bearer \(token)") }
    if let owner = client.owner { headers.add("aether-owner", owner) }
    var configuration = WebSocketConfiguration()
    configuration.messageBytes = 4 << 20
    // The daemon may have to wake what is asked for, for up to a minute.
    configuration.handshakeTimeout = .seconds(90)
    if let subprotocol { configuration.protocols = [subprotocol] }
    if let proxy = try ClientProxy(for: client.context) {
      options.adopt(try await proxy.tunnel(to: host, port: port, on: loop))
      options.peerName = .host(host)
      // The socket is connected already, and only the proxy may be able to resolve the name.
      endpoint = .address(.loopback(port: port))
    }
    do {
      return try await WebSocket.connect(
        to: endpoint, host: host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)", target: pathPrefix + path,
        headers: headers, on: loop, options: options, configuration: configuration)
    } catch let error as WebSocketError {
      if case .refused(_, let body) = error, let json = try? JSON.parse(body), let reason = APIError(envelope: json) {
        throw reason
      }
      throw APIError(.unavailable, "\(client.context.printableServer): \(error)")
    } catch let error as NetError {
      if let refusal = client.context.refusal { throw refusal }
      // A plain request reports what is wrong with the certificate, and what helps.
      if isSecure { _ = try await client.call("GET", "/v1/version") }
      throw APIError(.unavailable, "\(client.context.printableServer): \(error); is aetherd running there?")
    }
  }

  /// Passes on each text message until the daemon closes the connection.
  ///
  /// - Throws: ``APIError`` with the daemon's reason, such as a token that has expired.
  public func follow(_ path: String, _ take: (String) throws -> Void) async throws {
    Output.endWithReader()
    let socket = try await connect(path)
    while let message = try await socket.receive() { if case .text(let text) = message { try take(text) } }
    guard let end = socket.closeStatus, end.code != .normal, !end.reason.isEmpty else { return }
    throw APIError(end.code == .policyViolation ? .unauthenticated : .unavailable, end.reason)
  }

  /// The path in the server's URL, under which a reverse proxy serves the API.
  private var pathPrefix: String {
    guard client.context.socketPath == nil, let url = AbsoluteURL(client.context.server) else { return "" }
    return (url.authority + url.path).split(separator: "/").dropFirst().map { "/" + $0 }.joined()
  }

  private func address() throws(APIError) -> (isSecure: Bool, host: String, port: UInt16) {
    let server = client.context.printableServer
    let invalid = APIError.invalid("server", "is \"\(server)\"", accepted: "https://ADDRESS:PORT")
    guard let url = AbsoluteURL(server) else { throw invalid }
    // Further slashes before the host are skipped, as libcurl does for plain requests.
    let address = HostAndPort((url.authority + url.path).split(separator: "/").first ?? "")
    let hasPort = !address.portSuffix.isEmpty && !(address.isBracketed && address.portSuffix == ":")
    let defaultPort: UInt16 = url.isHTTPS ? 443 : 80
    guard !address.host.isEmpty, let port = hasPort ? address.writtenPort : defaultPort else { throw invalid }
    return (url.isHTTPS, address.host, port)
  }
}
