import JSON
import Model

/// The specification of a route, validated and with every default filled in (schemas/route.json).
struct RouteSpec: Codable, Sendable, Equatable {
  struct Target: Codable, Sendable, Hashable, CustomStringConvertible {
    /// `Pod`, `Deployment` or `Cell`.
    var kind: String
    var name: String

    var description: String { "\(kind.lowercased())/\(name)" }
  }

  struct Path: Codable, Sendable, Equatable {
    var rule: PathRule
    var target: Target
    var port: UInt16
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
    let schema = RouteKind.definition.schema
    try schema.validate(json, path: "spec")
    let spec = schema.fillingDefaults(json)
    host = spec["host"]?.stringValue ?? ""
    guard HostPattern.isValid(host) else {
      throw .invalid("spec.host", "is \"\(host.prefix(80))\"", accepted: HostPattern.accepted)
    }
    timeout = try Self.duration("timeout", in: spec)
    idleTimeout = try Self.duration("idleTimeout", in: spec)
    redirects = json["tls"] != nil && json["tls"]?["redirect"] != false
    guard host != "*.localhost" else {
      throw .invalid("spec.host", "would take the names of all users", accepted: "NAME.localhost, *.NAME.localhost")
    }
    if let tls = json["tls"] { certificate = try Self.source(tls, host: host) }
    for (index, item) in json["paths"].items.enumerated() {
      let path = try Self.path(item, field: "spec.paths[\(index)]")
      if let earlier = paths.firstIndex(where: { $0.rule.coversTheSame(as: path.rule) }) {
        throw .invalid("spec.paths[\(index)].path", "is that of spec.paths[\(earlier)]", accepted: "each path once")
      }
      paths.append(path)
    }
  }

  private static func duration(_ name: String, in spec: JSON) throws(APIError) -> Duration {
    guard let milliseconds = spec.quantity(name, .duration), (100...604_800_000).contains(milliseconds) else {
      throw .invalid("spec.\(name)", "is out of range", accepted: "100ms to 168h")
    }
    return .milliseconds(milliseconds)
  }

  private static func path(_ json: JSON, field: String) throws(APIError) -> Path {
    let text = json["path"]?.stringValue ?? "/"
    guard let rule = PathRule(text, isExact: json["match"] == "exact", strips: json["strip"] == true) else {
      throw .invalid("\(field).path", "is \"\(text.prefix(80))\"", accepted: PathRule.accepted)
    }
    let targets = ["Pod", "Deployment", "Cell"].compactMap { kind in
      json[kind.lowercased()]?.stringValue.map { Target(kind: kind, name: $0) }
    }
    guard targets.count == 1 else {
      throw .invalid(field, "has \(targets.count) targets", accepted: "exactly one of pod, deployment, cell")
    }
    return Path(rule: rule, target: targets[0], port: UInt16(clamping: json["port"].whole))
  }

  private static func source(_ tls: JSON, host: String) throws(APIError) -> CertificateSource {
    let count = ["issuer", "secret", "files"].count { tls[$0] != nil }
    guard count == 1 else {
      throw .invalid(
        "spec.tls", "has \(count) sources of a certificate", accepted: "exactly one of issuer, secret, files")
    }
    if let name = tls["secret"]?.stringValue { return .secret(name) }
    if let files = tls["files"] {
      func path(_ name: String) throws(APIError) -> String {
        guard let text = files[name]?.stringValue, text.hasPrefix("/"), !text.utf8.contains(0) else {
          throw .invalid(
            "spec.tls.files.\(name)", "is not an absolute path", accepted: "a path such as /etc/ssl/shop.pem")
        }
        return text
      }
      return .files(certificate: try path("certificate"), key: try path("key"))
    }
    guard tls["issuer"] == "acme" else { return .node }
    guard !host.hasPrefix("*") else {
      throw .invalid(
        "spec.tls.issuer", "is acme, which proves a name with * only through DNS",
        accepted: "node, or a certificate in secret or files")
    }
    return .acme
  }
}
