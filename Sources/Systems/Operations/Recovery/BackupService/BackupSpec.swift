import Archive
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
  /// The schedule, which is `nil` while the backup is stopped.
  let schedule: Schedule?
  let isStopped: Bool
  let retention: Retention
  /// The host paths that are saved besides those of projects.
  let included: [String]
  /// The host paths that are neither saved nor reported.
  let excludedPaths: [String]
  let excludedNodes: [String]
  let timeout: Duration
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
    guard let location = RepositoryLocation(repository) else {
      throw .invalid("spec.repository", "is not a repository", accepted: RepositoryLocation.accepted)
    }
    if let variables = location.variablesForCredentials {
      throw .invalid("spec.repository", "has credentials", accepted: variables + " in the secret")
    }
    let zone: ZoneRule
    do { zone = try TimeZones.rule(named: spec.timeZone) } catch {
      throw APIError(.invalid, "spec.timeZone: \(error)", field: "spec.timeZone")
    }
    let declaredSchedule = try spec.schedule.map { text throws(APIError) in try Schedule(text, zone: zone) }
    isStopped = spec.stopped == true
    schedule = isStopped ? nil : declaredSchedule
    var counts: [Retention.Period: Int] = [:]
    for member in spec.keep.object.members {
      if let period = Retention.Period(rawValue: member.name) { counts[period] = Int(member.value.integerValue ?? 1) }
    }
    retention = Retention(counts: counts, zone: zone)
    (excludedPaths, excludedNodes) = try Self.exclusions(spec.exclude)
    included = try Self.inclusions(spec.include, outside: excludedPaths)
    timeout = try spec.timeout.positive(at: "spec.timeout")
    verifiedPercent = spec.verifyPercent
    pauseLimit = try spec.pauseLimit.positive(at: "spec.pauseLimit")
    lateAfter = try spec.lateAfter.positive(at: "spec.lateAfter")
    hooks = try spec.hooks.enumerated().map { (index, hook) throws(APIError) in
      try Hook(hook, path: "spec.hooks[\(index)]")
    }
  }

  /// Returns an absolute path without empty parts and `.`, or `nil` for any other text.
  private static func normalized(_ path: String) -> String? { path.hasPrefix("/") ? TreePath(path)?.absolute : nil }

  private static func exclusions(_ texts: [String]) throws(APIError) -> (paths: [String], nodes: [String]) {
    var paths: [String] = []
    var nodes: [String] = []
    for (index, text) in texts.enumerated() {
      if let path = normalized(text) {
        paths.append(path)
      } else if text.hasPrefix("node/"), case let node = String(text.dropFirst("node/".count)),
        ResourceName.isValid(node)
      {
        nodes.append(node)
      } else {
        throw .invalid(
          "spec.exclude[\(index)]", "is \"\(text.prefix(80))\"", accepted: "an absolute path without .., or node/NAME")
      }
    }
    return (paths, nodes)
  }

  private static func inclusions(_ texts: [String], outside excluded: [String]) throws(APIError) -> [String] {
    try texts.enumerated().map { (index, text) throws(APIError) in
      let field = "spec.include[\(index)]"
      guard let path = normalized(text), path != "/", !HostPathSelection.isKernelPath(path) else {
        throw .invalid(
          field, "is \"\(text.prefix(80))\"",
          accepted: "an absolute path without .., other than / and outside /dev, /proc and /sys")
      }
      if let exclusion = excluded.first(where: path.lies) {
        throw .invalid(field, "lies in \(exclusion), which {} names", otherFields: ["spec.exclude"])
      }
      return path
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
