import Arguments
import Bytes
import CommonSchema
import Glibc
import HTTP
import HTTPClient
import JSON
import Model
import Synchronization
import System

/// A client for the API of a daemon: sends the token and converts error responses to ``APIError``.
public struct APIClient: Sendable {
  public let context: Context
  /// The owner for whom an administrator acts, percent-encoded; `*` for all owners.
  public private(set) var owner: String?
  private let transport = Transport()
  private static let responseBytesMax = 256 << 20

  private final class Transport: Sendable { let client = Mutex<HTTPClient?>(nil) }

  public init(_ arguments: ParsedArguments) throws {
    var context = try APIClient.context(server: arguments.value("server"), name: arguments.value("context"))
    if let authority = arguments.value("ca") { context.authority = authority }
    // A token that is meant for AETHER_SERVER is not sent to another daemon.
    let isElsewhere = arguments.isGiven("context") && !arguments.isGiven("server") && getenv("AETHER_SERVER") != nil
    if !isElsewhere, let token = getenv("AETHER_TOKEN") {
      context.token = String(cString: token)
      context.developmentUser = nil
      if context.authority == nil, context.socketPath == nil, let own = context.token.flatMap(APIClient.authority) {
        // A proxy in front of the daemon may have a public certificate.
        let system = (try? Files.read(Context.systemAuthorities, limit: 16 << 20)) ?? []
        context.authority = own + String(decoding: system, as: UTF8.self)
      }
    }
    try self.init(context)
    guard arguments.value("owner") != "" else { throw UsageError("--owner is empty", path: arguments.path) }
    owner = arguments.value("owner").map(APIClient.segment)
  }

  /// The daemon to use: that of an option, of `AETHER_SERVER`, of the current context, or of this machine.
  public static func context(server: String?, name: String?) throws -> Context {
    let inherited = name == nil ? getenv("AETHER_SERVER").map { String(cString: $0) } : nil
    if let server = server ?? inherited {
      return Context(name: "command line", server: try APIClient.checked(server))
    }
    let file = try ContextFile.load()
    if name != nil || file.current != nil { return try file.require(name) }
    guard getenv("AETHER_TOKEN") == nil else {
      throw APIError(.invalid, "AETHER_TOKEN is set, but no daemon is selected: set AETHER_SERVER, or --context")
    }
    return try LocalDaemon.context()
  }

  public init(_ context: Context) throws {
    self.context = context
  }

  /// Returns the HTTP client with the context's CA and proxy. It is created at the first call, since commands start
  /// faster without it.
  public func http() throws -> HTTPClient {
    let authority = context.authority.map { context.authorityIsText ? HTTPClient.PEM.text($0) : .file($0) }
    let proxy = try ClientProxy(for: context)
    return try transport.client.withLock { client in
      let made =
        try client
        ?? HTTPClient(
          options: HTTPClient.Options(
            tls: HTTPClient.TLS(authority: authority), unixSocketPath: context.socketPath, connectTimeout: .seconds(10),
            proxy: proxy?.url))
      client = made
      return made
    }
  }

  /// A client for the resources of all owners; only for lists.
  public func forAllOwners() -> APIClient { acting(for: "*") }

  /// A client that acts for another owner, or with `nil` for the caller; for administrators.
  public func acting(for owner: String?) -> APIClient {
    var client = self
    client.owner = owner
    return client
  }

  /// Sends a request and reads the whole response.
  ///
  /// - Parameter path: including the query, percent-encoded.
  public func call(_ method: String, _ path: String, body: JSON? = nil, headers: HTTPClient.Headers = [:]) async throws
    -> JSON
  {
    guard let socket = context.socketPath,
      let message = LocalConnection.message(
        method, path, try await completed(headers, isJSON: body != nil), body?.bytes())
    else { return try await APIClient.json(of: open(method, path, body: body, headers: headers)) }
    let response: (status: Int, body: [UInt8])
    do {
      response = try await LocalConnection.fetch(message, at: socket, bodyMax: APIClient.responseBytesMax)
    } catch let error as HTTPClientError { throw unreachable(error) }
    guard (200..<300).contains(response.status) else { throw refusal(response.status, response.body, method, path) }
    return try APIClient.json(of: response.body)
  }

  /// Sends a request with a body of raw bytes and reads the whole response.
  public func call(_ method: String, _ path: String, bytes: [UInt8]) async throws -> JSON {
    try await APIClient.json(
      of: open(method, path, headers: ["content-type": "application/octet-stream"], bytes: bytes))
  }

  /// Sends a request whose body is written piece by piece.
  ///
  /// - Parameter length: of the body in bytes; `nil`: not known.
  public func upload(
    _ path: String, length: Int?, _ write: @escaping @Sendable (HTTPClient.BodyWriter) async throws -> Void
  ) async throws -> JSON {
    try await APIClient.json(
      of: open(
        "POST", path, headers: ["content-type": "application/octet-stream"], content: .stream(length: length, write)))
  }

  /// Sends a request whose response has one JSON value a line, and passes each on as it arrives.
  ///
  /// - Throws: also the error that a line reports.
  public func lines(_ method: String, _ path: String, body: JSON? = nil, _ take: (JSON) throws -> Void) async throws {
    var rest: [UInt8] = []
    for try await piece in try await open(method, path, body: body, headers: ["accept": "application/x-ndjson"]).body {
      let lines = (rest + piece).split(separator: 0x0A, omittingEmptySubsequences: false)
      rest = Array(lines.last ?? [])
      for line in lines.dropLast() {
        let json = try JSON.parse(Array(line))
        if let error = APIError(envelope: json) { throw error }
        try take(json)
      }
    }
  }

  private static func json(of response: HTTPClient.Response) async throws -> JSON {
    try json(of: await response.body.collect(sizeMax: responseBytesMax))
  }

  private static func json(of bytes: [UInt8]) throws -> JSON {
    bytes.isEmpty ? .null : try JSON.parse(bytes, limits: JSONLimits(depthMax: 128, sizeMax: responseBytesMax))
  }

  private func completed(_ headers: HTTPClient.Headers, isJSON: Bool) async throws -> HTTPClient.Headers {
    var headers = headers
    if headers["accept"] == nil { headers.add("accept", "application/json") }
    if let token = try await validToken() { headers.add("authorization", "Bearer \(token)") }
    if let owner { headers.add("aether-owner", owner) }
    if isJSON { headers.add("content-type", "application/json") }
    return headers
  }

  private func refusal(_ status: Int, _ body: [UInt8], _ method: String, _ path: String) -> APIError {
    if let envelope = try? JSON.parse(body), let error = APIError(envelope: envelope) { return error }
    return APIError(.internal, "\(context.printableServer) responded to \(method) \(path) with status \(status)")
  }

  /// Sends a request; the caller reads the body of the response as a stream.
  public func open(
    _ method: String, _ path: String, body: JSON? = nil, headers: HTTPClient.Headers = [:], bytes: [UInt8]? = nil,
    content: HTTPClient.RequestBody = .none
  ) async throws -> HTTPClient.Response {
    let headers = try await completed(headers, isJSON: body != nil)
    let request = HTTPClient.Request(
      method, context.baseURL + path, headers: headers,
      body: (body?.bytes() ?? bytes).map { .bytes($0) } ?? content)
    let http = try http()
    let response: HTTPClient.Response
    do { response = try await http.send(request) } catch { throw unreachable(error) }
    guard !response.isSuccess else { return response }
    throw refusal(response.status, (try? await response.body.collect(sizeMax: 1 << 20)) ?? [], method, path)
  }

  /// Converts a connection error to one that says what is wrong and what helps. `unavailable` if a retry may succeed.
  private func unreachable(_ error: HTTPClientError) -> APIError {
    let server = context.printableServer
    if let refusal = context.refusal { return refusal }
    switch error.kind {
    case .serverNotTrusted where error.isForAnotherHost:
      return APIError(
        .failedPrecondition,
        "\(server): the daemon's certificate is not valid for this address; add it to serverNames in the daemon's "
          + "configuration, or use an address in the certificate")
    case .serverNotTrusted where error.hasExpiredCertificate || error.hasFutureCertificate:
      let problem = error.hasExpiredCertificate ? "has expired" : "is not valid yet"
      return APIError(
        .failedPrecondition,
        "\(server): the certificate of the daemon or its CA \(problem) by this host's clock, which shows "
          + "\(Timestamp.now()); check the clocks of both hosts")
    case .serverNotTrusted:
      let signer = context.authorityIsText ? "the token's CA" : context.authority
      return APIError(
        .failedPrecondition,
        "\(server): the daemon's certificate is not signed by \(signer ?? "a CA that this host trusts"); "
          + "copy pki/bundle.pem from the daemon's state directory and pass it with --ca FILE")
    case .badCredentials:
      return APIError(
        .invalid,
        "the CA file \(context.authority ?? "") cannot be read, or contains no certificate; pass pki/bundle.pem of the daemon's state directory with --ca"
      )
    default:
      var problem = error.message
      // For a Unix socket, libcurl names the host and port of the placeholder URL.
      if let path = context.socketPath, error.kind == .connectionFailed || error.kind == .connectionRefused {
        problem = access(path, F_OK) == 0 ? "cannot connect to the socket" : "the socket does not exist"
      }
      return APIError(
        .unavailable, "\(server): \(problem); is aetherd running there?" + ClientProxy.advice(for: context))
    }
  }

  /// The context's token, renewed with the development issuer when it is about to expire.
  public func validToken() async throws -> String? {
    guard let user = context.developmentUser else { return context.token }
    if let token = context.token, let expiry = APIClient.expiry(of: token), expiry - .now() > .seconds(30) {
      return token
    }
    let token = try await developmentToken(user: user)
    try ContextFile.update { file in
      guard var stored = file.contexts.first(where: { $0.name == context.name }) else { return }
      stored.token = token
      file.put(stored)
    }
    return token
  }

  public func developmentToken(user: String) async throws -> String {
    let wanted = V1.TokenRequest(
      user: user, roles: context.isDevelopmentAdministrator ? ["admin"] : nil, lifetimeSeconds: 86_400)
    let request = HTTPClient.Request(
      "POST", context.baseURL + "/v1/dev/token",
      headers: ["content-type": "application/json", "accept": "application/json"],
      body: .bytes(wanted.json.bytes()))
    let http = try http()
    let response: HTTPClient.CompleteResponse
    do { response = try await http.fetch(request) } catch { throw unreachable(error) }
    let answer = try JSON.parse(response.body)
    if let error = APIError(envelope: answer) {
      throw error.code == .notFound
        ? APIError(.failedPrecondition, "the daemon issues no development tokens: start it with --dev-issuer") : error
    }
    guard let token = V1.Token(answer).token.nonEmpty else { throw APIError(.internal, "the daemon sent no token") }
    return token
  }

  /// The claims of a token, without verification.
  public static func claims(of token: String) -> JSON? {
    let parts = token.split(separator: ".")
    guard parts.count == 3, let bytes = try? Base64.decode(String(parts[1]), .url) else { return nil }
    return try? JSON.parse(bytes)
  }

  /// The certificate authority of the daemon that issued the token, as PEM. It is trusted like the source of the token.
  public static func authority(of token: String) -> String? {
    guard let text = claims(of: token)?["ca"]?.stringValue, !text.isEmpty, (try? Base64.decode(text)) != nil else {
      return nil
    }
    let characters = Array(text)
    let lines = stride(from: 0, to: characters.count, by: 64).map {
      String(characters[$0..<min($0 + 64, characters.count)])
    }
    return "-----BEGIN CERTIFICATE-----\n\(lines.joined(separator: "\n"))\n-----END CERTIFICATE-----\n"
  }

  /// The `exp` claim, without verification: only to know when to request a new token.
  public static func expiry(of token: String) -> Timestamp? {
    guard let seconds = claims(of: token)?["exp"]?.integerValue else { return nil }
    let (milliseconds, overflow) = seconds.multipliedReportingOverflow(by: 1000)
    return overflow ? nil : Timestamp(milliseconds: milliseconds)
  }

  /// - Throws: ``UsageError`` if the text is not the address of a daemon.
  public static func checked(_ server: String) throws(UsageError) -> String {
    if server.hasPrefix(LocalDaemon.scheme + "/") { return server }
    func refusal(_ problem: String) -> UsageError {
      UsageError("the server \(problem); accepted: https://ADDRESS[:PORT][/PATH], unix:///PATH")
    }
    guard var url = AbsoluteURL(server), url.normalized.isHTTPOrHTTPS else {
      // The text before an @ may be a password, and messages end up in logs.
      throw refusal(server.utf8.contains(UInt8(ascii: "@")) ? "is not an HTTPS URL" : "is \"\(server)\"")
    }
    guard url.userInfo == nil else { throw refusal("has a user name or password, but only tokens are used") }
    guard url.query == nil else { throw refusal("has a query") }
    guard url.fragment == nil else { throw refusal("has a fragment") }
    let address = HostAndPort(url.authority)
    guard !address.host.isEmpty else { throw refusal("has no address") }
    guard address.port(default: 443) != nil else { throw refusal("has a port that is not a number from 1 to 65535") }
    url.scheme = url.scheme.lowercased()
    // The path of each request is appended to it.
    while url.path.hasSuffix("/") { url.path.removeLast() }
    return url.description
  }

  /// `name` encoded as one path segment.
  public static func segment(_ name: String) -> String { PercentCoding.encode(name) }
}
