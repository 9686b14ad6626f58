import HTTP
import HTTPServer

/// The authentication that a request must pass before it is forwarded to its target. It does no I/O.
enum AuthRequirement {
  /// The route or the path needs no login.
  case open
  /// The user's password has been verified before.
  case user(String)
  /// The password must be verified first.
  case password(PasswordAttempt, PasswordCheck)
  /// An auth service must approve the request first.
  case forwardAuth(ForwardAuthRequest)

  /// Headers that some servers and auth services trust more than the request line.
  private static let overrideHeaders = ["x-original-method", "x-original-uri", "x-original-url", "x-rewrite-url"]

  /// Decides what the request must pass. It also removes the headers that only the login may set, even on public paths.
  ///
  /// - Parameter rule: The index of the path that the request matches.
  init(_ request: inout HTTPRequestHead, _ origin: inout Origin, site: Site, rule: Int) throws(HTTPFailure) {
    guard let login = site.spec.login else {
      self = .open
      return
    }
    // Auth services choose their rules by the host, so it must be the one that was routed by, in its usual spelling.
    request.authority = Forwarding.normalized(request.authority)
    let isSameHost = HTTPAuthority.host(of: origin.authority)?.name == HTTPAuthority.host(of: request.authority)?.name
    origin.authority = isSameHost ? Forwarding.normalized(origin.authority) : request.authority
    let credentials = request.headers.values(of: "authorization")
    Self.remove(Self.overrideHeaders + (login.service?.headers ?? []), from: &request.headers)
    if site.isPublic(request.path, rule: rule) {
      self = .open
    } else if let service = login.service, let backend = site.backends.last {
      self = .forwardAuth(
        ForwardAuthRequest(about: request, from: origin, credentials: credentials, to: service, at: backend))
    } else {
      guard let check = site.passwords else { throw HTTPFailure(.serviceUnavailable, "the login is not available") }
      guard let attempt = PasswordAttempt(request.headers, from: origin.client) else { throw site.challenge }
      request.headers.remove("authorization")
      self = check.hasVerified(attempt) ? .user(attempt.user) : .password(attempt, check)
    }
  }

  /// Removes the named headers and all `X-Forwarded` ones. Names match with any punctuation, because CGI and similar
  /// interfaces turn all punctuation in a name into `_`.
  private static func remove(_ names: [String], from headers: inout HTTPHeaders) {
    func folded(_ byte: UInt8) -> UInt8 {
      let isLetter = (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
      let isDigit = (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
      return isLetter || isDigit ? byte : UInt8(ascii: "-")
    }
    headers.removeAll { name in
      name.starts(with: "x-forwarded".utf8) { folded($0) == $1 }
        || names.contains { name.elementsEqual($0.utf8) { folded($0) == folded($1) } }
    }
  }
}

extension Site {
  /// The 401 response that asks the client for a user name and password.
  var challenge: HTTPFailure {
    HTTPFailure(
      .unauthorized, "this route needs a user name and password",
      headers: ["www-authenticate": "Basic realm=\"\(spec.host)\", charset=\"UTF-8\""])
  }

  /// Returns whether the path is public, and no server could interpret it as a path that needs a login.
  fileprivate func isPublic(_ path: String, rule: Int) -> Bool {
    spec.paths[rule].isPublic && !table.mayBeRead(path, matching: rule) { !spec.paths[$0].isPublic }
  }
}

/// The request that asks an auth service whether a client's request may pass, in the form that Traefik and Caddy send.
struct ForwardAuthRequest {
  let backend: Backend
  let head: HTTPRequestHead
  /// The headers of the service's response, once it has approved the request.
  var approval: HTTPHeaders?
  private let identityHeaders: [String]

  /// - Parameter credentials: The client's `Authorization` values, which the target does not get if the service sets
  ///   its own.
  init(
    about request: HTTPRequestHead, from origin: Origin, credentials: [String], to service: AuthService,
    at backend: Backend
  ) {
    self.backend = backend
    identityHeaders = service.headers
    var subrequest = request
    subrequest.method = .get
    subrequest.path = service.path
    subrequest.query = nil
    var head = Forwarding.request(subrequest, rule: nil, origin: origin, length: 0, upgrades: false)
    head.headers.remove("authorization")
    for value in credentials { head.headers.add("authorization", value) }
    head.headers.add("x-forwarded-method", request.method.name)
    head.headers.add("x-forwarded-uri", Self.normalized(request.path) + (request.query.map { "?" + $0 } ?? ""))
    self.head = head
  }

  /// Copies the headers that identify the user from the service's approval to the request for the target.
  func addIdentity(to headers: inout HTTPHeaders) {
    for name in identityHeaders {
      for value in approval?.values(of: name) ?? [] { headers.add(name, value) }
    }
  }

  /// Returns the path without needless escapes and repeated slashes, which could get it past the service's rules.
  private static func normalized(_ path: String) -> String {
    var result: [UInt8] = []
    for byte in path.utf8 where byte != UInt8(ascii: "/") || result.last != byte { result.append(byte) }
    let pieces = result.split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
    return pieces.dropFirst().reduce(into: String(decoding: pieces[0], as: UTF8.self)) { text, piece in
      let escape = "%" + String(decoding: piece.prefix(2), as: UTF8.self)
      text += PercentCoding.decode(escape).map(PercentCoding.encode) ?? escape
      text += String(decoding: piece.dropFirst(2), as: UTF8.self)
    }
  }
}
