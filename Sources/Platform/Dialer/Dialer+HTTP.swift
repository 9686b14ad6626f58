import HTTP
import HTTPClient
import Net

extension Dialer {
  /// Changes the options of one request so that it can only connect where the scope allows. Redirects are turned off,
  /// because each target needs its own check.
  ///
  /// - Parameter authority: The `HOST` or `HOST:PORT` of the request, exactly as in its URL.
  public func confine(_ options: inout HTTPClient.Options, to authority: String, isSecure: Bool, _ scope: Scope)
    async throws(HTTPClientError)
  {
    guard let (host, port) = Self.split(authority, standard: isSecure ? 443 : 80) else {
      throw HTTPClientError(.invalidRequest, "\(authority.prefix(80)) is no host, or host and port")
    }
    options.redirectsMax = 0
    options.tls.authority = options.tls.authority ?? authorities.map(HTTPClient.PEM.file)
    do {
      // A proxy that the caller has chosen gets all requests. The host is still checked if it can be resolved here.
      guard options.proxy == nil else {
        if let resolved = try? await Resolver.addresses(of: host, port: port, by: .now + .seconds(2)) {
          _ = try allowed(resolved, scope)
        }
        return
      }
      try await route(to: host, port: port, scope).lead(&options, to: host, port: port)
    } catch { throw HTTPClientError(error is Refusal ? .invalidRequest : .nameResolution, "\(authority): \(error)") }
  }

  /// Returns the request with options that let it connect only where the scope allows.
  public func confined(_ request: HTTPClient.Request, _ options: HTTPClient.Options, _ scope: Scope)
    async throws(HTTPClientError) -> HTTPClient.Request
  {
    var options = options
    let url = request.url
    try await confine(&options, to: Self.authority(of: url), isSecure: url.lowercased().hasPrefix("https:"), scope)
    var request = request
    request.options = options
    return request
  }

  /// Returns the proxy for a URL that the administrator has chosen, or `nil` if the URL is reached directly.
  ///
  /// - Throws: A ``Refusal`` if the host is in `outbound.deny`.
  public func proxyURL(for url: String) async throws(Refusal) -> String? {
    if !denied.isEmpty, let (host, port) = Self.split(AbsoluteURL(url)?.authority ?? "", standard: 443),
      let resolved = try? await Resolver.addresses(of: host, port: port, by: .now + .seconds(2)),
      resolved.compactMap({ IPNetwork($0.host) }).contains(where: denies)
    {
      throw Refusal(description: "\(host) is in outbound.deny of the daemon's configuration")
    }
    guard proxy != nil else { return nil }
    return try? await confined(.init("GET", url), .init(), .init(.node)).options?.proxy
  }

  /// Returns the `HOST` or `HOST:PORT` of a URL, without its user information. The result is empty if the text is not
  /// a URL, or if it has several `@` before the host, since parsers disagree about which one counts.
  private static func authority(of text: String) -> String {
    guard let url = AbsoluteURL(text), url.userInfo?.utf8.contains(UInt8(ascii: "@")) != true else { return "" }
    return url.authority
  }

  /// Puts an IPv6 address in brackets, as a URL needs it. Other hosts are returned unchanged.
  public static func bracketed(_ host: String) -> String { host.contains(":") ? "[\(host)]" : host }

  /// Splits an authority into its host and port. Returns `nil` for anything that another URL parser might read
  /// differently.
  ///
  /// - Parameter standard: The port to use if the authority has none.
  public static func split(_ authority: String, standard: UInt16) -> (host: String, port: UInt16)? {
    let parts = HostAndPort(authority)
    guard let port = parts.port(default: standard) else { return nil }
    let host = parts.host
    let isBracketed = parts.isBracketed
    guard (1...253).contains(host.count), !isBracketed || IPNetwork(host) != nil,
      host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber) || (isBracketed ? ":." : "-._").contains($0) })
    else { return nil }
    return (host, port)
  }
}

extension Dialer.Route {
  /// Sets the options that make libcurl take this route.
  public func lead(_ options: inout HTTPClient.Options, to host: String, port: UInt16) {
    switch self {
    case .direct(let addresses):
      let list = addresses.map { Dialer.bracketed($0.host) }.joined(separator: ",")
      options.resolved = IPNetwork(host) == nil ? "\(host):\(port):\(list)" : nil
    case .through(let proxy):
      let percentEncoded = proxy.credentials?.split(separator: ":", maxSplits: 1).map {
        PercentCoding.encode(String($0))
      }
      let userInfo: String = percentEncoded.map { $0.joined(separator: ":") + "@" } ?? ""
      options.proxy = "http://\(userInfo)\(Dialer.bracketed(proxy.host)):\(proxy.port)"
    }
  }
}

extension HTTPClient {
  /// Returns the request with the daemon's proxy and CAs. It is for URLs that the administrator has chosen, so the
  /// destination is not restricted.
  public func outbound(_ request: Request) async -> Request {
    var request = request
    var requestOptions = request.options ?? options
    let dialer = Dialer.shared
    requestOptions.tls.authority = requestOptions.tls.authority ?? dialer.authorities.map(PEM.file)
    if dialer.proxy != nil {
      requestOptions.proxy = try? await dialer.confined(request, requestOptions, .init(.node)).options?.proxy
    }
    request.options = requestOptions
    return request
  }
}
