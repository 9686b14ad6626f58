import Control
import Gateway
import JSON
import Model

/// Leads HTTP requests for a host name to ports of pods, deployments or cells.
enum RouteKind {
  static let name = "Route"
  /// Each one is looked at every second, and has figures of its own.
  static let countPerOwnerMax = 256

  static let definition: KindDefinition = .embedded(
    name, plural: "routes", singular: "route", shortNames: [],
    summary: "Leads HTTP requests for a host name and its paths to ports of pods, deployments or cells.",
    schema: PackageResources.route_json,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("URL", "status.url"),
      PrinterColumn("READY", "status.ready"),
      PrinterColumn("EXPIRES", "status.certificate.notAfter", isWide: true),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("MESSAGE", "status.message"),
    ],
    validate: { (resource, _) throws(APIError) in _ = try RouteSpec(resource.spec) },
    rights: { resource in
      let files = ["certificate", "key"].compactMap { name in
        resource.spec["tls"]?["files"]?[name]?.stringValue.map {
          NodeRight.Request("spec.tls.files.\(name)", .path($0, isModest: false))
        }
      }
      return [.init("spec.host", .host(resource.spec["host"]?.stringValue ?? ""))] + files
    })

  /// A route reaches ports that are not published, as `port-forward` does.
  static func accesses(_ json: JSON) -> [ResourceAccess] {
    guard let spec = try? RouteSpec(json) else { return [] }
    var accesses: [ResourceAccess] = spec.paths.map { (.exec, $0.target.kind, $0.target.name) }
    if case .secret(let name) = spec.certificate { accesses.append((.get, "Secret", name)) }
    return accesses
  }
}
