import AutomataSchema
import HTTP
import JSON
import Model

/// Scheme, host and port of a URL.
public struct Origin: Sendable, Equatable {
  public let isSecure: Bool
  /// A name or an address, without brackets.
  public let host: String
  public let port: UInt16
  /// Host and port as they were written.
  public let authority: String

  /// Splits a URL whose scheme is `scheme` or, for TLS, that with an `s`, in any case.
  ///
  /// - Returns: `nil` for anything else, also for a URL with a user or password.
  static func split(
    _ url: String, scheme: String, ports: (plain: UInt16, secure: UInt16)
  ) -> (origin: Origin, rest: String)? {
    guard url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), let parts = AbsoluteURL(url) else { return nil }
    let writtenScheme = parts.scheme.lowercased()
    let isSecure = writtenScheme == scheme + "s"
    guard isSecure || writtenScheme == scheme, parts.userInfo == nil else { return nil }
    let server = HostAndPort(parts.authority)
    guard isHost(server.host), server.host.contains(":") == server.isBracketed,
      let port = server.port(default: isSecure ? ports.secure : ports.plain)
    else { return nil }
    return (Origin(isSecure: isSecure, host: server.host, port: port, authority: parts.authority), parts.tail)
  }

  static func isHost(_ text: some StringProtocol) -> Bool {
    !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._:".contains($0)) }
  }
}

/// A URL that is polled, or called with each value.
public struct HTTPTarget: Sendable, Equatable {
  private static let placeholder = "{value}"
  private static let ownHeaders = ["host", "content-length", "transfer-encoding", "connection", "upgrade"]

  public let origin: Origin
  /// Path and query.
  private let rest: String
  /// Whether the URL has `{value}` in its fragment, which is never sent. Stored wires may have such a URL.
  public let hasValueInFragment: Bool
  public let method: String
  public let headers: [String: String]
  public let secret: String?

  init(_ fields: End<V1.Wire.Spec.To.Http>) throws(APIError) {
    guard let (origin, rest) = Origin.split(fields.spec.url, scheme: "http", ports: (80, 443)) else {
      throw .invalid(
        fields.path + ".url", "is not a usable URL",
        accepted: "http[s]://HOST[:PORT]/PATH, percent-encoded; credentials belong in secret")
    }
    self.origin = origin
    let pathAndQuery = rest.prefix { $0 != "#" }
    self.rest = (pathAndQuery.hasPrefix("/") ? "" : "/") + pathAndQuery
    hasValueInFragment = rest[pathAndQuery.endIndex...].contains(Self.placeholder)
    method = fields.spec.method?.rawValue ?? (fields.isInbound ? "GET" : "POST")
    secret = try fields.name(.secret)
    let hasValue = rest.contains(Self.placeholder)
    if fields.isInbound ? hasValue : method == "GET" && !hasValue {
      throw .invalid(
        fields.path + ".url", hasValue ? "has {value}, which is for to" : "needs {value}, since GET has no body")
    }
    var headers: [String: String] = [:]
    var checked = HTTPHeaders()
    for header in fields.spec.headers.object.members {
      let (name, value) = (header.name.lowercased(), header.value.stringValue ?? "")
      guard !Self.ownHeaders.contains(name), checked.add(name, value) else {
        throw .invalid(
          "\(fields.path).headers.\(header.name.prefix(80))", "cannot be sent",
          accepted: "a header without control characters, other than " + Self.ownHeaders.joined(separator: ", "))
      }
      headers[name] = value
    }
    self.headers = headers
  }

  /// Path and query, with the value in place of `{value}`.
  public func path(value: String) throws(Misfit) -> String {
    guard rest.contains(Self.placeholder) else { return rest }
    guard value != ".", value != ".." else { throw Misfit(.string(value), "cannot be part of a URL") }
    return rest.split(separator: Self.placeholder, omittingEmptySubsequences: false)
      .joined(separator: PercentCoding.encode(value))
  }
}
