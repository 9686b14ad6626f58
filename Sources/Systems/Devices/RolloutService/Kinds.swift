import Artifacts
import Control
import JSON
import Model

enum FirmwareKind {
  static let name = "Firmware"

  static let definition = KindDefinition.embedded(
    name, plural: "firmwares", singular: "firmware", shortNames: [], summary: "A release for devices.",
    schema: PackageResources.firmware_json,
    columns: [
      PrinterColumn("NAME", "metadata.name"),
      PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("VERSION", "status.version"),
      PrinterColumn("FORMAT", "status.format"),
      PrinterColumn("SIZE", "status.size", .bytes),
      PrinterColumn("AGE", "metadata.createdAt", .age),
      PrinterColumn("COUNTER", "status.securityCounter", .integer, isWide: true),
      PrinterColumn("SHA256", "status.sha256", isWide: true),
      PrinterColumn("MESSAGE", "status.message", isWide: true),
    ], validate: validate)

  /// The digits of `sha256:…`.
  static func digest(of firmware: Resource) -> String {
    String((firmware.spec["source"]?["artifact"]).text.dropFirst("sha256:".count))
  }

  @Sendable private static func validate(_ firmware: Resource, _ previous: Resource?) throws(APIError) {
    guard firmware.spec["source"]?["file"] == nil else {
      throw .invalid(
        "spec.source.file", "is not read by the daemon",
        accepted: "\"aether apply -f\", which uploads it, or spec.source.artifact")
    }
    let artifact = (firmware.spec["source"]?["artifact"]).text
    guard artifact.hasPrefix("sha256:"), ArtifactStore.isDigest(digest(of: firmware)) else {
      throw .invalid("spec.source.artifact", "is \"\(artifact)\"", accepted: "sha256: and 64 hexadecimal digits")
    }
    // SWUpdate copies both into JSON without escaping them.
    for field in ["fileName", "version"] {
      let text = firmware.spec[field].text
      guard text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._+~-".contains($0)) }), text.first != "."
      else {
        throw .invalid(
          "spec.\(field)", "is \"\(text)\"", accepted: "a-z, A-Z, 0-9, _, +, ~, - and, not at the start, .")
      }
    }
    try requireUnchanged(["source", "fileName", "version"], firmware, previous)
  }
}

enum RolloutKind {
  static let name = "Rollout"

  static let definition = KindDefinition.embedded(
    name, plural: "rollouts", singular: "rollout", shortNames: [],
    summary: "Brings firmware to devices in stages, and withdraws it if too many fail.",
    schema: PackageResources.rollout_json,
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
    validate: { (rollout, previous) throws(APIError) in
      _ = try RolloutSpec(rollout.spec)
      let pinned = rollout.spec["artifact"] == nil ? [] : ["artifact"]
      try requireUnchanged(["firmware", "device", "stages"] + pinned, rollout, previous)
    },
    consequence: { rollout, previous in
      rollout.spec["aborted"] == true && previous.spec["aborted"] != true ? "its devices are brought back" : nil
    })
}

private func requireUnchanged(_ fields: [String], _ resource: Resource, _ previous: Resource?) throws(APIError) {
  guard let previous, let field = fields.first(where: { resource.spec[$0] != previous.spec[$0] }) else { return }
  throw .invalid("spec.\(field)", "cannot change", accepted: "another name for the \(resource.kind.lowercased())")
}

extension ResourceKey {
  static func device(_ name: String, of owner: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: "Device", name: name)
  }
}
