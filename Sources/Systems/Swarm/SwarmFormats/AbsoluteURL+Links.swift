import HTTP

extension AbsoluteURL {
  /// Parses the URL of a feed, or a link in one. The result is normalized, and has no user or password.
  ///
  /// - Returns: `nil` for schemes other than `http` and `https`, for a URL without a host, and for one with spaces,
  ///   control characters or backslashes, which other parsers may read differently.
  public init?(link text: String) {
    let isUnambiguous = text.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F && $0 != UInt8(ascii: "\\") }
    guard isUnambiguous, let url = AbsoluteURL(text), !url.authority.isEmpty else { return nil }
    self = url.normalized
    guard isHTTPOrHTTPS else { return nil }
    userInfo = nil
  }

  /// Returns the URL without the query parameters that `source` has too, because a feed may repeat the key with which
  /// it was requested in its links.
  func removingParameters(of source: AbsoluteURL) -> AbsoluteURL {
    let sourceParameters = source.parameters
    let remaining = parameters.filter { !sourceParameters.contains($0) }
    var url = self
    url.query = remaining.isEmpty ? nil : remaining.joined(separator: "&")
    return url
  }

  private var parameters: [String] {
    (query ?? "").utf8.split(separator: UInt8(ascii: "&")).map { String(decoding: $0, as: UTF8.self) }
  }
}
