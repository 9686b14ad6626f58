import AgentService
import HTTP
import HTTPServer
import JSON
import Model

/// An error as OpenAI's API has it.
struct OpenAIError: Error {
  private static let types = [401: "authentication_error", 403: "permission_error", 429: "rate_limit_error"]
  private static let codes: [APIError.Code: String] = [
    .invalid: "invalid_value", .unauthenticated: "invalid_api_key", .rateLimited: "rate_limit_exceeded",
  ]

  var status: Int
  var message: String
  var code: String
  var parameter: String?
  /// Clients repeat a request after 408, 409, 429 and 5xx, unless they are told not to.
  var mayBeRepeated = false

  init(_ status: Int, _ message: String, code: String, parameter: String? = nil) {
    (self.status, self.message, self.code, self.parameter) = (status, message, code, parameter)
  }

  init(_ error: APIError) {
    self.init(
      error.code.httpStatus, error.message, code: Self.codes[error.code] ?? error.code.rawValue.lowercased(),
      parameter: error.code == .invalid ? error.field : nil)
    mayBeRepeated = error.code != .conflict && error.code != .unimplemented
  }

  /// - Parameter event: the `error` or `cancelled` that has ended a turn.
  init(ending event: JSON) {
    let reason = (event["error"] ?? event["message"]).text.printable(2000)
    switch (event["type"].text, event["code"].text) {
    case ("cancelled", _):
      self.init(
        409, "the turn was cancelled; it is not run again unasked, as it may have had effects", code: "cancelled")
    case (_, "context_too_long"): self.init(400, reason, code: "context_length_exceeded")
    case (_, "bad_request"): self.init(400, reason, code: "invalid_value")
    case (_, "rate_limited"): self.init(429, reason, code: "rate_limit_exceeded")
    default: self.init(502, "the turn has failed: " + reason, code: "turn_failed")
    }
  }

  static func unsupported(_ parameter: String, _ reason: String) -> OpenAIError {
    OpenAIError(400, "\(parameter) is not supported: \(reason)", code: "unsupported_parameter", parameter: parameter)
  }

  static func noResponse(_ id: String, parameter: String? = nil) -> OpenAIError {
    OpenAIError(
      parameter == nil ? 404 : 400, "the agent's record has no such response: \(id.prefix(200))",
      code: parameter == "previous_response_id" ? "previous_response_not_found" : "not_found", parameter: parameter)
  }

  var json: JSON {
    [
      "message": .string(message),
      "type": .string(Self.types[status] ?? (status >= 500 ? "server_error" : "invalid_request_error")),
      "param": parameter.map(JSON.string) ?? .null, "code": .string(code),
    ]
  }

  var response: HTTPResponse { replacing(HTTPResponse(status: HTTPStatus(status))) }

  /// The gateway's errors in this form; other responses as they are.
  static func enveloped(_ response: HTTPResponse) -> HTTPResponse {
    guard response.status.code >= 400, case .bytes(let bytes) = response.body,
      let error = (try? JSON.parse(bytes)).flatMap(APIError.init(envelope:))
    else { return response }
    return OpenAIError(error).replacing(response)
  }

  private func replacing(_ response: HTTPResponse) -> HTTPResponse {
    var response = response
    response.body = .bytes((["error": json] as JSON).bytes())
    response.headers.set("content-type", "application/json")
    if !mayBeRepeated { response.headers.set("x-should-retry", "false") }
    return response
  }
}
