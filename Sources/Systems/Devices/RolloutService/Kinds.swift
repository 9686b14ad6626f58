import Artifacts
import Control
import DevicesSchema
import JSON
import Model

enum FirmwareKind {

  static let definition = KindDefinition.embedded(
    V1.Firmware.kind, plural: "firmwares", singular: "firmware", shortNames: [],
    summary: "A firmware release for devices.",
    schema: V1.Firmware.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("VERSION", "status.version"),
      PrinterColumn("FORMAT", "status.format"),
      PrinterColumn("SIZE", "status.size", .bytes),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("BOARD", "status.board", isWide: true),
      PrinterColumn("COUNTER", "status.securityCounter", .integer, isWide: true),
      PrinterColumn("SHA256", "status.sha256", isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: { (firmware, previous) throws(APIError) in
      try validate(Typed(expecting: firmware), previous.map(Typed.init(expecting:)))
    }
  ).passive()

  /// The digits of `sha256:…`.
  static func digest(of firmware: Typed<V1.Firmware>) -> String {
    String((firmware.spec.source.artifact ?? "").dropFirst("sha256:".count))
  }

  private static func validate(_ firmware: Typed<V1.Firmware>, _ previous: Typed<V1.Firmware>?) throws(APIError) {
    guard firmware.spec.source.file == nil else {
      throw .invalid(
        "spec.source.file", "is not read by the daemon",
        accepted: "\"aether apply -f\", which uploads it, or spec.source.artifact")
    }
    let artifact = firmware.spec.source.artifact ?? ""
    guard artifact.hasPrefix("sha256:"), ArtifactStore.isDigest(digest(of: firmware)) else {
      throw .invalid("spec.source.artifact", "is \"\(artifact)\"", accepted: "sha256: and 64 hexadecimal digits")
    }
    // SWUpdate copies both into JSON without escaping them.
    for field in [V1.Firmware.Spec.Field.fileName, .version] {
      let text = firmware.spec[field].text
      guard text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._+~-".contains($0)) }), text.first != "."
      else {
        throw .invalid(
          "spec.\(field)", "is \"\(text)\"", accepted: "a-z, A-Z, 0-9, _, +, ~, - and, not at the start, .")
      }
    }
    try requireUnchanged([.source, .fileName, .version], in: firmware, previous)
  }
}

enum RolloutKind {

  static let definition = KindDefinition.embedded(
    V1.Rollout.kind, plural: "rollouts", singular: "rollout", shortNames: [],
    summary: "Rolls out firmware to devices in stages, and rolls it back if too many fail.",
    schema: V1.Rollout.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("VERSION", "status.version"),
      PrinterColumn("STAGE", "status.stage", .integer),
      PrinterColumn("UPDATED", "status.progress"),
      PrinterColumn("FAILED", "status.devices.failed", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("FIRMWARE", "spec.firmware", isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: { (resource, previous) throws(APIError) in
      _ = try RolloutSpec(resource.spec)
      let rollout = Typed<V1.Rollout>(expecting: resource)
      let pinned: [V1.Rollout.Spec.Field] = rollout.spec.artifact == nil ? [] : [.artifact]
      try requireUnchanged([.firmware, .device, .stages] + pinned, in: rollout, previous.map(Typed.init(expecting:)))
    },
    consequence: { rollout, previous in
      let wasAborted = Typed<V1.Rollout>(expecting: previous).spec.aborted
      return Typed<V1.Rollout>(expecting: rollout).spec.aborted && !wasAborted ? "its devices are rolled back" : nil
    }
  ).stopped(by: "paused")
}

private func requireUnchanged<Kind>(
  _ fields: [Kind.Spec.Field], in resource: Typed<Kind>, _ previous: Typed<Kind>?
) throws(APIError) {
  guard let previous, let field = fields.first(where: { resource.spec[$0] != previous.spec[$0] }) else { return }
  throw .invalid("spec.\(field)", "cannot change", accepted: "another name for the \(Kind.kind.lowercased())")
}

extension ResourceKey {
  static func device(_ name: String, of owner: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: V1.Device.kind, name: name)
  }
}
