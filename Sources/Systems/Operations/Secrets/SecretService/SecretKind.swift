import Control
import Model
import OperationsSchema
import Secrets

/// Passwords, keys and other confidential values.
enum SecretKind {

  static let definition = {
    var definition = KindDefinition.embedded(
      V1.Secret.kind, plural: "secrets", singular: "secret", shortNames: [],
      summary: "Passwords, keys and other confidential values: encrypted in the store, and never shown.",
      schema: V1.Secret.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("REGISTRY", "spec.registry"),
        PrinterColumn("AGE", "metadata.createdAt", .age),
      ],
      validate: { (resource, _) throws(APIError) in try SecretSpec.check(resource.spec) }
    ).at(.withUsers)
    definition.isConfidential = true
    definition.isPassive = true
    return definition
  }()
}
