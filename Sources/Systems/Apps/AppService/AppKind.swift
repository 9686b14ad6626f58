import AppFormat
import AppManager
import AppsSchema
import Control
import JSON
import Model
import Wiring

/// A WebAssembly app that runs on a node.
enum AppKind {
  static let definition = {
    var definition = embedded
    // AkiraOS's app names may contain underscores, and an app's message topics are named after it.
    definition.allowsUnderscores = true
    return definition
  }()

  private static let embedded = KindDefinition.embedded(
    V1.App.kind, plural: "apps", singular: "app", shortNames: ["wasm"],
    summary:
      "A WebAssembly app that runs on a node or on devices, in a sandbox with the capabilities that it was granted.",
    schema: V1.App.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("VERSION", "status.version"),
      PrinterColumn("RESTARTS", "status.restarts", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("CPU", "status.usage.cpu", .cpu, isWide: true),
      PrinterColumn("MEMORY", "status.usage.memory", .bytes, isWide: true),
      PrinterColumn("GRANTED", "status.capabilities.granted", .list, isWide: true),
      PrinterColumn("DENIED", "status.capabilities.denied", .list, isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: validate, consequence: { DeviceTarget.move($0, from: $1) }
  ).at(
    .node { resource in
      var needs = NodeNeeds()
      needs.needsLeader = resource.isPlaced
      needs.keepsData = !needs.needsLeader
      return needs
    })

  /// All fields can be changed after creation.
  @Sendable static func validate(_ resource: Resource, _ previous: Resource?) throws(APIError) {
    let name = resource.metadata.name
    guard AppName(name) != nil else {
      throw .invalid(
        "metadata.name", "is \"\(name.prefix(80))\"",
        accepted: "1 to \(AppName.bytesMax) of a-z, A-Z, 0-9, - and _, not starting or ending with -")
    }
    _ = try AppSpec(resource.spec)
    try DeviceTarget.check(resource.spec, schema: definition.schema, nodeOnly: DeviceAppCompiler.nodeOnlyFields)
  }
}
