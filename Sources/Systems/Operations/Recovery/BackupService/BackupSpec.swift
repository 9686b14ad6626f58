import BackupFormat
import Calendar
import Control
import JSON
import Model
import OperationsSchema
import Schedules
import TimeZones

/// The specification of a backup, with its defaults (schemas/backup.json).
struct BackupSpec: Sendable {
  static let kind = V1.Backup.kind
  static let definition = KindDefinition.embedded(
    kind, plural: "backups", singular: "backup", shortNames: [],
    summary: "Encrypted, incremental backups of all nodes, stored by restic.", schema: V1.Backup.schema,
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
  /// The options for `restic forget`.
  let retention: [String]
  let verifiedPercent: Int64
  let pauseLimit: Duration
  let lateAfter: Duration
  let hooks: [Hook]

  init(_ declared: JSON) throws(APIError) {
    let spec = V1.Backup.schema.completed(V1.Backup.Spec(declared))
    json = spec.json
    repository = spec.repository
    secret = spec.secret
    options = spec.options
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
    do { zone = try TimeZones.rule(named: spec.timeZone) } catch {
      throw APIError(.invalid, "spec.timeZone: \(error)", field: "spec.timeZone")
    }
    schedule = try spec.schedule.map { text throws(APIError) in try Schedule(text, zone: zone) }
    retention = spec.keep.object.members.map { "--keep-\($0.name)=\($0.value.integerValue ?? 1)" }
    verifiedPercent = spec.verifyPercent
    pauseLimit = try spec.pauseLimit.positive(at: "spec.pauseLimit")
    lateAfter = try spec.lateAfter.positive(at: "spec.lateAfter")
    hooks = try spec.hooks.enumerated().map { (index, hook) throws(APIError) in
      try Hook(hook, path: "spec.hooks[\(index)]")
    }
  }
}

extension Duration {
  /// Returns the duration, or throws an error for the field at `path` if it is not positive.
  func positive(at path: String) throws(APIError) -> Duration {
    guard self > .zero else { throw .invalid(path, "is out of range", accepted: "1ms to 365d") }
    return self
  }
}

extension Error {
  /// The text of the error for a backup's status.
  var message: String { self is CancellationError ? "it was interrupted" : (self as? APIError)?.message ?? "\(self)" }
}
