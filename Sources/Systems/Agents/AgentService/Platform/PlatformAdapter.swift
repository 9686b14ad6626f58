import Gateway
import HTTP
import HTTPServer
import JSON

/// The conventions of Aura Swarm's gateway, around its routes: error envelope, CORS, and what needs no token.
enum PlatformAdapter {
  /// Browsers cannot set headers of a WebSocket; they offer this subprotocol, and `bearer.TOKEN` as another.
  static let subprotocol = "aether.chat.v1"
  /// The field of errors that mean `agent_unavailable`.
  static let agentField = "agent"
  private static let ownRoutes: Set<Substring> = [
    "chat", "checkpoints", "control", "events", "exec", "file", "files", "openai", "port-forward", "ports", "record",
    "rollback",
    "state", "task",
    "usage",
  ]
  private static let codes = [
    400: "bad_request", 401: "unauthorized", 403: "forbidden", 404: "not_found", 409: "conflict", 429: "rate_limited",
    503: "agent_unavailable",
  ]

  @Sendable static func adapt(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    let path = request.path
    if path.hasPrefix(PortTicket.prefix) { return try await PortTicket.admit(request, context, next) }
    guard
      path == "/health" || path.hasPrefix("/v1/agents") || path.hasPrefix("/v1/sessions")
        || path.hasPrefix("/internal/")
    else {
      return try await next(request, context)
    }
    var (request, context) = (request, context)
    let offered = request.headers.values(of: "sec-websocket-protocol").flatMap { $0.split { $0 == "," || $0 == " " } }
    if let token = offered.first(where: { $0.hasPrefix("bearer.") }) {
      request.head.headers.set("authorization", "Bearer " + token.trimmingPrefix("bearer."))
    }
    if path == "/health" { context[Admission.self] = .open }
    let route = path.split(separator: "/", omittingEmptySubsequences: false).dropFirst(4).first ?? ""
    if ownRoutes.contains(route) || route == "logs" && request.asksForLines { return try await next(request, context) }

    var response: HTTPResponse
    if request.method == .options {
      response = .preflight
    } else if route == "ws", request.method == .get, !request.headers.contains("upgrade", token: "websocket") {
      response = enveloped(.json(["error": ["message": "a WebSocket upgrade is required"]], status: .badRequest))
    } else {
      if request.headers["authorization"]?.hasPrefix("Bearer ") == false {
        request.head.headers.set("authorization", "malformed")
      }
      response = enveloped(try await next(request, context))
    }
    // Only tokens work from other origins, and browsers do not add those by themselves.
    response.headers.set("access-control-allow-origin", "*")
    return response
  }

  /// Where the platform's message is fixed, the header `aether-reason` has the cause.
  private static func enveloped(_ response: HTTPResponse) -> HTTPResponse {
    guard response.status.code >= 400, case .bytes(let bytes) = response.body,
      let error = (try? JSON.parse(bytes))?["error"]
    else { return response }
    var (response, detail) = (response, error["message"].text)
    response.headers.set(
      "aether-reason",
      String(decoding: detail.utf8.prefix(500).map { (32..<127).contains($0) ? $0 : 63 }, as: UTF8.self))
    if response.status.code >= 500, error["field"].text != agentField {
      response.status = .internalServerError
      detail = error["field"] == "Authorization" ? "authentication service error" : "storage error"
    }
    let status = response.status.code
    let code = codes[status] ?? (status >= 500 ? "internal_error" : "bad_request")
    let message = code.replacing("_", with: " ") + ([401, 403, 429, 503].contains(status) ? "" : ": " + detail)
    response.body = .bytes((["error": ["code": .string(code), "message": .string(message)]] as JSON).bytes())
    return response
  }
}

extension HTTPResponse {
  /// Lets browsers send any method and header. A wildcard does not stand for Authorization.
  package static var preflight: HTTPResponse {
    HTTPResponse(headers: ["access-control-allow-methods": "*", "access-control-allow-headers": "authorization, *"])
  }
}
