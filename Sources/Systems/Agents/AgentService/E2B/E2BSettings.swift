import Identity
import JSON
import Model

/// `agents.e2b` of the daemon's configuration: what a sandbox is like where E2B's API cannot say.
package struct E2BSettings: Sendable {
  /// `isolation`, `memory`, `cpu` and `disk`, as in an agent's specification.
  package private(set) var size: JSON = [:]
  /// The hosts that stand for E2B's access to the Internet.
  package private(set) var egress: [String] = []
  /// Images by the names of templates.
  package private(set) var templates: [String: String] = [:]
  /// Ports of sandboxes have the names below it.
  package private(set) var domain = "e2b.localhost"

  init() {}

  init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    size = size.with([
      "isolation": reader.optional("isolation"), "memory": reader.optional("memory"), "cpu": reader.optional("cpu"),
      "disk": reader.optional("disk"),
    ])
    egress = try reader.stringArray("egress")
    templates = try reader.stringMap("templates")
    domain = try reader.optionalString("domain")?.lowercased() ?? domain
    try reader.refuseUnknown()
    guard case .dns = ServerNames.name(domain), domain.contains(".") else {
      throw .invalid(
        reader.path("domain"), "is \"\(domain.prefix(80))\"", accepted: "a name with a dot, such as sandboxes.example")
    }
    try Self.check(size.with(["egress": Self.rules(egress)]), from: "spec", as: path)
    for (name, image) in templates {
      try Self.check(["image": .string(image)], from: "spec.image", as: reader.path("templates.\(name)"))
    }
  }

  /// As `spec.egress`.
  package static func rules(_ hosts: [String]) -> JSON { .array(hosts.map { ["host": .string($0)] }) }

  /// Only this machine finds such names.
  package var isDomainLocal: Bool { domain.hasSuffix(".localhost") }

  private static func check(_ spec: JSON, from field: String, as setting: String) throws(APIError) {
    do { try AgentKind.check(spec, against: .none) } catch {
      throw APIError(
        error.code, error.message.replacing(field, with: setting), field: error.field?.replacing(field, with: setting),
        accepted: error.accepted)
    }
  }
}
