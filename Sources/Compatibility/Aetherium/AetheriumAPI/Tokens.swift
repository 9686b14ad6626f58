import Bytes
import Crypto
import Gateway
import HTTPServer
import JSON
import Model
import System

enum Role: String, Sendable { case `operator`, server }

/// Aetherium's own kinds of tokens. There are none unless the configuration names files with their secrets.
struct Tokens: Sendable {
  private static let secretBytesMin = 16

  /// The user whom they stand for.
  private var user = ""
  private var fixed: [Role: Secret] = [:]
  private var signingKey: Secret?

  init() {}

  init(_ reader: inout FieldReader) throws(APIError) {
    func secret(_ name: String) throws(APIError) -> Secret? {
      guard let path = try reader.optionalString(name) else { return nil }
      var bytes: [UInt8]
      do { bytes = try Files.read(path, limit: 4096) } catch {
        throw .invalid(reader.path(name), "cannot be read: \(error)")
      }
      while let last = bytes.last, last <= 0x20 { bytes.removeLast() }
      guard bytes.count >= Self.secretBytesMin else {
        throw .invalid(reader.path(name), "has \(bytes.count) bytes", accepted: "at least \(Self.secretBytesMin)")
      }
      return Secret(bytes)
    }
    fixed[.operator] = try secret("operatorTokenFile")
    fixed[.server] = try secret("serverTokenFile")
    signingKey = try secret("signingKeyFile")
    user = try reader.optionalString("user") ?? ""
    guard user.isEmpty == (fixed.isEmpty && signingKey == nil) else {
      throw .invalid(
        reader.path("user"), user.isEmpty ? "is missing" : "has no effect without a file of a token or key",
        accepted: "the user whom those tokens stand for")
    }
  }

  /// - Returns: `nil` for a token that is none of these, and so may be one of the daemon's.
  func caller(_ token: String, as role: Role) throws(APIError) -> Caller? {
    let never = Timestamp.now() + .seconds(3650 * 86_400)
    if fixed[role] == Secret(token.utf8) { return Caller(user: user, expiresAt: never) }
    let parts = token.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 3, parts[0] == "v1" else { return nil }
    guard let signingKey, let signature = try? Hex.decode(parts[2].lowercased()),
      constantTimeEqual(signature, hmacSHA256(parts[1].utf8, key: signingKey)),
      let claims = try? JSON.parse(Base64.decode(String(parts[1]), .url)), claims["role"].text == role.rawValue
    else { throw APIError(.unauthenticated, "the token is not valid") }
    guard let expiry = claims["exp"] else { return Caller(user: user, expiresAt: never) }
    let seconds = min(max(expiry.doubleValue ?? 0, 0), Double(never.milliseconds / 1000))
    let expiresAt = Timestamp(milliseconds: Int64(seconds) * 1000)
    guard expiresAt > .now() else { throw APIError(.unauthenticated, "the token has expired", cause: .expired) }
    return Caller(user: user, expiresAt: expiresAt)
  }
}

/// Passes what one connection asks through the gateway, for rate limit, quota and audit.
struct Entrance: Sendable {
  let gateway: Gateway
  let tokens: Tokens
  let peer: HTTPPeer

  func call<Value: Sendable>(
    _ name: String, token: String, as role: Role, isStream: Bool = false,
    _ body: @escaping @Sendable (Caller) async throws -> Value
  ) async throws(APIError) -> Value {
    let identify: @Sendable () throws(APIError) -> Caller = { [tokens] () throws(APIError) in
      guard let caller = try tokens.caller(token, as: role) else {
        throw APIError(.unauthenticated, "the token is not valid")
      }
      return caller
    }
    let isForeign = token.hasPrefix("v1.") || (try? identify()) != nil
    return try await gateway.call(
      "/socket/websocket/" + name, from: peer, authorization: isForeign ? nil : "Bearer " + token,
      admission: isForeign ? .session(identify) : nil, isStream: isStream, body)
  }
}
