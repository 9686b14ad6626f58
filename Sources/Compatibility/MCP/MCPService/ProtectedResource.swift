import Gateway
import HTTP
import HTTPServer
import JSON
import JSONRPC
import Model

/// Tells OAuth clients where to get a token for the endpoint (RFC 9728).
enum ProtectedResource {
  private static let metadata = "/.well-known/oauth-protected-resource"
  private static let paths = [metadata + Endpoint.path, metadata]

  static func routes(_ gateway: Gateway) -> [Route] {
    let issuer = gateway.configuration.settings["tokens"]?["issuer"]?.stringValue
    // Other issuers only sign tokens; there is nothing to discover about them.
    let servers: JSON? = issuer.flatMap { $0.hasPrefix("https://") || $0.hasPrefix("http://") ? [.string($0)] : .none }
    return paths.map { path in
      Route(.get, path) { request, context in
        let resource = origin(request, context) + path.dropFirst(metadata.count)
        let document: JSON = [
          "resource": .string(resource), "resource_name": "Aether", "bearer_methods_supported": ["header"],
        ]
        return .json(document.with(["authorization_servers": servers]))
      }
    }
  }

  /// Opens the metadata to everybody, and turns the gateway's refusals into errors that clients of the protocol show.
  @Sendable static func adapt(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    var context = context
    if paths.contains(request.path) { context[Admission.self] = .stranger }
    var response = try await next(request, context)
    guard request.path == Endpoint.path, response.status.code >= 400, case .bytes(let bytes) = response.body,
      let envelope = try? JSON.parse(bytes), let error = APIError(envelope: envelope)
    else { return response }
    if error.code == .unauthenticated {
      let problem = request.headers.contains("authorization") ? ", error=\"invalid_token\"" : ""
      response.headers.set(
        "www-authenticate",
        "Bearer realm=\"aether\"\(problem), resource_metadata=\"\(origin(request, context))\(paths[0])\"")
    }
    let failure = RPCError(
      response.status.code < 500 ? .invalidRequest : .internal, error.message, data: envelope["error"])
    response.body = .bytes(RPCMessage.failure(id: .null, failure).json.bytes())
    return response
  }

  /// As the client has addressed the daemon.
  static func origin(_ request: HTTPRequest, _ context: HTTPContext) -> String {
    let authority = request.head.authority.filter {
      $0.isASCII && ($0.isLetter || $0.isNumber || ".-_:[]".contains($0))
    }
    return (context.peer.isSecure ? "https://" : "http://") + authority.lowercased()
  }
}
