import Bytes
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Secrets

/// A caller's credential, encrypted so that it is valid only below one path. It is needed because E2B's SDKs send no
/// API key with the files of a build or a volume. A ticket stops working when its credential does.
enum E2BTicket {
  private static let prefix = "e2bt_"
  private static let credentialHeaders = ["authorization", "aether-owner"]

  /// Returns a ticket that holds the credential of `request`.
  ///
  /// - Parameter path: The path below which the ticket is valid. It has three segments, such as
  ///   `/e2b/volumecontent/ID`.
  static func make(for path: String, lifetime: Duration? = nil, _ request: HTTPRequest, _ gateway: Gateway) throws
    -> String
  {
    guard request.headers["authorization"] != nil else {
      throw APIError(.unauthenticated, "this route needs an API key")
    }
    var claim = JSONObject(credentialHeaders.compactMap { name in request.headers[name].map { (name, .string($0)) } })
    claim["until"] = lifetime.map { .integer((Timestamp.now() + $0).milliseconds) }
    let sealed = try keys(gateway).seal(Secret(JSON.object(claim).bytes()), in: field(path))
    return prefix + Hex.encode(Array(sealed.utf8))
  }

  /// Replaces a ticket in the request with the credential that it holds. An invalid or expired ticket leaves the
  /// request without a credential.
  static func redeem(in request: inout HTTPRequest, _ gateway: Gateway) {
    let bearer = request.headers["authorization"].map { String($0.trimmingPrefix("Bearer ")) }
    guard let ticket = request.query("ticket").first ?? bearer, ticket.hasPrefix(prefix) else { return }
    for name in credentialHeaders { request.head.headers.remove(name) }
    let path = request.path.split(separator: "/", omittingEmptySubsequences: false).prefix(4).joined(separator: "/")
    guard let sealed = try? Hex.decode(ticket.utf8.dropFirst(prefix.count)),
      let text = try? keys(gateway).open(String(decoding: sealed, as: UTF8.self), in: field(path)),
      let claim = try? JSON.parse(text.exposed()),
      claim["until"]?.integerValue ?? .max > Timestamp.now().milliseconds
    else { return }
    for name in credentialHeaders { if let value = claim[name]?.stringValue { request.head.headers.set(name, value) } }
  }

  /// Returns the context that binds an encrypted ticket to its path.
  private static func field(_ path: String) -> SealedField {
    SealedField(path, of: ResourceKey(owner: "", kind: "E2BTicket", name: ""))
  }

  private static func keys(_ gateway: Gateway) throws(APIError) -> SecretKeys {
    guard let keys = gateway.service((any SecretKeeper).self)?.keys else {
      throw APIError(.internal, "the daemon has no keys for secrets")
    }
    return keys
  }
}
