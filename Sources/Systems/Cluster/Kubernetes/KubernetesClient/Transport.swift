import Async
import HTTP
import HTTPClient
import JSON
import Net
import Synchronization
import WebSocket

/// Sends requests with the current credentials, and repeats those that the server asks to be repeated.
///
/// It speaks HTTP/1.1, where a timeout closes the connection. With HTTP/2 it would end one stream, and the next request
/// would go into the same dead connection.
struct Transport: Sendable {
  private final class Allowance: Sendable {
    let bucket = Mutex(TokenBucket())
    let perSecond: Double
    let burst: Double

    init(perSecond: Int, burst: Int) {
      self.perSecond = Double(max(1, perSecond))
      self.burst = Double(max(1, burst))
    }
  }

  static let answerBytesMax = 256 << 20
  private static let attemptsMax = 6
  private static let retrySecondsMax = 30
  /// libcurl counts connections that are in use against this limit, including those of the watches. Above it, each
  /// request would pay for a TLS handshake.
  private static let connectionsKeptMax = 128

  /// For a request that is not a stream. The server gives up after 60 s.
  var timeout = Duration.seconds(65)
  var limitsWrites = true
  private let configuration: ClusterConfiguration
  private let credentials: CredentialCache
  private let http: HTTPClient
  private let loops: EventLoopGroup
  private let allowance: Allowance

  init(_ configuration: ClusterConfiguration, loops: EventLoopGroup, writesPerSecond: Int, burst: Int)
    throws(KubernetesError)
  {
    (self.configuration, self.loops, allowance) = (
      configuration, loops, Allowance(perSecond: writesPerSecond, burst: burst)
    )
    credentials = CredentialCache(configuration)
    do { http = try HTTPClient(idleConnectionsMax: Self.connectionsKeptMax) } catch { throw KubernetesError(error) }
  }

  func close() { http.close() }

  func json(
    _ method: String, _ path: String, _ query: Query = [], body: JSON? = nil, as type: String = "application/json"
  ) async throws(KubernetesError) -> JSON {
    let answer = try await send(method, path, query, body: body, as: type, within: timeout)
    let bytes: [UInt8]
    do { bytes = try await answer.collect(sizeMax: Self.answerBytesMax) } catch { throw KubernetesError(error) }
    do { return try JSON.parse(bytes, limits: JSONLimits(depthMax: 128, sizeMax: Self.answerBytesMax)) } catch {
      throw .badAnswer("the answer to \(method) \(path) is not JSON: \(error)")
    }
  }

  /// - Returns: the body of a successful answer.
  func send(
    _ method: String, _ path: String, _ query: Query, body: JSON? = nil, as type: String = "", within limit: Duration?
  ) async throws(KubernetesError) -> HTTPClient.ResponseBody {
    var headers: HTTPClient.Headers = ["Accept": "application/json, */*"]
    if body != nil { headers.add("Content-Type", type) }
    for (name, value) in configuration.impersonation { headers.add(name, value) }
    let content = body.map { HTTPClient.RequestBody.bytes($0.bytes()) } ?? .none
    var named = configuration.server
    named.host = configuration.serverName ?? named.host
    let url = named.origin + target(path, query)
    var (attempt, hasRenewed) = (0, false)
    while true {
      attempt += 1
      if method != "GET", limitsWrites { try await waitForTurn() }
      let identity = try await credentials.current()
      var options = HTTPClient.Options(
        tls: .init(
          authority: identity.authority.map { .text($0) }, certificate: identity.certificate.map { .text($0) },
          key: identity.key.map { .text($0) }),
        bearer: identity.token, version: .http1, totalTimeout: limit)
      options.connectTo = configuration.serverName == nil ? nil : configuration.server.authority
      let (response, failure): (HTTPClient.Response, KubernetesError)
      do {
        response = try await http.send(.init(method, url, headers: headers, body: content, options: options))
        if response.isSuccess { return response.body }
        failure = KubernetesError(code: response.status, body: try await response.body.collect(sizeMax: 1 << 20))
      } catch {
        throw KubernetesError(error)
      }
      if failure.code == 401, !exchange(&hasRenewed, with: true), try await credentials.renew(identity) { continue }
      let asked = response.headers["Retry-After"].flatMap { Int($0) }
      guard attempt < Self.attemptsMax, failure.code == 429 || (failure.code >= 500 && asked != nil) else {
        throw failure
      }
      try await pause(.seconds(min(max(asked ?? 1, 0), Self.retrySecondsMax)))
    }
  }

  func openSocket(_ path: String, _ query: Query, protocols: [String]) async throws(KubernetesError) -> WebSocket {
    var hasRenewed = false
    while true {
      let identity = try await credentials.current()
      do { return try await connect(target(path, query), protocols, identity) } catch WebSocketError.refused(
        let code, _)
      {
        if code == 401, !exchange(&hasRenewed, with: true), try await credentials.renew(identity) { continue }
        // The same request without the upgrade starts nothing, and fails with the server's full explanation.
        do { _ = try await send("GET", path, query, within: timeout) } catch {
          if error.code == code { throw error }
        }
        throw KubernetesError(code: code, reason: "", "status \(code) instead of a WebSocket for \(path)")
      } catch {
        throw KubernetesError(reason: "Unreachable", "\(configuration.server.origin): \(error)")
      }
    }
  }

  private func connect(_ target: String, _ protocols: [String], _ identity: Credentials) async throws -> WebSocket {
    let server = configuration.server
    var (options, socket) = (ConnectOptions(), WebSocketConfiguration())
    var headers = HTTPHeaders(configuration.impersonation)
    if let token = identity.token { headers.add("authorization", "Bearer \(token)") }
    if server.usesTLS {
      var tls = TLSConfiguration()
      tls.minimumVersion = .tls12
      tls.trustRoots = identity.authority.map { .text(Array($0.utf8)) }
      if let certificate = identity.certificate, let key = identity.key {
        tls.identity = .init(chain: .text(Array(certificate.utf8)), key: .text(Array(key.utf8)))
      }
      options.tls = try TLSContext(client: tls)
      options.peerName = .host(configuration.serverName ?? server.host)
    }
    (socket.protocols, socket.handshakeTimeout) = (protocols, timeout)
    return try await WebSocket.connect(
      to: .host(server.host, port: server.port), host: server.authority, target: target, headers: headers,
      on: loops.next(), options: options, configuration: socket)
  }

  private func target(_ path: String, _ query: Query) -> String {
    let pairs = query.compactMap { name, value in value.map { "\(name)=\(PercentCoding.encode($0))" } }
    return configuration.server.prefix + path + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
  }

  private func waitForTurn() async throws(KubernetesError) {
    let delay = allowance.bucket.withLock {
      $0.reserve(perSecond: allowance.perSecond, burst: allowance.burst, now: Int64(MonotonicInstant.now.nanoseconds))
    }
    do { if delay > .zero { try await pause(delay) } } catch {
      allowance.bucket.withLock { $0.tokens += 1 }
      throw error
    }
  }
}

func pause(_ duration: Duration) async throws(KubernetesError) {
  do { try await Task.sleep(for: duration) } catch { throw .cancelled }
}
