import Control
import Model
import OperationsSchema
import Secrets

/// Settings and configuration files: like a secret, but readable.
enum ConfigKind {

  static let definition = KindDefinition.embedded(
    V1.Config.kind, plural: "configs", singular: "config", shortNames: [],
    summary: "Settings and configuration files that processes get as environment variables or files.",
    schema: V1.Config.schema,
    columns: [PrinterColumn("NAME", "metadata.name"), PrinterColumn("AGE", "metadata.createdAt", .age)],
    validate: { (resource, _) throws(APIError) in
      try SecretSpec.check(resource.spec)
      _ = try SecretSpec.plain(resource.spec, of: resource.key)
    },
    consequence: { $0.spec == $1.spec ? nil : "what uses it reloads or restarts, as its onChange says" }
  ).passive().at(.withUsers)
}
