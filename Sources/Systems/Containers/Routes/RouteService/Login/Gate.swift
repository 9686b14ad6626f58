import HTTP
import HTTPServer

/// What a request has to pass before it goes to its target. No I/O.
enum Gate {
  case open
  /// The password is known to be right.
  case user(String)
  case password(PasswordAttempt, PasswordCheck)
  case question(AuthQuestion)

  /// Some servers and auth services believe these rather than the request line.
  private static let overrides = ["x-original-method", "x-original-uri", "x-original-url", "x-rewrite-url"]

  /// Also takes from the request what only the login may say, on public paths too.
  ///
  /// - Parameter rule: the index of the path that the request matches.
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
    Self.remove(Self.overrides + (login.service?.headers ?? []), from: &request.headers)
    if site.isPublic(request.path, rule: rule) {
      self = .open
    } else if let service = login.service, let backend = site.backends.last {
      self = .question(AuthQuestion(about: request, from: origin, credentials: credentials, to: service, at: backend))
    } else {
      guard let check = site.passwords else { throw HTTPFailure(.serviceUnavailable, "the login is not available") }
      guard let attempt = PasswordAttempt(request.headers, from: origin.client) else { throw site.challenge }
      request.headers.remove("authorization")
      self = check.knows(attempt) ? .user(attempt.user) : .password(attempt, check)
    }
  }

  /// CGI and its heirs turn all punctuation in a name into `_`.
  private static func remove(_ names: [String], from headers: inout HTTPHeaders) {
    func folded(_ byte: UInt8) -> UInt8 {
      (0x61...0x7A).contains(byte) || (0x30...0x39).contains(byte) ? byte : UInt8(ascii: "-")
    }
    headers.removeAll { name in
      name.starts(with: "x-forwarded".utf8) { folded($0) == $1 }
        || names.contains { name.elementsEqual($0.utf8) { folded($0) == folded($1) } }
    }
  }
}

extension Site {
  var challenge: HTTPFailure {
    HTTPFailure(
      .unauthorized, "this route needs a user name and password",
      headers: ["www-authenticate": "Basic realm=\"\(spec.host)\", charset=\"UTF-8\""])
  }

  fileprivate func isPublic(_ path: String, rule: Int) -> Bool {
    spec.paths[rule].isPublic && !table.mayBeRead(path, matching: rule) { !spec.paths[$0].isPublic }
  }
}

/// The request that asks an auth service about another, as Traefik and Caddy send it.
struct AuthQuestion {
  let backend: Backend
  let head: HTTPRequestHead
  /// The headers of the service's response, once that has let the request pass.
  var approval: HTTPHeaders?
  private let identityHeaders: [String]

  /// - Parameter credentials: the client's `Authorization`, which the target does not get if the service sets its own.
  init(
    about request: HTTPRequestHead, from origin: Origin, credentials: [String], to service: AuthService,
    at backend: Backend
  ) {
    self.backend = backend
    identityHeaders = service.headers
    var asked = request
    asked.method = .get
    asked.path = service.path
    asked.query = nil
    var head = Forwarding.request(asked, rule: nil, origin: origin, length: 0, upgrades: false)
    head.headers.remove("authorization")
    for value in credentials { head.headers.add("authorization", value) }
    head.headers.add("x-forwarded-method", request.method.name)
    head.headers.add("x-forwarded-uri", Self.normalized(request.path) + (request.query.map { "?" + $0 } ?? ""))
    self.head = head
  }

  func addIdentity(to headers: inout HTTPHeaders) {
    for name in identityHeaders {
      for value in approval?.values(of: name) ?? [] { headers.add(name, value) }
    }
  }

  /// Without needless escapes and repeated slashes, which would get a path past the service's rules for it.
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
