import Archive
import Bytes
import Dialer
import HTTPClient
import JSON
import Synchronization

/// A repository in a registry or in a mirror of one
/// (https://github.com/opencontainers/distribution-spec/blob/main/spec.md).
final class Repository: Sendable {
  /// Where it is, for messages.
  let name: String
  let client: HTTPClient
  private let registry: String
  private let path: String
  private let options: PullOptions

  private struct State {
    var scheme: String
    var hasAnswered = false
    /// The value of the header `Authorization`.
    var authorization: String?
  }
  private let state: Mutex<State>

  static let triesMax = 5
  private static let redirectsMax = 5
  /// A registry that wants a longer pause is left to the caller.
  private static let pauseMax = Duration.seconds(5)

  private let scope: Dialer.Scope

  /// - Parameter mirror: as in ``PullOptions/mirrors``; `nil`: the registry itself.
  init(_ reference: ImageReference, mirror: String? = nil, options: PullOptions, client: HTTPClient) {
    let parts = (mirror ?? reference.registry).split(separator: "/", maxSplits: 1)
    registry = parts.first.map(String.init) ?? ""
    path = (parts.count > 1 ? "\(parts[1])/" : "") + reference.repository
    name = "\(registry)/\(path)"
    self.options = options
    self.client = client
    let isTrusted = options.allowsPlainLoopback || mirror != nil || options.registries.contains(registry)
    scope = Dialer.Scope(
      isTrusted ? .node : .privateNetwork, beyond: "an entry in images.registries of the daemon's configuration")
    let isPlain =
      options.plainHTTP.contains(registry)
      || ((options.allowsPlainLoopback || mirror != nil) && WebAddress.isLoopback(registry) && options.authority == nil)
    state = Mutex(State(scheme: isPlain ? "http" : "https"))
  }

  private var origin: WebAddress {
    let host = registry == ImageReference.standardRegistry ? "registry-1.docker.io" : registry
    return WebAddress(scheme: state.withLock(\.scheme), host: host, target: "/")
  }

  // MARK: Requests

  /// Requests something of the repository: logs in when the registry wants that, follows redirects without the login, and
  /// tries again after passing faults.
  func send(
    _ target: String, method: String = "GET", headers: HTTPClient.Headers = HTTPClient.Headers()
  ) async throws(ImageError) -> HTTPClient.Response {
    var address = WebAddress("/v2/\(path)/\(target)", from: origin) ?? origin
    var (tries, redirects) = (1, 0)
    var hasLoggedIn = false
    while true {
      let isOwn = address.hasSameOrigin(as: origin)
      var headers = headers
      if isOwn, let authorization = state.withLock(\.authorization) { headers.add("Authorization", authorization) }
      let response: HTTPClient.Response
      do throws(HTTPClientError) {
        response = try await exchange(method, address, headers)
      } catch {
        if isOwn, usesTLS(instead: address) {
          address.scheme = "https"
        } else {
          guard error.isPassing, tries < Self.triesMax else { throw ImageError(error) }
          try await pause(tries)
          tries += 1
        }
        continue
      }
      if isOwn, response.status != 400 { state.withLock { $0.hasAnswered = true } }
      if response.isSuccess { return response }
      // Read to its end, so that the connection can be used again.
      let body = (try? await response.body.collect(sizeMax: 64 << 10)) ?? []
      switch response.status {
      case 301, 302, 303, 307, 308:
        redirects += 1
        guard redirects <= Self.redirectsMax, let next = WebAddress(response.headers["Location"] ?? "", from: address),
          next.isEncrypted || !address.isEncrypted
        else { throw ImageError(.unavailable, "\(address.host) redirects to an address that is not allowed") }
        address = next
      case 400 where isOwn && usesTLS(instead: address): address.scheme = "https"
      case 401 where isOwn && !hasLoggedIn:
        let authorization = try await logIn(response.headers.all("WWW-Authenticate"))
        state.withLock { $0.authorization = authorization }
        hasLoggedIn = true
      case 429, 500, 502, 503, 504:
        let wanted = response.headers["Retry-After"].flatMap { Int($0) }.map { Duration.seconds(max(0, $0)) }
        guard tries < Self.triesMax, (wanted ?? .zero) <= Self.pauseMax else {
          throw failure(response.status, address, body, retryAfter: wanted)
        }
        try await pause(tries, atLeast: wanted ?? .zero)
        tries += 1
      default: throw failure(response.status, address, body)
      }
    }
  }

  /// On loopback, registries are tried without TLS first: a server without it may wait for the end of a TLS greeting for
  /// ever, while one with TLS answers at once.
  private func usesTLS(instead address: WebAddress) -> Bool {
    state.withLock { state in
      guard address.scheme == "http", !options.plainHTTP.contains(registry), !state.hasAnswered else { return false }
      state.scheme = "https"
      return true
    }
  }

  private func exchange(
    _ method: String, _ address: WebAddress, _ headers: HTTPClient.Headers
  ) async throws(HTTPClientError) -> HTTPClient.Response {
    // HTTP/1.1 gives each layer a connection of its own, which a slow disk holds up alone.
    var confined = HTTPClient.Options(
      tls: HTTPClient.TLS(authority: options.authority), version: .http1,
      minimumRate: HTTPClient.Rate(bytesPerSecond: 1, over: .seconds(60)), proxy: options.proxy)
    try await Dialer.shared.confine(&confined, to: address.host, isSecure: address.isEncrypted, scope)
    var request = HTTPClient.Request(method, address.description, headers: headers, options: confined)
    do throws(HTTPClientError) {
      return try await client.send(request)
    } catch {
      guard error.kind == .serverNotTrusted, options.authority != nil else { throw error }
      request.options?.tls = HTTPClient.TLS(authority: Dialer.shared.authorities.map(HTTPClient.PEM.file))
      return try await client.send(request)
    }
  }

  func pause(_ tries: Int, atLeast least: Duration = .zero) async throws(ImageError) {
    do { try await Task.sleep(for: max(least, .milliseconds(100 << tries))) } catch { throw .cancelled }
  }

  // MARK: Login

  /// - Returns: a value for the header `Authorization`.
  private func logIn(_ headers: [String]) async throws(ImageError) -> String {
    let challenges = headers.flatMap(AuthenticationChallenge.all)
    let credentials = options.credentials[registry]
    let basic = credentials.map { "Basic " + Base64.encode(Array("\($0.user):\($0.password)".utf8)) }
    guard let challenge = challenges.first(where: { $0.scheme == "bearer" }) else {
      guard challenges.contains(where: { $0.scheme == "basic" }), let basic else { throw unauthorized }
      return basic
    }
    // The protocol of token servers: https://distribution.github.io/distribution/spec/auth/token/
    guard var address = WebAddress(challenge.parameters["realm"] ?? ""), address.isEncrypted || !origin.isEncrypted
    else {
      throw ImageError(.unavailable, "the registry names no token server with https")
    }
    var query = ["scope": challenge.parameters["scope"] ?? "repository:\(path):pull"]
    query["service"] = challenge.parameters["service"]
    query["account"] = credentials?.user
    address.target += address.target.contains("?") ? "&" : "?"
    address.target += query.sorted { $0.key < $1.key }.map { "\($0.key)=\(Self.escaped($0.value))" }
      .joined(separator: "&")
    var request = HTTPClient.Headers()
    if let basic { request.add("Authorization", basic) }
    let (status, body): (Int, [UInt8])
    do throws(HTTPClientError) {
      let response = try await exchange("GET", address, request)
      (status, body) = (response.status, try await response.body.collect(sizeMax: 1 << 20))
    } catch {
      throw ImageError(error).about("token server")
    }
    if status == 401 || status == 403 { throw unauthorized }
    let json = status == 200 ? try JSON.document(body, "answer of the token server", sizeMax: 1 << 20) : .null
    guard let token = json["token"]?.stringValue ?? json["access_token"]?.stringValue else {
      throw ImageError(
        .unavailable, "the token server \(address.host) responded with status \(status), without a token")
    }
    return "Bearer " + token
  }

  private static func escaped(_ text: String) -> String {
    text.utf8.map { byte in
      let character = Character(UnicodeScalar(byte))
      let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._~".contains(character))
      return isPlain ? String(character) : "%" + Hex.encode([byte]).uppercased()
    }.joined()
  }

  // MARK: Failures

  private var unauthorized: ImageError {
    let login = options.credentials[registry].map { "the login of \($0.user) is not accepted, or gives no access" }
    return ImageError(.unauthorized, (login ?? "it does not exist, or needs a login"))
  }

  private func failure(
    _ status: Int, _ address: WebAddress, _ body: [UInt8], retryAfter: Duration? = nil
  ) -> ImageError {
    let reason = (try? JSON.parse(body))?["errors"]?.arrayValue?.first
    let detail = (reason?["message"]?.stringValue ?? reason?["code"]?.stringValue).map {
      ": \(String(showing: $0.utf8))"
    }
    let isOwn = address.hasSameOrigin(as: origin)
    switch status {
    case 401 where isOwn, 403 where isOwn: return unauthorized
    case 404 where isOwn: return ImageError(.notFound, "not in the registry" + (detail ?? ""))
    case 429:
      let pause = retryAfter.map { "try again in \($0.components.seconds) s" } ?? "try again later"
      let hint = options.credentials[registry] == nil ? "; registries often allow more after a login" : ""
      return ImageError(
        .rateLimited(retryAfter: retryAfter), "the registry's rate limit is exceeded; \(pause)\(hint)")
    default: return ImageError(.unavailable, "\(address.host) answers \(status)" + (detail ?? ""))
    }
  }
}

extension ImageError {
  init(_ error: HTTPClientError) {
    self = error.kind == .cancelled ? .cancelled : ImageError(.unavailable, "\(error)")
  }
}

extension HTTPClientError {
  /// Whether the connection broke, rather than that there is nobody or a stranger.
  fileprivate var isPassing: Bool {
    switch kind {
    case .connectionLost, .timeout(.stalled): true
    default: false
    }
  }
}
