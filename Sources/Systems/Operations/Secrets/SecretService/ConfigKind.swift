import Control
import Model
import Secrets

/// Settings and configuration files: like a secret, but readable.
enum ConfigKind {
  static let name = "Config"

  static let definition = KindDefinition.embedded(
    name, plural: "configs", singular: "config", shortNames: [],
    summary: "Settings and configuration files, which processes get as variables or files.",
    schema: PackageResources.config_json,
    columns: [PrinterColumn("NAME", "metadata.name"), PrinterColumn("AGE", "metadata.createdAt", .age)],
    validate: { (resource, _) throws(APIError) in
      try SecretSpec.check(resource.spec)
      _ = try SecretSpec.plain(resource.spec, of: resource.key)
    },
    consequence: { $0.spec == $1.spec ? nil : "what uses it reloads or restarts, as its onChange says" }
  ).at(.withUsers)
}
