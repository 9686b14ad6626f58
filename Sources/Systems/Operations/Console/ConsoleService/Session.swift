import Bytes
import Crypto
import Gateway
import JSON
import Model

/// A browser that is signed in.
struct Session: Sendable, Equatable {
  enum Method: String, Sendable { case ticket, token, provider }

  /// On what the session's rights rest.
  enum Basis: Sendable, Equatable {
    case credential(Credential)
    /// What the provider said at sign-in, and the user's tenure.
    case provider(issuer: String, roles: Set<String>, tenure: String? = nil)
  }

  /// Not secret: for listing and ending it.
  var id: String
  /// Of the cookie and the proof together.
  var secretHash: String
  var user: String
  var method: Method
  var basis: Basis
  /// Of the page, such as `http://127.0.0.1:7480`; the session is valid nowhere else.
  var origin: String
  var remote: String
  var browser: String
  var createdAt: Timestamp
  var usedAt: Timestamp
  var expiresAt: Timestamp

  /// As the API shows it.
  var json: JSON {
    [
      "id": .string(id), "user": .string(user), "method": .string(method.rawValue), "origin": .string(origin),
      "remote": .string(remote), "browser": .string(browser), "createdAt": .string(createdAt.description),
      "usedAt": .string(usedAt.description), "expiresAt": .string(expiresAt.description),
    ]
  }
}

/// Random texts that only their holder knows: the daemon keeps their hashes.
enum SessionSecret {
  static func make() -> String { Base64.encode(SecureRandom.bytes(32), .url) }
  static func hash(_ text: String) -> String { Hex.encode(Digest.sha256(text.utf8)) }
}

// MARK: The stored form

extension Session {
  var stored: JSON { json.with(["secretHash": .string(secretHash), "basis": basis.stored]) }

  init?(stored json: JSON) {
    guard let method = Method(rawValue: json["method"].text), let basis = json["basis"].flatMap(Basis.init(stored:)),
      let createdAt = Timestamp(json["createdAt"].text), let usedAt = Timestamp(json["usedAt"].text),
      let expiresAt = Timestamp(json["expiresAt"].text)
    else { return nil }
    self.init(
      id: json["id"].text, secretHash: json["secretHash"].text, user: json["user"].text, method: method, basis: basis,
      origin: json["origin"].text,
      remote: json["remote"].text, browser: json["browser"].text, createdAt: createdAt, usedAt: usedAt,
      expiresAt: expiresAt)
  }
}

extension Session.Basis {
  var stored: JSON {
    func list(_ roles: Set<String>) -> JSON { .array(roles.sorted().map { .string($0) }) }
    switch self {
    case .credential(.account(let uid)): return ["type": "account", "uid": .integer(Int64(uid))]
    case .credential(.userToken(let user, let id, let expiresAt)):
      return ["type": "userToken", "user": .string(user), "id": .string(id), "until": .integer(expiresAt.milliseconds)]
    case .credential(.issuerToken(let issuer, let user, let roles, let expiresAt)):
      return [
        "type": "issuerToken", "issuer": .string(issuer), "user": .string(user), "roles": list(roles),
        "until": .integer(expiresAt.milliseconds),
      ]
    case .credential(.certificate(let der)): return ["type": "certificate", "der": .string(Base64.encode(der))]
    case .provider(let issuer, let roles, let tenure):
      let json: JSON = ["type": "provider", "issuer": .string(issuer), "roles": list(roles)]
      return json.with(["tenure": tenure.map { .string($0) }])
    }
  }

  init?(stored json: JSON) {
    let (issuer, user, roles) = (json["issuer"].text, json["user"].text, Set(json["roles"].words))
    let until = Timestamp(milliseconds: json["until"].whole)
    switch json["type"].text {
    case "account":
      guard let uid = json["uid"]?.integerValue.flatMap({ UInt32(exactly: $0) }) else { return nil }
      self = .credential(.account(uid: uid))
    case "userToken": self = .credential(.userToken(user: user, id: json["id"].text, expiresAt: until))
    case "issuerToken": self = .credential(.issuerToken(issuer: issuer, user: user, roles: roles, expiresAt: until))
    case "certificate":
      guard let der = try? Base64.decode(json["der"].text) else { return nil }
      self = .credential(.certificate(der: der))
    case "provider": self = .provider(issuer: issuer, roles: roles, tenure: json["tenure"]?.stringValue)
    default: return nil
    }
  }
}
