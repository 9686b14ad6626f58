import Control
import JSON
import Model

/// What a deployment or a pod has rolled out, oldest first. Kept in its status.
struct Revisions<Template: ReplicaTemplate>: Sendable {
  static var countMax: Int { 10 }
  private static var templatesBytesMax: Int { 512 << 10 }

  struct Revision: Sendable {
    enum Outcome: String, Sendable {
      case rollingOut = "RollingOut"
      case complete = "Complete"
      case rolledBack = "RolledBack"
      /// A later one came before it was complete.
      case superseded = "Superseded"
    }

    var number: Int64
    /// Identifies all that its replicas are made from. An earlier revision may have the same.
    var version: String
    var template: Template
    var createdAt: Timestamp
    var cause: String
    var outcome = Outcome.rollingOut
    /// Why it was rolled back.
    var message = ""
  }

  private(set) var all: [Revision]

  var latest: Revision? { all.last }
  /// What a failed rollout returns to.
  var lastComplete: Revision? { all.last { $0.outcome == .complete } }
  /// What the replicas are to be.
  var target: Revision? { latest?.outcome == .rolledBack ? lastComplete : latest }

  mutating func add(_ version: String, _ template: Template, cause: String, at now: Timestamp) {
    if latest?.outcome == .rollingOut { endLatest(.superseded) }
    all.append(
      Revision(number: (latest?.number ?? 0) + 1, version: version, template: template, createdAt: now, cause: cause))
    while all.count > Self.countMax || templates.bytes().count > Self.templatesBytesMax,
      let oldest = all.dropLast().firstIndex(where: { $0.number != lastComplete?.number })
    {
      all.remove(at: oldest)
    }
  }

  mutating func endLatest(_ outcome: Revision.Outcome, _ message: String = "") {
    guard let last = all.indices.last else { return }
    (all[last].outcome, all[last].message) = (outcome, message)
  }

  init(status: JSON) {
    all = (status["history"]?.arrayValue ?? []).compactMap { json in
      guard let number = json["revision"]?.integerValue, let version = json["version"]?.stringValue,
        let template = json["template"]?.stringValue.flatMap({ status["templates"]?[$0] }),
        let createdAt = json["createdAt"]?.stringValue.flatMap(Timestamp.init),
        let outcome = json["outcome"]?.stringValue.flatMap(Revision.Outcome.init)
      else { return nil }
      return Revision(
        number: number, version: version, template: Template(template), createdAt: createdAt,
        cause: json["cause"]?.stringValue ?? "", outcome: outcome, message: json["message"]?.stringValue ?? "")
    }
  }

  /// `status.history`
  var history: JSON {
    .array(
      all.map { revision in
        var json: JSONObject = [
          "revision": .integer(revision.number), "createdAt": .string(revision.createdAt.description),
          "cause": .string(revision.cause), "outcome": .string(revision.outcome.rawValue),
          "version": .string(revision.version), "template": .string(revision.template.fingerprint),
        ]
        if !revision.message.isEmpty { json["message"] = .string(revision.message) }
        return .object(json)
      })
  }

  /// `status.templates`
  var templates: JSON { .object(all.reduce(into: [:]) { $0[$1.template.fingerprint] = $1.template.json }) }
}
