import Bytes
import ComposeFormat
import ComposeSchema
import Crypto
import Gateway
import HTTP
import Model
import OperationsSchema
import Secrets

typealias GitSettings = V1.Project.Spec.Git

extension GitSettings {
  private static let intervalMin = Duration.seconds(5)
  private static let intervalMax = Duration.seconds(30 * 86_400)

  /// The name of the reference to fetch.
  var ref: String { branch.map { "refs/heads/" + $0 } ?? "HEAD" }

  /// Returns the parsed URL. Errors do not quote it, since it may have a password.
  func address() throws(APIError) -> AbsoluteURL {
    guard let parsed = AbsoluteURL(url), parsed.isHTTPOrHTTPS, !parsed.authority.isEmpty,
      url.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
    else {
      throw .invalid("spec.git.url", "is not an HTTP URL", accepted: "https://HOST/PATH; SSH is not supported")
    }
    guard parsed.userInfo == nil, parsed.query == nil, parsed.fragment == nil else {
      throw .invalid(
        "spec.git.url", "has a login, a query or a fragment",
        accepted: "https://HOST/PATH, with the login in a secret and the branch in its own field")
    }
    return parsed.normalized
  }

  /// Validates what the schema cannot.
  func check() throws(APIError) {
    _ = try address()
    if let branch, branch.contains("..") || !branch.utf8.allSatisfy({ $0 > 0x20 && !"~^:?*[\\".utf8.contains($0) }) {
      throw .invalid("spec.git.branch", "is \"\(branch.prefix(80))\"", accepted: "the name of a branch, such as main")
    }
    for path in files where Paths.resolved(path) != "/" + path || path.contains(":") || path == "-" {
      throw .invalid(
        "spec.git.files", "has \"\(path.prefix(80))\"",
        accepted: "paths in the repository without . and .. as parts, such as deploy/compose.yaml")
    }
    guard interval == .zero ? webhookSecret != nil : (Self.intervalMin...Self.intervalMax).contains(interval) else {
      throw .invalid("spec.git.interval", "is out of range", accepted: "5s to 720h, or 0 with a webhook")
    }
  }
}

/// Reads the secrets of a followed repository for a caller, who must be allowed to read them.
struct GitSecrets: Sendable {
  private static let tokenBytesMin = 16

  private let settings: GitSettings
  private let caller: Caller
  private let gateway: Gateway
  private let source: any SecretSource

  init(_ settings: GitSettings, for caller: Caller, _ gateway: Gateway, _ source: any SecretSource) {
    self.settings = settings
    self.caller = caller
    self.gateway = gateway
    self.source = source
  }

  /// Throws unless all secrets exist and have the values that they need.
  func check() async throws {
    _ = try await authorization()
    _ = try await variables()
    guard let name = settings.webhookSecret, Self.webhookToken(in: try await values(of: name)) == nil else { return }
    throw APIError.invalid(
      "spec.git.webhookSecret", "names a secret without a usable token",
      accepted: "a secret whose value token has at least \(Self.tokenBytesMin) bytes")
  }

  /// Returns the `Authorization` header for the repository, or `nil` if it has no login.
  func authorization() async throws -> String? {
    guard let name = settings.secret else { return nil }
    let values = try await values(of: name)
    guard let password = values["password"] ?? values["token"] else {
      throw APIError.invalid(
        "spec.git.secret", "names a secret without a login", accepted: "the value token, or username and password")
    }
    let user = values["username"].map(Self.line) ?? Array("x-access-token".utf8)
    return "Basic " + Base64.encode(user + ":".utf8 + Self.line(password))
  }

  func variables() async throws -> [String: String] {
    guard let name = settings.variablesSecret else { return [:] }
    return try await values(of: name).mapValues { String(decoding: $0.exposed(), as: UTF8.self) }
  }

  /// Returns the token of a webhook, unless it is missing or too short.
  static func webhookToken(in values: [String: Secret]) -> Secret? {
    values["token"].map(line).flatMap { $0.count >= tokenBytesMin ? Secret($0) : nil }
  }

  /// Returns a value without the byte order mark and the final line break that it may have if it came from a file.
  private static func line(_ value: Secret) -> [UInt8] {
    var bytes = Array(value.exposed().trimmingPrefix([0xEF, 0xBB, 0xBF]))
    while bytes.last == UInt8(ascii: "\n") || bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
    return bytes
  }

  private func values(of name: String) async throws -> [String: Secret] {
    try gateway.authorize(.get, kind: V1.Secret.kind, name: name, by: caller)
    try await gateway.requireApproval(toAccess: V1.Secret.key(owner: caller.user, name: name), by: caller)
    return try await source.secret(name, owner: caller.user)
  }
}
