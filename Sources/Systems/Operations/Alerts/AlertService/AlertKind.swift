import Control
import Gateway
import JSON
import Model
import OperationsSchema

/// Tells a webhook or a mailbox about problems of its owner's resources.
enum AlertKind {
  /// Each one follows all changes of its owner.
  static let countPerOwnerMax = 64

  static let definition: KindDefinition = .embedded(
    V1.Alert.kind, plural: "alerts", singular: "alert", shortNames: [],
    summary: "Notifies a webhook or email address when resources have problems, and when they are resolved.",
    schema: V1.Alert.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("FIRING", "status.firing", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("MESSAGE", "status.message"),
    ],
    validate: { (resource, _) throws(APIError) in try AlertSpec(resource.spec).checkAuthorities() },
    rights: { rights(Typed<V1.Alert>(expecting: $0).spec) })

  private static func rights(_ spec: V1.Alert.Spec) -> [NodeRight.Request] {
    var requests: [NodeRight.Request] = []
    if spec.watch?.has(.owners) == true { requests.append(.init("spec.watch.owners", .otherOwners)) }
    let receivers = [
      ("webhook", spec.webhook?.private), ("mail", spec.mail?.private), ("heartbeat", spec.heartbeat?.private),
    ]
    for (field, isPrivate) in receivers where isPrivate == true {
      requests.append(.init("spec.\(field).private", .namespace("network")))
    }
    return requests
  }

  /// Notices tell of what it watches, and receivers get the values of its secrets. As a kind or in a name, `*` is matched
  /// only by a rule that covers everything that it stands for.
  static func accesses(_ json: JSON) -> [ResourceAccess] {
    let spec = V1.Alert.Spec(json)
    let watch = spec.watch ?? .empty
    let kinds = watch.has(.kinds) ? watch.kinds : ["*"]
    let names = watch.has(.names) ? watch.names : ["*"]
    let secrets = [
      spec.webhook?.url.value, spec.webhook?.token, spec.mail?.password, spec.heartbeat?.url.value,
      spec.heartbeat?.token,
    ]
    return kinds.flatMap { kind in names.map { (AccessAction.get, kind, $0) } }
      + secrets.compactMap { $0?.secret }.map { (AccessAction.get, V1.Secret.kind, $0) }
  }
}
