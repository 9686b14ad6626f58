import Control
import Model
import Secrets

/// Passwords, keys and other confidential values.
enum SecretKind {
  static let name = "Secret"

  static let definition = {
    var definition = KindDefinition.embedded(
      name, plural: "secrets", singular: "secret", shortNames: [],
      summary: "Passwords, keys and other confidential values: encrypted in the store, and never shown.",
      schema: PackageResources.secret_json,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("REGISTRY", "spec.registry"),
        PrinterColumn("AGE", "metadata.createdAt", .age),
      ],
      validate: { (resource, _) throws(APIError) in try SecretSpec.check(resource.spec) }
    ).at(.withUsers)
    definition.isConfidential = true
    return definition
  }()
}
