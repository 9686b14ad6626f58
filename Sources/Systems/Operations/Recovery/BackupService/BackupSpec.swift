import BackupFormat
import Calendar
import Control
import JSON
import Model
import Schedules
import TimeZones

/// The specification of a backup, with its defaults (schemas/backup.json).
struct BackupSpec: Sendable {
  static let kind = "Backup"
  static let definition = KindDefinition.embedded(
    kind, plural: "backups", singular: "backup", shortNames: [],
    summary: "Encrypted, incremental backups of all nodes, stored by restic.", schema: PackageResources.backup_json,
    columns: [
      PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("SCHEDULE", "spec.schedule"),
      PrinterColumn("LAST-SUCCESS", "status.lastSuccessAt", .age),
      PrinterColumn("REPOSITORY", "spec.repository", isWide: true),
      PrinterColumn("MESSAGE", "status.message"),
    ], validate: { (resource, _) throws(APIError) in _ = try BackupSpec(resource.spec) })

  let json: JSON
  let repository: String
  let secret: String
  let options: [String]
  let schedule: Schedule?
  /// Options of `restic forget`.
  let retention: [String]
  let verifiedPercent: Int64
  let pauseLimit: Duration
  let lateAfter: Duration
  let hooks: [Hook]

  init(_ declared: JSON) throws(APIError) {
    let spec = Self.definition.schema.fillingDefaults(declared)
    json = spec
    repository = spec["repository"].text
    secret = spec["secret"].text
    options = spec["options"].words
    guard repository.hasPrefix("/") || Restic.isRemote(repository), !repository.utf8.contains(where: { $0 < 0x20 })
    else {
      throw .invalid(
        "spec.repository", "is not a repository", accepted: "/FOLDER, sftp:USER@HOST:/FOLDER or s3:https://HOST/BUCKET")
    }
    guard !repository.hasPrefix("s3:") || !repository.contains("@") else {
      throw .invalid(
        "spec.repository", "has credentials", accepted: "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the secret")
    }
    let zone: ZoneRule
    do { zone = try TimeZones.rule(named: spec["timeZone"].text) } catch {
      throw APIError(.invalid, "spec.timeZone: \(error)", field: "spec.timeZone")
    }
    schedule = try (spec["schedule"]?.stringValue).map { text throws(APIError) in try Schedule(text, zone: zone) }
    retention = (spec["keep"]?.objectValue?.members ?? []).map { "--keep-\($0.name)=\($0.value.integerValue ?? 1)" }
    verifiedPercent = spec["verifyPercent"].whole
    pauseLimit = try spec.time("pauseLimit", at: "spec")
    lateAfter = try spec.time("lateAfter", at: "spec")
    hooks = try spec["hooks"].items.enumerated().map { (index, json) throws(APIError) in
      try Hook(json, path: "spec.hooks[\(index)]")
    }
  }
}

extension JSON {
  func time(_ name: String, at path: String) throws(APIError) -> Duration {
    guard let milliseconds = quantity(name, .duration), (1...365 * 86_400_000).contains(milliseconds) else {
      throw .invalid("\(path).\(name)", "is out of range", accepted: "1ms to 365d")
    }
    return .milliseconds(milliseconds)
  }
}

extension Error {
  var message: String { self is CancellationError ? "it was interrupted" : (self as? APIError)?.message ?? "\(self)" }
}
