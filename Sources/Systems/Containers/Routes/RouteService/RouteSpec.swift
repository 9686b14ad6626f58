import AgentsSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model
import NodeAPI

/// The specification of a route, validated and with every default filled in (schemas/route.json).
struct RouteSpec: Codable, Sendable, Equatable {
  struct Target: Codable, Sendable, Hashable, CustomStringConvertible {
    /// `Pod`, `Deployment`, `Cell`, `Machine` or `Agent`.
    var kind: String
    var name: String

    var description: String { "\(kind.lowercased())/\(name)" }
  }

  struct Endpoint: Codable, Sendable, Equatable {
    var target: Target
    var port: UInt16
  }

  struct Path: Codable, Sendable, Equatable {
    var rule: PathRule
    var endpoint: Endpoint
    var isHTTP2: Bool
    var isPublic: Bool
  }

  enum CertificateSource: Codable, Sendable, Equatable {
    case node
    case acme
    case secret(String)
    case files(certificate: String, key: String)

    var name: String {
      switch self {
      case .node: "node"
      case .acme: "acme"
      case .secret: "secret"
      case .files: "files"
      }
    }
  }

  var host: String
  var paths: [Path] = []
  /// The source of the certificate, or `nil` if the route is not served over HTTPS.
  var certificate: CertificateSource?
  var redirects: Bool
  var timeout: Duration
  var idleTimeout: Duration
  var login: RouteLogin?

  /// The endpoints that the proxy connects to: that of each path, followed by the auth service.
  var endpoints: [Endpoint] { paths.map(\.endpoint) + (login?.service.map { [$0.endpoint] } ?? []) }

  init(_ json: JSON) throws(APIError) {
    let spec = try V1.Route.schema.validated(json, as: V1.Route.Spec.self)
    host = spec.host
    guard HostPattern.isValid(host) else {
      throw .invalid("spec.host", "is \"\(host.prefix(80))\"", accepted: HostPattern.accepted)
    }
    timeout = try Self.checked(spec.timeout, "timeout")
    idleTimeout = try Self.checked(spec.idleTimeout, "idleTimeout")
    redirects = spec.tls?.redirect == true
    guard host != "*.localhost" else {
      throw .invalid(
        "spec.host", "would claim the host names of all users", accepted: "NAME.localhost, *.NAME.localhost")
    }
    if let tls = spec.tls { certificate = try Self.source(tls, host: host) }
    for (index, item) in spec.paths.enumerated() {
      let path = try Self.path(item, field: "spec.paths[\(index)]")
      if let earlier = paths.firstIndex(where: { $0.rule.coversTheSame(as: path.rule) }) {
        throw .invalid("spec.paths[\(index)].path", "duplicates spec.paths[\(earlier)]", accepted: "each path once")
      }
      paths.append(path)
    }
    if let auth = spec.auth { login = try RouteLogin(auth) }
    try checkPublicPaths()
  }

  private static func checked(_ time: Duration, _ name: String) throws(APIError) -> Duration {
    guard time >= .milliseconds(100), time <= .seconds(168 * 3600) else {
      throw .invalid("spec.\(name)", "is out of range", accepted: "100ms to 168h")
    }
    return time
  }

  private static func path(_ spec: V1.Route.Spec.Path, field: String) throws(APIError) -> Path {
    guard let rule = PathRule(spec.path, isExact: spec.match == .exact, strips: spec.strip) else {
      throw .invalid("\(field).path", "is \"\(spec.path.prefix(80))\"", accepted: PathRule.accepted)
    }
    let endpoint = try Endpoint(
      pod: spec.pod, deployment: spec.deployment, cell: spec.cell, machine: spec.machine, agent: spec.agent,
      port: spec.port, field: field)
    return Path(rule: rule, endpoint: endpoint, isHTTP2: spec.protocol == .h2c, isPublic: spec.public)
  }

  /// Refuses a public path without `spec.auth`, or one whose `strip` would expose a protected path.
  private func checkPublicPaths() throws(APIError) {
    for (index, path) in paths.enumerated() where path.isPublic {
      guard login != nil else {
        throw .invalid(
          "spec.paths[\(index)].public", "is true, but the route has no auth", accepted: "false, or spec.auth")
      }
      guard path.rule.strips, !path.rule.isExact, !path.rule.prefix.isEmpty,
        let other = paths.firstIndex(where: { !$0.isPublic && $0.endpoint == path.endpoint })
      else { continue }
      throw .invalid(
        "spec.paths[\(index)].strip", "would serve all of spec.paths[\(other)] without a login",
        accepted: "false, or another target or port")
    }
  }

  /// Validates `spec.tls`, and returns the source of the certificate.
  private static func source(_ tls: V1.Route.Spec.Tls, host: String) throws(APIError) -> CertificateSource {
    let count = tls.only(.issuer, .secret, .files).object.count
    guard count == 1 else {
      throw .invalid(
        "spec.tls", "has \(count) sources of a certificate", accepted: "exactly one of issuer, secret, files")
    }
    if let name = tls.secret { return .secret(name) }
    if let files = tls.files {
      for (name, path) in [("certificate", files.certificate), ("key", files.key)] where !path.hasPrefix("/") {
        throw .invalid(
          "spec.tls.files.\(name)", "is not an absolute path", accepted: "a path such as /etc/ssl/shop.pem")
      }
      return .files(certificate: files.certificate, key: files.key)
    }
    guard tls.issuer == .acme else { return .node }
    guard !host.hasPrefix("*") else {
      throw .invalid(
        "spec.tls.issuer", "is acme, which validates wildcard names only through DNS",
        accepted: "node, or a certificate in secret or files")
    }
    return .acme
  }
}

extension RouteSpec.Endpoint {
  init(pod: String?, deployment: String?, cell: String?, machine: String?, agent: String?, port: Int64, field: String)
    throws(APIError)
  {
    let names = [
      (V1.Pod.kind, pod), (V1.Deployment.kind, deployment), (V1.Cell.kind, cell), (V1.Machine.kind, machine),
      (V1.Agent.kind, agent),
    ]
    let targets = names.compactMap { kind, name in name.map { RouteSpec.Target(kind: kind, name: $0) } }
    guard targets.count == 1 else {
      throw .invalid(
        field, "has \(targets.count) targets", accepted: "exactly one of pod, deployment, cell, machine, agent")
    }
    if let agent, !ResourceName.isValid(agent, allowsUnderscores: true) || agent.contains("/") {
      throw .invalid("\(field).agent", "is \"\(agent)\"", accepted: "1 to 63 of a-z, A-Z, 0-9, - and _")
    }
    if agent != nil, port == Sandbox.runtimePort {
      throw .invalid("\(field).port", "is used by the agent's runtime", accepted: "any other from 1 to 65535")
    }
    self.init(target: targets[0], port: UInt16(clamping: port))
  }
}
