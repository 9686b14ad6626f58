import ContainersSchema
import Control
import JSON
import Model

/// The text that identifies all that the replicas of a revision are made from.
enum RevisionVersion {
  static func text(_ fingerprint: Fingerprint, imageUpdates: Int) -> String {
    fingerprint.text + (imageUpdates > 0 ? ".\(imageUpdates)" : "")
  }

  static func imageUpdates(of version: String) -> Int {
    version.split(separator: ".").dropFirst().last.flatMap { Int($0) } ?? 0
  }
}

/// What a deployment or a pod has rolled out, oldest first. Kept in its status.
struct Revisions<Template: ReplicaTemplate>: Sendable {
  static var countMax: Int { 10 }
  private static var templatesBytesMax: Int { 512 << 10 }

  struct Revision: Sendable {
    typealias Outcome = V1.Revision.Outcome

    var number: Int64
    /// Identifies all that its replicas are made from. An earlier revision may have the same.
    var version: String
    var template: Template
    var createdAt: Timestamp
    var cause: String
    var outcome = Outcome.rollingOut
    /// Why it was rolled back.
    var message = ""
    /// The time at which the image tags were resolved: ``createdAt``, or that of the revision whose images this one
    /// keeps.
    var imageTime: Timestamp
    /// False for a template from a version without `container`: its replicas go on behaving as they did.
    var hasContainers: Bool
  }

  private(set) var all: [Revision]

  var latest: Revision? { all.last }
  /// The revision that a failed rollout returns to.
  var lastComplete: Revision? { all.last { $0.outcome == .complete } }
  /// The revision that the replicas should have.
  var target: Revision? { latest?.outcome == .rolledBack ? lastComplete : latest }

  /// Begins a new revision, which supersedes one that is still rolling out. The oldest are dropped beyond the limits.
  mutating func add(_ version: String, _ template: Template, cause: String, keepsImages: Bool, at now: Timestamp) {
    let imageTime = (keepsImages ? latest?.imageTime : nil) ?? now
    let hasContainers = all.last { $0.template == template }?.hasContainers ?? true
    if latest?.outcome == .rollingOut { endLatest(.superseded) }
    all.append(
      Revision(
        number: (latest?.number ?? 0) + 1, version: version, template: template, createdAt: now, cause: cause,
        imageTime: imageTime, hasContainers: hasContainers))
    while all.count > Self.countMax || templates.json.bytes().count > Self.templatesBytesMax,
      let oldest = all.dropLast().firstIndex(where: { $0.number != lastComplete?.number })
    {
      all.remove(at: oldest)
    }
  }

  mutating func endLatest(_ outcome: Revision.Outcome, _ message: String = "") {
    guard let last = all.indices.last else { return }
    all[last].outcome = outcome
    all[last].message = message
  }

  /// Restores the revisions from the status of a deployment or a pod.
  init(_ status: some ReplicatedStatus) {
    all = status.history.compactMap { saved in
      status.templates[saved.template].map {
        Revision(
          number: saved.revision, version: saved.version, template: Template($0), createdAt: saved.createdAt,
          cause: saved.cause, outcome: saved.outcome, message: saved.message ?? "", imageTime: saved.imageTime,
          hasContainers: saved.containers == true)
      }
    }
  }

  var history: [V1.Revision] {
    all.map {
      V1.Revision(
        revision: $0.number, createdAt: $0.createdAt, cause: $0.cause, outcome: $0.outcome, version: $0.version,
        template: $0.template.fingerprint, message: $0.message.nonEmpty,
        imagesResolvedAt: $0.imageTime == $0.createdAt ? nil : $0.imageTime, containers: $0.hasContainers ? true : nil)
    }
  }

  var templates: Members<JSON> { all.reduce(into: [:]) { $0[$1.template.fingerprint] = $1.template.json } }
}
