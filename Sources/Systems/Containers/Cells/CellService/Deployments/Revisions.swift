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
    /// The digests of its images by their names, as far as they are known.
    var images: [String: String]
    /// It is `nil` once replicas may be replaced with this revision.
    var preparation: V1.Revision.Preparation?
  }

  private(set) var all: [Revision]

  var latest: Revision? { all.last }
  /// The revision that a failed rollout returns to.
  var lastComplete: Revision? { all.last { $0.outcome == .complete } }
  /// The last revision that has passed its preparation.
  var lastPrepared: Revision? { all.last { $0.preparation == nil } }

  /// The revision that the replicas should have.
  var target: Revision? {
    guard latest?.outcome == .rolledBack else { return latest }
    return lastPrepared?.outcome == .rolledBack ? lastComplete : lastPrepared
  }

  /// The revision that is being rolled out. If the latest one cannot start, the rollout that it has interrupted goes on.
  var rollout: Revision? { target.flatMap { $0.outcome == .rollingOut || $0.outcome == .superseded ? $0 : nil } }

  /// Begins a new revision, which supersedes one that is still rolling out. The oldest are dropped beyond the limits.
  ///
  /// - Parameter pinnedImages: The digests that it uses instead of resolving these tags.
  mutating func add(
    _ version: String, _ template: Template, cause: String, keepsImages: Bool, pinnedImages: [String: String],
    at now: Timestamp
  ) {
    var images = pinnedImages
    if keepsImages, let latest {
      images = latest.images
    } else if let target, target.version == version {
      // The replicas stay as they are, as when the spec returns to the revision that a rollback has kept running.
      images.merge(target.images) { _, running in running }
    }
    let imageTime = (keepsImages ? latest?.imageTime : nil) ?? now
    let hasContainers = all.last { $0.template == template }?.hasContainers ?? true
    if latest?.outcome == .rollingOut { endLatest(.superseded) }
    if latest?.preparation == .pending { abandonPreparation() }
    all.append(
      Revision(
        number: (latest?.number ?? 0) + 1, version: version, template: template, createdAt: now, cause: cause,
        imageTime: imageTime, hasContainers: hasContainers, images: images, preparation: .pending))
    let needed = [lastComplete?.number, lastPrepared?.number]
    while all.count > Self.countMax || templates.json.bytes().count > Self.templatesBytesMax,
      let oldest = all.dropLast().firstIndex(where: { !needed.contains($0.number) })
    {
      all.remove(at: oldest)
    }
  }

  mutating func endLatest(_ outcome: Revision.Outcome, _ message: String = "") {
    if let latest { end(latest, outcome, message) }
  }

  mutating func end(_ revision: Revision, _ outcome: Revision.Outcome, _ message: String = "") {
    guard let index = all.lastIndex(where: { $0.number == revision.number }) else { return }
    all[index].outcome = outcome
    all[index].message = message
  }

  /// Lets the latest revision replace replicas, also if earlier attempts to prepare it have failed.
  mutating func finishPreparation() {
    guard let last = all.indices.last else { return }
    all[last].preparation = nil
    endLatest(.rollingOut)
  }

  /// Ends the attempts to prepare the latest revision.
  mutating func abandonPreparation() {
    guard let last = all.indices.last else { return }
    all[last].preparation = .abandoned
  }

  /// Adds the digests that are not recorded yet.
  ///
  /// - Parameter pinned: The digests of images by their names, for each time at which tags were resolved.
  mutating func recordImages(_ pinned: [Timestamp: [String: String]]) {
    for index in all.indices {
      all[index].images.merge(pinned[all[index].imageTime] ?? [:]) { recorded, _ in recorded }
    }
  }

  /// Restores the revisions from the status of a deployment or a pod.
  init(_ status: some ReplicatedStatus) {
    all = status.history.compactMap { saved in
      status.templates[saved.template].map {
        Revision(
          number: saved.revision, version: saved.version, template: Template($0), createdAt: saved.createdAt,
          cause: saved.cause, outcome: saved.outcome, message: saved.message ?? "", imageTime: saved.imageTime,
          hasContainers: saved.containers == true, images: saved.images.dictionary, preparation: saved.preparation)
      }
    }
  }

  var history: [V1.Revision] {
    all.map {
      V1.Revision(
        revision: $0.number, createdAt: $0.createdAt, cause: $0.cause, outcome: $0.outcome, version: $0.version,
        template: $0.template.fingerprint, message: $0.message.nonEmpty,
        imagesResolvedAt: $0.imageTime == $0.createdAt ? nil : $0.imageTime, containers: $0.hasContainers ? true : nil,
        images: $0.images.isEmpty ? nil : Members(sorting: $0.images), preparation: $0.preparation)
    }
  }

  var templates: Members<JSON> { all.reduce(into: [:]) { $0[$1.template.fingerprint] = $1.template.json } }
}
