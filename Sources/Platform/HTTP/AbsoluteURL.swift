/// A URL of the form `SCHEME://[USER@]HOST[:PORT][/PATH][?QUERY][#FRAGMENT]`, split as in RFC 3986 section 3.
///
/// All parts are kept as they were written: nothing is decoded, and only the scheme is validated. Each caller decides
/// which schemes and characters it accepts, and whether it accepts user information.
public struct AbsoluteURL: Sendable, Hashable, CustomStringConvertible {
  public var scheme: String
  /// The text before the last `@` of the authority, such as `USER:PASSWORD`.
  public var userInfo: String?
  /// The host and port, without the user information. ``HostAndPort`` splits them.
  public var authority: String
  /// The path, which is empty or begins with a slash.
  public var path: String
  /// The query, without its `?`.
  public var query: String?
  /// The fragment, without its `#`.
  public var fragment: String?

  public init(scheme: String, authority: String, path: String = "") {
    self.scheme = scheme
    self.authority = authority
    self.path = path
  }

  /// Splits a URL. Returns `nil` if the text does not begin with a scheme and `://`.
  public init?(_ text: some StringProtocol) {
    // The text is split as bytes, because a combining character after a delimiter would hide it among characters.
    var rest = Array(text.utf8)[...]
    let schemeBytes = rest.prefix { PercentCoding.isAlphanumeric($0) || "+-.".utf8.contains($0) }
    rest.removeFirst(schemeBytes.count)
    guard !schemeBytes.isEmpty, rest.starts(with: "://".utf8) else { return nil }
    rest.removeFirst("://".utf8.count)
    scheme = String(decoding: schemeBytes, as: UTF8.self)

    fragment = rest.removeSuffix(from: "#")
    query = rest.removeSuffix(from: "?")
    path = rest.removeSuffix(from: "/").map { "/" + $0 } ?? ""
    if let separator = rest.lastIndex(of: UInt8(ascii: "@")) {
      userInfo = String(decoding: rest[..<separator], as: UTF8.self)
      rest = rest[(separator + 1)...]
    }
    authority = String(decoding: rest, as: UTF8.self)
  }

  /// The whole URL, including any password in its user information.
  public var description: String { scheme + "://" + (userInfo.map { $0 + "@" } ?? "") + authority + tail }

  /// The scheme, host and port as they were written.
  public var origin: String { scheme + "://" + authority }

  /// Everything after the authority: the path, the query and the fragment.
  public var tail: String { path + querySuffix + (fragment.map { "#" + $0 } ?? "") }

  /// The target of an HTTP request for this URL: the path, or `/` if it is empty, and the query.
  public var requestTarget: String { (path.isEmpty ? "/" : path) + querySuffix }

  private var querySuffix: String { query.map { "?" + $0 } ?? "" }

  /// Whether the scheme is `http` or `https`, in lower case.
  public var isHTTPOrHTTPS: Bool { scheme == "http" || isHTTPS }

  /// Whether the scheme is `https`, in lower case.
  public var isHTTPS: Bool { scheme == "https" }

  /// Whether the URL is `http://HOST:PORT`, alone or followed by a path, where the host is `127.0.0.1`, `localhost` or
  /// `[::1]`.
  public var isLoopbackHTTP: Bool {
    guard scheme == "http", userInfo == nil, tail.isEmpty || !path.isEmpty else { return false }
    let server = HostAndPort(authority)
    let loopbackHosts = server.isBracketed ? ["::1"] : ["127.0.0.1", "localhost"]
    return loopbackHosts.contains(server.host) && server.writtenPort != nil
  }

  /// The URL with its scheme and host in lower case, and without the default port of `http` or `https`.
  public var normalized: AbsoluteURL {
    var url = self
    url.scheme = scheme.lowercased()
    url.authority = authority.lowercased()
    let defaultPort = url.isHTTPS ? ":443" : ":80"
    if url.isHTTPOrHTTPS, url.authority.hasSuffix(defaultPort) { url.authority.removeLast(defaultPort.count) }
    return url
  }

  public func hasSameOrigin(as other: AbsoluteURL) -> Bool { normalized.origin == other.normalized.origin }

  /// Adds percent-encoded `NAME=VALUE` pairs to the end of the query.
  public mutating func appendToQuery(_ pairs: String) { query = (query.map { $0 + "&" } ?? "") + pairs }

  /// Returns the URL that a reference, such as the `Location` of a redirect, stands for (RFC 3986 section 5.2).
  ///
  /// The result never inherits the user information. Dot segments are left for the server to resolve. A reference
  /// counts as absolute only if `://` follows its scheme, so `sha256:ab` is a relative path. An empty reference stands
  /// for the folder of this URL.
  public func resolving(_ reference: String) -> AbsoluteURL? {
    if let absolute = AbsoluteURL(reference) { return absolute }
    if reference.utf8.starts(with: "//".utf8) { return AbsoluteURL(scheme + ":" + reference) }
    switch reference.utf8.first {
    case UInt8(ascii: "/"): return AbsoluteURL(origin + reference)
    case UInt8(ascii: "?"): return AbsoluteURL(origin + path + reference)
    default:
      let lastSlash = path.utf8.lastIndex(of: UInt8(ascii: "/")) ?? path.startIndex
      let folder = String(decoding: path.utf8[..<lastSlash], as: UTF8.self)
      return AbsoluteURL(origin + folder + "/" + reference)
    }
  }
}

extension ArraySlice<UInt8> {
  /// Removes the first `delimiter` and all that follows it. Returns what followed, or `nil` if there is no delimiter.
  fileprivate mutating func removeSuffix(from delimiter: Unicode.Scalar) -> String? {
    guard let index = firstIndex(of: UInt8(ascii: delimiter)) else { return nil }
    let suffix = String(decoding: self[(index + 1)...], as: UTF8.self)
    self = self[..<index]
    return suffix
  }
}
