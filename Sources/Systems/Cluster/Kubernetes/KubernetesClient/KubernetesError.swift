import HTTPClient
import JSON

/// A `Status` of the API server, or why there was no answer.
public struct KubernetesError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The HTTP status; 0 without an answer.
  public var code: Int
  /// The server's, such as `AlreadyExists` or `Conflict`; or `Configuration`, `Unreachable`, `Cancelled`, `BadAnswer`.
  public var reason: String
  public var message: String
  /// `causes`, `retryAfterSeconds` and the like.
  public var details: JSON = [:]

  public init(code: Int = 0, reason: String, _ message: String) {
    (self.code, self.reason, self.message) = (code, reason, message)
  }

  /// - Parameter body: a `Status`, or whatever a proxy on the way has answered.
  init(code: Int, body: [UInt8]) {
    if let status = try? JSON.parse(body), status["kind"].text == "Status" {
      self.init(status: status)
      self.code = code
    } else {
      let text = String(decoding: body.prefix(300), as: UTF8.self).split(whereSeparator: \.isWhitespace)
      self.init(code: code, reason: "", "status \(code): \(text.joined(separator: " "))")
    }
  }

  init(status: JSON) {
    self.init(code: Int(status["code"].whole), reason: status["reason"].text, status["message"].text)
    details = status["details"] ?? [:]
  }

  init(_ error: HTTPClientError) {
    self.init(reason: error.kind == .cancelled ? "Cancelled" : "Unreachable", error.message)
  }

  static let cancelled = KubernetesError(reason: "Cancelled", "the request was cancelled")
  static func configuration(_ message: String) -> Self { Self(reason: "Configuration", message) }
  static func badAnswer(_ message: String) -> Self { Self(reason: "BadAnswer", message) }

  public var description: String { message }
  public var isNotFound: Bool { code == 404 }
  public var isAlreadyExists: Bool { code == 409 && reason == "AlreadyExists" }
  /// The object has changed, or a precondition does not hold.
  public var isConflict: Bool { code == 409 && !isAlreadyExists }
  /// Kubernetes has no reason of its own for it.
  public var isOverQuota: Bool { message.contains("quota") }
  /// Whether the same request may succeed later without anybody changing anything.
  public var isTransient: Bool { reason == "Unreachable" || code == 429 || code >= 500 }

  /// The resource version is older than the server's history, or, after etcd was restored, newer.
  var needsList: Bool {
    code == 410 || details["causes"].items.contains { $0["reason"].text == "ResourceVersionTooLarge" }
  }
}
