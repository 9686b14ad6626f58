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

  struct Path: Codable, Sendable, Equatable {
    var rule: PathRule
    var target: Target
    var port: UInt16
    var isHTTP2: Bool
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
  /// `nil`: it is not served over HTTPS.
  var certificate: CertificateSource?
  var redirects: Bool
  var timeout: Duration
  var idleTimeout: Duration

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
    let names = [
      (V1.Pod.kind, spec.pod), (V1.Deployment.kind, spec.deployment), (V1.Cell.kind, spec.cell),
      (V1.Machine.kind, spec.machine), (V1.Agent.kind, spec.agent),
    ]
    let targets = names.compactMap { kind, name in name.map { Target(kind: kind, name: $0) } }
    guard targets.count == 1 else {
      throw .invalid(
        field, "has \(targets.count) targets", accepted: "exactly one of pod, deployment, cell, machine, agent")
    }
    if let name = spec.agent, !ResourceName.isValid(name, allowsUnderscores: true) || name.contains("/") {
      throw .invalid("\(field).agent", "is \"\(name)\"", accepted: "1 to 63 of a-z, A-Z, 0-9, - and _")
    }
    if spec.agent != nil, spec.port == Sandbox.runtimePort {
      throw .invalid("\(field).port", "is used by the agent's runtime", accepted: "any other from 1 to 65535")
    }
    return Path(rule: rule, target: targets[0], port: UInt16(clamping: spec.port), isHTTP2: spec.protocol == .h2c)
  }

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
