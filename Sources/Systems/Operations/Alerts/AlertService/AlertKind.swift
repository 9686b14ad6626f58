import Control
import Gateway
import JSON
import Model

/// Tells a webhook or a mailbox about problems of its owner's resources.
enum AlertKind {
  static let name = "Alert"
  /// Each one follows all changes of its owner.
  static let countPerOwnerMax = 64

  static let definition: KindDefinition = .embedded(
    name, plural: "alerts", singular: "alert", shortNames: [],
    summary: "Tells a webhook or a mailbox when something is wrong with resources, and when that is over.",
    schema: PackageResources.alert_json,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("FIRING", "status.firing", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("MESSAGE", "status.message"),
    ],
    validate: { (resource, _) throws(APIError) in try AlertSpec(resource.spec).checkAuthorities() },
    rights: { resource in
      Channel.allCases.filter { resource.spec[$0.rawValue]?["private"] == true }
        .map { .init("spec.\($0.rawValue).private", .namespace("network")) }
    })

  /// Notices tell of what it watches, and receivers get the values of its secrets. As a kind or in a name, `*` is matched
  /// only by a rule that covers everything that it stands for.
  static func accesses(_ spec: JSON) -> [ResourceAccess] {
    let kinds = spec["watch"]?["kinds"] == nil ? ["*"] : (spec["watch"]?["kinds"]).words
    let names = spec["watch"]?["names"] == nil ? ["*"] : (spec["watch"]?["names"]).words
    let secrets = [spec["webhook"]?["url"], spec["webhook"]?["token"], spec["mail"]?["password"]]
    return kinds.flatMap { kind in names.map { (AccessAction.get, kind, $0) } }
      + secrets.compactMap { $0?["secret"]?.stringValue }.map { (AccessAction.get, "Secret", $0) }
  }
}
