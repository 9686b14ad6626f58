import CommonSchema
import ContainersSchema
import Control
import JSON
import KubernetesClient
import Model
import Store

/// The planning of one outermost resource with all that is inside it.
struct Family {
  struct Outcome {
    var wants: [ObjectKey: Want] = [:]
    var writes: [Write] = []
    var events: [EventRecord] = []
  }

  let key: ResourceKey
  let core: BackendCore
  let now: Timestamp
  private(set) var outcome = Outcome()

  init(key: ResourceKey, core: BackendCore, now: Timestamp) { (self.key, self.core, self.now) = (key, core, now) }

  /// Oldest first.
  func children(of key: ResourceKey) -> [Resource] {
    (core.children[key] ?? []).compactMap { core.resources[$0] }
      .sorted { ($0.metadata.createdAt, $0.key) < ($1.metadata.createdAt, $1.key) }
  }

  mutating func want(_ manifest: Manifest) { outcome.wants[manifest.key] = .present(manifest) }
  mutating func keep(_ key: ObjectKey) { outcome.wants[key] = outcome.wants[key] ?? .kept }
  /// Also lets the family hear when it is gone.
  mutating func remove(_ key: ObjectKey) { outcome.wants[key] = outcome.wants[key] ?? .absent }

  /// Writes a status in the form of ``Declared/status(_:isReady:tellsUpdated:_:members:)``, if it has changed.
  mutating func report(
    _ view: some ResourceView, _ progress: Progress, isReady: Bool = false, members: some Document = V1.ResourceStatus()
  ) {
    let resource = view.untyped
    let message = String(decoding: progress.message.utf8.prefix(1000), as: UTF8.self)
    var conditions = resource.commonStatus.conditions
    conditions.set(
      "Ready", isReady, reason: isReady ? "Running" : progress.reason, message: isReady ? "" : message, at: now)
    if resource.kind != V1.Process.kind {
      conditions.set(
        "Updated", progress.isUpdated, reason: progress.isUpdated ? "UpToDate" : progress.reason,
        message: progress.isUpdated ? "the specification is in effect" : message, at: now)
    }
    let isExplained = !isReady || !message.isEmpty
    var status = V1.ResourceStatus(members.json)
    status.phase = progress.phase
    status.observedGeneration = resource.metadata.generation
    status.reason = isExplained ? progress.reason : nil
    status.message = isExplained ? message : nil
    status.conditions = conditions
    guard write(status.json, of: resource), progress.phase != resource.phase else { return }
    outcome.events.append(
      EventRecord(
        at: now, key: resource.key, workload: resource.metadata.uid,
        isWarning: ["Failed", "BackOff", "Degraded"].contains(progress.phase), reason: progress.reason,
        message: (resource.phase.map { "\($0) to " } ?? "") + progress.phase + (message.isEmpty ? "" : ": \(message)")))
  }

  /// It expects the revision, since the resource may have been placed elsewhere in the meantime.
  @discardableResult
  mutating func write(_ status: JSON, of resource: Resource) -> Bool {
    guard status != resource.status else { return false }
    let metadata = resource.metadata
    outcome.writes.append(.updateStatus(resource.key, uid: metadata.uid, expected: metadata.revision, status: status))
    return true
  }

  mutating func delete(_ resource: Resource) {
    outcome.writes.append(.delete(resource.key, uid: resource.metadata.uid))
  }

  mutating func release(_ resource: Resource) {
    guard resource.metadata.finalizers.contains(KindDefinition.nodeFinalizer) else { return }
    outcome.writes += [
      .require(resource.key, revision: resource.metadata.revision),
      .removeFinalizer(resource.key, KindDefinition.nodeFinalizer),
    ]
  }

  /// Why the API server has not taken a write of an object; `nil`: it has, or is about to.
  func refusal(of key: ObjectKey, phase: String) -> Progress? {
    guard let failure = core.ledger.failure(of: key), !failure.isConflict, !failure.isNotFound else { return nil }
    let reason = failure.isTransient ? "Unavailable" : failure.isOverQuota ? "QuotaExceeded" : "Refused"
    return Progress(
      phase: failure.isTransient ? "Pending" : phase, reason: reason, message: "Kubernetes: \(failure.message)",
      isUpdated: false)
  }
}

extension Progress {
  init(_ refusal: Refusal) {
    self.init(phase: "Failed", reason: "Unsupported", message: refusal.message, isUpdated: false)
  }

  init(pending reason: String, _ message: String) {
    self.init(phase: "Pending", reason: reason, message: message, isUpdated: false)
  }
}
