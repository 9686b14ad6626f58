import Control
import JSON
import Model
import Node
import NodeAPI

/// The specification of a volume (schemas/volume.json).
struct VolumeSpec: WorkloadSpec {
  /// `nil`: unlimited.
  var sizeBytes: Int64?
  var isShared: Bool?

  init(_ json: JSON) throws(APIError) {
    try VolumeKind.definition.schema.validate(json, path: "spec")
    sizeBytes = json.quantity("size", .bytes)
    isShared = json.flag("shared")
  }
}

/// A directory that outlives the cells that mount it.
enum VolumeKind {
  static let sizeMax = SizedDirectory.bytesMax

  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      VolumeMount.kind, plural: "volumes", singular: "volume", shortNames: ["vol"],
      summary: "A directory that outlives the cells that mount it.", schema: PackageResources.volume_json,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("SIZE", "status.size", .bytes), PrinterColumn("USED", "status.used", .bytes),
        PrinterColumn("USERS", "status.users", .list), PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ], validate: validate)
    definition.holdsData = true
    definition.quotaFields = [(.volumes, "size")]
    definition.site = .node { _ in
      var needs = NodeNeeds()
      (needs.keepsData, needs.isPassive) = (true, true)
      return needs
    }
    definition.amounts = { spec in
      var amounts = QuotaAmounts()
      amounts[.volumes] = QuotaAmounts.bounded(spec.quantity("size", .bytes))
      return amounts
    }
    return definition
  }()

  @Sendable private static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    let size = resource.spec.quantity("size", .bytes)
    if let size, !(SizedDirectory.bytesMin...sizeMax).contains(size) {
      throw .invalid("spec.size", "is \(size) bytes", accepted: "16Mi to 15Ti")
    }
    guard let previous else { return }
    // A size that the node has failed to provide can be taken back.
    if previous.status["reason"]?.stringValue == VolumeCore.notCreated { return }
    let isDegraded = previous.phase == "Degraded"
    let present = isDegraded ? previous.status["size"]?.integerValue : previous.spec.quantity("size", .bytes)
    if let problem = obstacle(toChange: present, to: size) { throw .invalid("spec.size", problem) }
  }

  /// Why a volume cannot get another size; `nil`: it can.
  static func obstacle(toChange present: Int64?, to wanted: Int64?) -> String? {
    let change: String
    switch (present, wanted) {
    case (nil, .some): change = "added to a volume"
    case (.some, nil): change = "removed from a volume"
    case (let present?, let wanted?) where wanted < present: change = "lowered from \(present) bytes"
    default: return nil
    }
    return "cannot be \(change); copy it to a new one: aether volume backup OLD - | aether volume restore NEW -"
  }
}
