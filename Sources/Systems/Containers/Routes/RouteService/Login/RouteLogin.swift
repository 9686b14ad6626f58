import ContainersSchema
import HTTP
import Model

/// The validated `spec.auth` of a route.
enum RouteLogin: Codable, Equatable, Sendable {
  case basic(secret: String)
  case forward(AuthService)

  init(_ auth: V1.Route.Spec.Auth) throws(APIError) {
    switch (auth.basic, auth.forward) {
    case (let basic?, nil): self = .basic(secret: basic.secret)
    case (nil, let forward?): self = .forward(try AuthService(forward))
    default:
      throw .invalid("spec.auth", "has \(auth.object.count) methods", accepted: "exactly one of basic, forward")
    }
  }

  var service: AuthService? { if case .forward(let service) = self { service } else { nil } }
}

/// A workload that is asked whether a request may pass.
struct AuthService: Codable, Equatable, Sendable {
  private static let field = "spec.auth.forward"
  /// Headers that an auth service may not set, because they must come from the proxy or the client.
  private static let reservedHeaders = [
    "content-type", "cookie", "forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-prefix",
    "x-forwarded-proto", "x-real-ip",
  ]

  var endpoint: RouteSpec.Endpoint
  /// The path that is requested from the service, including any query.
  var path: String
  /// The lowercased names of the response headers in which the service identifies the user.
  var headers: [String]

  init(_ spec: V1.Route.Spec.Auth.Forward) throws(APIError) {
    endpoint = try RouteSpec.Endpoint(
      pod: spec.pod, deployment: spec.deployment, cell: spec.cell, machine: spec.machine, agent: spec.agent,
      port: spec.port, field: Self.field)
    path = spec.path
    guard path.hasPrefix("/"), path.utf8.allSatisfy({ (33...126).contains($0) && $0 != UInt8(ascii: "#") }) else {
      throw .invalid(
        "\(Self.field).path", "is \"\(path.prefix(80))\"",
        accepted: "a percent-encoded path with an optional query, such as /api/authz/forward-auth")
    }
    headers = []
    for (index, name) in spec.headers.enumerated() {
      // `endToEnd` drops invalid header names and hop-by-hop headers.
      let usable = HTTPHeaders([(name, "")]).endToEnd.map(\.name)
      guard let lowercased = usable.first, !Self.reservedHeaders.contains(lowercased) else {
        throw .invalid(
          "\(Self.field).headers[\(index)]", "is \"\(name.prefix(80))\"",
          accepted: "a header that identifies the user, such as Remote-User")
      }
      if !headers.contains(lowercased) { headers.append(lowercased) }
    }
  }
}
