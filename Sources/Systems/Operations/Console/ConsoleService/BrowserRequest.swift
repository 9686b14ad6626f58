import HTTP
import HTTPServer
import Model

/// What a browser's request says about its page and its session.
///
/// Browsers send a cookie to every port of its host, and so to workloads. The other half of a session's secret, the
/// proof, is in the storage of the page's origin, and only that page's scripts add it to a request.
struct BrowserRequest: Sendable {
  static let proofHeader = "aether-proof"

  private let head: HTTPRequestHead
  private let isSecure: Bool

  init(_ request: HTTPRequest, _ context: HTTPContext) { (head, isSecure) = (request.head, context.peer.isSecure) }

  /// To which the request was sent.
  var origin: String { "\(isSecure ? "https" : "http")://\(head.authority.lowercased().prefix(260))" }

  /// With the port, so that the daemons of one host do not replace each other's cookies.
  private var cookieName: String {
    let port = head.authority.split(separator: ":").last.flatMap { UInt16($0) } ?? (isSecure ? 443 : 80)
    return "\(isSecure ? "__Host-" : "")aether-session-\(port)"
  }

  static func hash(cookie: String, proof: String) -> String { SessionSecret.hash("\(cookie) \(proof)") }

  /// The sessions that its cookies (`ID.SECRET`) name. Other ports of the host can add cookies of the same name.
  var claims: [(id: String, secretHash: String)] {
    guard let proof = head.headers[Self.proofHeader] else { return [] }
    let start = cookieName + "="
    let pairs: [Substring] = head.headers.values(of: "cookie").flatMap { $0.split(whereSeparator: "; ".contains) }
    let own: [Substring] = pairs.filter { $0.hasPrefix(start) }.suffix(8)
    return own.map { pair in
      let cookie = String(pair.dropFirst(start.count))
      return (String(cookie.prefix { $0 != "." }), Self.hash(cookie: cookie, proof: proof))
    }
  }

  /// The value of `Set-Cookie`.
  func cookie(_ value: String, for lifetime: Duration) -> String {
    "\(cookieName)=\(value); Path=/; Max-Age=\(lifetime.components.seconds); HttpOnly; SameSite=Strict"
      + (isSecure ? "; Secure" : "")
  }

  /// Other ports of a host are the same site, so SameSite does not keep their pages out.
  func requireOwnOrigin() throws(APIError) {
    let site = head.headers["sec-fetch-site"] ?? "same-origin"
    guard head.headers["origin"].map({ $0.lowercased() == origin }) ?? (site == "same-origin") else {
      throw APIError(.forbidden, "only the console's own pages can use its sessions", field: "Origin")
    }
  }
}
