// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct ConsoleTicket: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(url: String, expiresAt: Timestamp, notice: String? = nil) {
      object = [:]
      object.add("url", url)
      object.add("expiresAt", expiresAt)
      object.add("notice", notice)
    }
    public enum Field: String, CaseIterable, Sendable { case url, expiresAt, notice }
    public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    /// Why a URL without TLS was not returned
    public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
  }
  /// `ticket`, or `token`, or `code` with `state` and `attempt`
  public struct ConsoleSignIn: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(ticket: String? = nil, token: String? = nil, code: String? = nil, state: String? = nil, attempt: String? = nil) {
      object = [:]
      object.add("ticket", ticket)
      object.add("token", token)
      object.add("code", code)
      object.add("state", state)
      object.add("attempt", attempt)
    }
    public enum Field: String, CaseIterable, Sendable { case ticket, token, code, state, attempt }
    public var ticket: String? { get { object.value("ticket") } set { object.set("ticket", newValue) } }
    public var token: String? { get { object.value("token") } set { object.set("token", newValue) } }
    public var code: String? { get { object.value("code") } set { object.set("code", newValue) } }
    public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
    public var attempt: String? { get { object.value("attempt") } set { object.set("attempt", newValue) } }
  }
  public struct ConsoleSession: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, user: String, method: String, origin: String, remote: String, browser: String, createdAt: Timestamp, usedAt: Timestamp, expiresAt: Timestamp, current: Bool) {
      object = [:]
      object.add("id", id)
      object.add("user", user)
      object.add("method", method)
      object.add("origin", origin)
      object.add("remote", remote)
      object.add("browser", browser)
      object.add("createdAt", createdAt)
      object.add("usedAt", usedAt)
      object.add("expiresAt", expiresAt)
      object.add("current", current)
    }
    public enum Field: String, CaseIterable, Sendable { case id, user, method, origin, remote, browser, createdAt, usedAt, expiresAt, current }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var user: String { get { object.value("user", or: nil) } set { object.set("user", newValue) } }
    public var method: String { get { object.value("method", or: nil) } set { object.set("method", newValue) } }
    public var origin: String { get { object.value("origin", or: nil) } set { object.set("origin", newValue) } }
    /// Client address that started the session
    public var remote: String { get { object.value("remote", or: nil) } set { object.set("remote", newValue) } }
    /// The browser's `User-Agent`
    public var browser: String { get { object.value("browser", or: nil) } set { object.set("browser", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var usedAt: Timestamp { get { object.value("usedAt", or: nil) } set { object.set("usedAt", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    /// Whether this is the session of the request
    public var current: Bool { get { object.value("current", or: nil) } set { object.set("current", newValue) } }
  }
  public struct DescribeSignInAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(provider: String? = nil) {
      object = [:]
      object.add("provider", provider)
    }
    public enum Field: String, CaseIterable, Sendable { case provider }
    public var provider: String? { get { object.value("provider") } set { object.set("provider", newValue) } }
  }
  public struct SignInAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(proof: String, session: V1.ConsoleSession) {
      object = [:]
      object.add("proof", proof)
      object.add("session", session)
    }
    public enum Field: String, CaseIterable, Sendable { case proof, session }
    /// For the header `Aether-Proof`
    public var proof: String { get { object.value("proof", or: nil) } set { object.set("proof", newValue) } }
    public var session: V1.ConsoleSession { get { object.value("session", or: nil) } set { object.set("session", newValue) } }
  }
  public struct BeginSignInAtProviderAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(url: String, attempt: String) {
      object = [:]
      object.add("url", url)
      object.add("attempt", attempt)
    }
    public enum Field: String, CaseIterable, Sendable { case url, attempt }
    public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
    public var attempt: String { get { object.value("attempt", or: nil) } set { object.set("attempt", newValue) } }
  }
  public struct ListConsoleSessionsAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.ConsoleSession]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.ConsoleSession] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct EndConsoleSessionAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String) {
      object = [:]
      object.add("id", id)
    }
    public enum Field: String, CaseIterable, Sendable { case id }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
  }
}
