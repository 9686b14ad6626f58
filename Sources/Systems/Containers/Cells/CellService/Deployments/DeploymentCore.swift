import ContainersSchema
import Control
import Gateway
import JSON
import Model
import Node
import NodeAPI

/// Decides which replicas a deployment or a pod creates and removes next.
///
/// Phases: `Pending` (waits for a secret or config), `Progressing` (an update is being prepared, or replicas are being started
/// or replaced), `Running`, `Degraded` (replicas are not ready, or the last revision was rolled back), `Failed` (a rollout is
/// overdue, and goes on), `BackOff` (no replica is ready, and a container waits to restart), `Stopped`, `Terminating`.
/// A pod whose containers have all ended for good is `Completed` or `Failed`.
struct DeploymentCore<Template: ReplicaTemplate>: WorkloadCore {
  typealias Spec = DeploymentSpec<Template>

  private static var valuesCause: String { "changed a secret, config or approval" }
  /// Compose sets this annotation to `UID/REVISION`, so that the users of a secret are replaced in their order.
  private static var heldRevisionAnnotation: String { "compose/held-revision" }

  var declared: Declared<Spec>
  var revisions: Revisions<Template>
  private var restartCount: Int64
  private var isRestartWanted = false
  /// The last node of each replica, by its number, if replicas write to files or stop before their successors start.
  /// Replicas that were scaled away keep their entry, so that they find their host directories again.
  private var homes: [String: String]
  /// The numbers of the replicas when they were last complete. Scaling down leaves a gap if it removes an unready one.
  private var numbers: Set<Int>
  private var ports: CellPortRecord
  /// The time of the first plan since the daemon started. The time that it was down does not count against a replica.
  private(set) var awakeSince: Timestamp?
  /// The node of each replica and since when it is there, by uid. A replica that has moved, or lost its node, gets the
  /// full timeout again to become ready.
  private var stays: [String: (node: String?, since: Timestamp)] = [:]
  /// The uids of the replicas that have been ready since they were started.
  private var wereReady: Set<String> = []
  /// The time that each ready replica reports, and when it was first seen here, by uid.
  private var sightings: [String: (readySince: Timestamp, at: Timestamp)] = [:]
  /// The time since which an update has lacked a secret or config.
  var missingValueSince: Timestamp?
  /// After a restore from the trash, the files whose replicas have not been created yet.
  private var restoredFiles: [V1.RestoredFiles]

  init(resource: Resource) {
    declared = Declared(resource)
    let status = Typed<Template.Kind>(expecting: resource).status
    revisions = Revisions(status)
    restartCount = status.restartCount
    restoredFiles = status.restoredFiles
    homes = status.homes.dictionary
    numbers = Set(status.numbers.map { Int($0) })
    ports = CellPortRecord(status.ports, createdAt: resource.metadata.createdAt)
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }
  mutating func restart() { isRestartWanted = true }

  var references: [ResourceKey] { declared.spec?.references.map { $0.resource(of: declared.key.owner) } ?? [] }

  var summary: WorkloadSummary {
    WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
  }

  /// Returns the claims on the workload's host ports. It holds them even while no replica exists.
  mutating func portClaims(at now: Timestamp) -> [PortClaim] {
    if let spec = declared.spec { ports.declare(spec.ports.map(\.host), group: declared.key, at: now) }
    return ports.claims
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    awakeSince = awakeSince ?? view.now
    let all = (view.observation as? DeploymentObservation)?.replicas ?? []
    let replicas = withObservedReadyTimes(
      declared.isDeleting ? all : all.filter { !$0.isAtRest && !isLeftAlone($0, view) }, at: view.now)
    stays = replicas.reduce(into: [:]) { new, replica in
      // Its processes are newer than it is if it was stopped.
      let startedAt = replica.containers.compactMap(\.process?.metadata.createdAt).reduce(replica.createdAt, max)
      let stay = stays[replica.uid] ?? (replica.node, startedAt)
      new[replica.uid] = stay.node == replica.node ? stay : (replica.node, view.now)
    }
    wereReady = Set(replicas.filter { $0.readySince != nil || wereReady.contains($0.uid) }.map(\.uid))
    let wanted =
      declared.isDeleting || declared.spec?.isStopped != false ? 0 : nodes(view)?.count ?? declared.spec?.replicas ?? 0
    recordHomes(of: all)
    revisions.recordImages((view.observation as? DeploymentObservation)?.images ?? [:])
    restoredFiles.removeAll { files in
      revisions.all.count > 1 || all.contains { $0.onlyNode.map { $0 == files.node } ?? ($0.number == files.replica) }
    }
    var plan = Plan()
    var progress = decide(replicas, wanted, view, &plan)
    reportLostFiles(of: all, in: &progress, view, &plan)
    if let failure = view.failure, progress.reason != "RolledBack" {
      progress.reason = failure.failure.code
      progress.message = failure.failure.message
    }
    let live = replicas.filter { !$0.isDeleting }
    recordNumbers(of: live, wanted)
    let ready = live.count { $0.readySince != nil }
    let counts = V1.ReplicaCounts(
      wanted: Int64(wanted), ready: Int64(ready),
      updated: Int64(live.count { $0.version == revisions.target?.version }),
      summary: "\(ready)/\(wanted)", cells: replicas.map(\.key.name))
    var status = V1.Deployment.Status(
      replicas: counts, revision: revisions.target?.number, restartCount: restartCount > 0 ? restartCount : nil,
      ports: ports.status)
    for member in Template.status(of: replicas).members { status.object[member.name] = member.value }
    if progress.phase == "Completed" || progress.reason == "ContainerFailed" {
      declared.conditions.set("Ended", true, reason: progress.reason, message: progress.message, at: view.now)
    } else {
      declared.conditions.remove(type: "Ended")
    }
    if !homes.isEmpty { status.homes = Members(sorting: homes) }
    if !homes.isEmpty, numbers.contains(where: { $0 > numbers.count }) {
      status.numbers = numbers.sorted().map { Int64($0) }
    }
    status.history = revisions.history
    status.templates = revisions.templates
    if !restoredFiles.isEmpty { status.restoredFiles = restoredFiles }
    assert(!plan.isReleased || (declared.isDeleting && plan.command == nil), "only a deleted workload is released")
    plan.status = declared.status(progress, isReady: wanted > 0 && ready >= wanted, view, members: status.object)
    return plan
  }

  /// Names the replicas that have started without their earlier files, in a condition, an event and the message.
  private mutating func reportLostFiles(
    of replicas: [Replica], in progress: inout Progress, _ view: WorkloadView, _ plan: inout Plan
  ) {
    let names = replicas.filter { $0.hasLostFiles && !$0.isDeleting }.map(\.key.name)
    guard !names.isEmpty else { return declared.conditions.remove(type: "FilesKept") }
    let message = "\(names.joined(separator: ", ")) started empty: the files written over the image are missing"
    if declared.conditions[type: "FilesKept"]?.message != message { plan.warning = ("FilesLost", message) }
    declared.conditions.set("FilesKept", false, reason: "FilesLost", message: message, at: view.now)
    if progress.message.isEmpty { progress.message = message }
  }

  /// Updates ``homes`` from the replicas' current nodes.
  private mutating func recordHomes(of replicas: [Replica]) {
    guard let spec = declared.spec else { return }
    guard !spec.isOnEveryNode, spec.sharesFiles || spec.surge == 0 else { return homes = [:] }
    for replica in replicas.sorted(by: { $0.createdAt < $1.createdAt }) {
      if let node = replica.node { homes["\(replica.number)"] = replica.isLeaving ? nil : node }
    }
  }

  /// Updates ``numbers`` if all wanted replicas exist and are of the target revision.
  private mutating func recordNumbers(of live: [Replica], _ wanted: Int) {
    let version = revisions.target?.version
    let held = Set(live.map(\.number))
    if wanted > 0, held.count == wanted, live.allSatisfy({ $0.version == version }) { numbers = held }
  }

  /// Returns the nodes that should each have a replica. It is `nil` without `everyNode`, and until they are known.
  private func nodes(_ view: WorkloadView) -> [String?]? {
    declared.spec?.isOnEveryNode == true ? (view.observation as? DeploymentObservation)?.nodes?.present : nil
  }

  /// Returns whether an `everyNode` replica is on a node that accepts no workloads now, so that rollouts skip it.
  private func isLeftAlone(_ replica: Replica, _ view: WorkloadView) -> Bool {
    declared.spec?.isOnEveryNode == true && declared.spec?.isStopped == false
      && (view.observation as? DeploymentObservation)?.nodes?.absent.contains(replica.onlyNode) == true
  }

  /// Returns the replicas with `readySince` set to when they were first seen to be ready, and records those times.
  ///
  /// `minReady` counts from then, since a status can arrive late, with the report of a crash right behind it, or come
  /// from a node with another clock.
  private mutating func withObservedReadyTimes(_ replicas: [Replica], at now: Timestamp) -> [Replica] {
    let earlier = exchange(&sightings, with: [:])
    return replicas.map { replica in
      guard let since = replica.readySince else { return replica }
      var replica = replica
      let seenAt = earlier[replica.uid].flatMap { $0.readySince == since ? $0.at : nil } ?? now
      sightings[replica.uid] = (since, seenAt)
      replica.readySince = seenAt
      return replica
    }
  }

  /// Advances the revisions, sets the plan's next command, and returns the progress to report.
  private mutating func decide(_ replicas: [Replica], _ wanted: Int, _ view: WorkloadView, _ plan: inout Plan)
    -> Progress
  {
    if declared.isDeleting {
      let isInTrash = (view.observation as? DeploymentObservation)?.isInTrash == true
      plan.command = isInTrash ? removal(of: replicas.filter { !$0.isDeleting }) : command(.moveToTrash)
      plan.isReleased = isInTrash && replicas.isEmpty && view.inFlight == nil
      return Progress(phase: "Terminating", reason: "Deleted", message: "waiting for \(replicas.count) replicas to end")
    }
    guard let spec = declared.spec else { return declared.invalid }
    guard !spec.isOnEveryNode || nodes(view) != nil else {
      plan.isTransient = true
      return Progress(phase: "Progressing", reason: "RollingOut", message: "listing the nodes", isUpdated: false)
    }
    let missing = beginRevisionIfNeeded(
      spec, hasEnded: !replicas.isEmpty && replicas.allSatisfy { $0.end != nil }, view)
    let preparation = advancePreparation(replicas, wanted, spec, view, &plan)
    if let latest = revisions.latest, latest.preparation != nil, latest.outcome == .rollingOut, wanted > 0 {
      plan.command = preparation
      plan.isTransient = true
      return Progress(
        phase: "Progressing", reason: "Preparing",
        message: "preparing revision \(latest.number): pulling its images, and checking what it needs", isUpdated: false
      )
    }
    let overdue = wanted > 0 ? judgeRollout(replicas, wanted, spec, view, &plan) : nil
    if let target = revisions.target {
      plan.command = nextStep(replicas, wanted, target, spec, view, &plan) ?? preparation
    }
    if let missing, wanted > 0, revisions.latest?.template != spec.template || hasNewImages(view) {
      return progress(waitingFor: missing, replicas, view, &plan)
    }
    missingValueSince = nil
    if let end = end(of: replicas, wanted) { return end }
    // The failure of a later revision's preparation is the more useful message.
    if let overdue, revisions.latest?.preparation == nil {
      return Progress(phase: "Failed", reason: "RolloutFailed", message: overdue, isUpdated: false)
    }
    let usual = progress(replicas, wanted, spec, view, &plan)
    return wanted > 0 ? usual.reportingCrash(among: replicas, version: revisions.target?.version) : usual
  }

  /// Returns the final phase if all replicas have ended permanently and no others will follow, and `nil` otherwise.
  private func end(of replicas: [Replica], _ wanted: Int) -> Progress? {
    guard wanted > 0, replicas.count == wanted,
      replicas.allSatisfy({ $0.end != nil && $0.isWhole && !$0.isDeleting && $0.version == revisions.latest?.version }),
      revisions.latest?.outcome != .rolledBack
    else { return nil }
    guard let failed = replicas.first(where: { $0.end == .failed }) else {
      return Progress(phase: "Completed", reason: "Completed", message: "all containers have completed")
    }
    return Progress(phase: "Failed", reason: "ContainerFailed", message: "\(failed.key.name): \(failed.problem)")
  }

  /// Returns whether an apply has found new images since the latest revision began.
  private func hasNewImages(_ view: WorkloadView) -> Bool {
    view.resource.metadata.imageUpdates != RevisionVersion.imageUpdates(of: revisions.latest?.version ?? "")
  }

  /// Begins a revision if something has changed that replicas are made from.
  ///
  /// - Returns: A missing secret or config, without which that cannot be decided.
  private mutating func beginRevisionIfNeeded(_ spec: Spec, hasEnded: Bool, _ view: WorkloadView) -> ValueReference? {
    let metadata = view.resource.metadata
    let isHeld = metadata.annotations[Self.heldRevisionAnnotation] == "\(metadata.uid)/\(revisions.latest?.number ?? 0)"
    // Work that is done is not repeated because of a new password.
    if hasEnded || isHeld, !isRestartWanted, !hasNewImages(view), revisions.latest?.template == spec.template {
      return nil
    }
    let values: String
    switch spec.references.version(in: view) {
    case .missing(let reference): return reference
    case .known(let version): values = version
    }
    if isRestartWanted { restartCount += 1 }
    defer { isRestartWanted = false }
    let approval = view.resource.metadata.approval ?? ""
    let fingerprint = Fingerprint(.string("\(spec.template.fingerprint) \(values) \(restartCount) \(approval)"))
    let version = RevisionVersion.text(fingerprint, imageUpdates: view.resource.metadata.imageUpdates)
    guard version != revisions.latest?.version else { return nil }
    let cause: String
    if let latest = revisions.latest {
      if latest.template != spec.template {
        cause = "changed " + spec.template.differences(from: latest.template).joined(separator: ", ")
      } else if isRestartWanted {
        cause = "restart"
      } else {
        cause = hasNewImages(view) ? "changed an image" : Self.valuesCause
      }
    } else {
      cause = "created"
    }
    let names = spec.template.parts(view.resource.metadata).compactMap { $0.cell?.imageTag }
    let pinnedImages = view.resource.metadata.pinnedImages.filter { names.contains($0.key) }
    revisions.add(
      version, spec.template, cause: cause, keepsImages: cause == Self.valuesCause, pinnedImages: pinnedImages,
      at: view.now)
    return nil
  }

  /// Marks the rollout as complete when all replicas are replaced, or rolls it back when a new one has failed.
  ///
  /// - Returns: The reason for a failure that is not rolled back, so that the rollout continues.
  private mutating func judgeRollout(
    _ replicas: [Replica], _ wanted: Int, _ spec: Spec, _ view: WorkloadView, _ plan: inout Plan
  ) -> String? {
    guard let revision = revisions.rollout else { return nil }
    let new = replicas.filter { $0.version == revision.version && !$0.isDeleting && !$0.isStopped }
    if new.count >= wanted, new.allSatisfy({ $0.isAvailable(after: spec.minReady, at: view.now) }),
      replicas.allSatisfy({ $0.version == revision.version || $0.isStuck })
    {
      revisions.end(revision, .complete)
      return nil
    }
    var troubles = new.filter { $0.readySince == nil && $0.end != .completed }.map {
      (
        since: stays[$0.uid]?.since ?? $0.createdAt, isFinal: $0.hasFailed,
        text: "\($0.key.name) did not become ready: \($0.problem)"
      )
    }
    if let failure = view.failure {
      troubles.append((new.map(\.createdAt).max() ?? revision.createdAt, false, failure.failure.message))
    }
    for trouble in troubles {
      let deadline = max(trouble.since, awakeSince ?? view.now) + spec.timeout
      guard trouble.isFinal || deadline <= view.now else {
        plan.wake(at: deadline)
        continue
      }
      guard let fallback = rollbackTarget(spec), fallback.version != revision.version else { return trouble.text }
      revisions.end(revision, .rolledBack, trouble.text)
      break
    }
    return nil
  }

  /// Returns the revision that a failed rollout returns to, or `nil` if it goes on.
  private func rollbackTarget(_ spec: Spec) -> Revisions<Template>.Revision? {
    guard spec.rollsBack, let fallback = revisions.lastComplete else { return nil }
    // Nobody has checked the owner's right to other volumes, for this number of replicas.
    return spec.template.hasReplicaVolumes(of: fallback.template) ? fallback : nil
  }

  /// Returns the next command that brings the replicas closer to the target revision and count, if there is one.
  private func nextStep(
    _ replicas: [Replica], _ declaredCount: Int, _ target: Revisions<Template>.Revision, _ spec: Spec,
    _ view: WorkloadView, _ plan: inout Plan
  ) -> DeploymentCommand? {
    let observed = view.observation as? DeploymentObservation
    let (wanted, surge) = limits(of: replicas, declaredCount, target, spec, view)
    let all = (observed?.replicas ?? []).filter { !$0.isDeleting && !isLeftAlone($0, view) }
    let suitable = spec.isOnEveryNode ? observed?.nodes.map { $0.present + $0.absent } : nil
    let unsuitable = all.filter { $0.onlyNode != nil && suitable?.contains($0.onlyNode) == false }
    if !unsuitable.isEmpty { return removal(of: unsuitable) }
    if spec.isStopped {
      let running = all.filter { !$0.isStopped }
      return running.isEmpty ? creationOfStoppedReplicas(target, view) : command(.stop(running))
    }
    if all.contains(where: \.isStopped) { return resumption(of: all, wanted, target, view) }
    let areFixed = !target.template.replicaVolumes.isEmpty
    // With another number, a successor would start on another node, and find another replica's files.
    let keepsNumbers = !areFixed && spec.sharesFiles && Set(homes.values).count > 1
    let slots = Slots(wanted: wanted, nodes: nodes(view), areFixed: areFixed, preferred: keepsNumbers ? numbers : [])
    let unwanted = replicas.filter { !$0.isDeleting && slots.excludes($0) }
    // Replicas that are not ready come first, since they are of least use.
    let live = replicas.filter { !$0.isDeleting && !slots.excludes($0) }.sorted {
      ($0.readySince == nil ? 0 : 1) < ($1.readySince == nil ? 0 : 1)
    }
    // First, so that no replica stops for a size that a quota refuses.
    let outgrown = slots.areFixed ? live.flatMap { target.template.outgrownVolumes(of: $0) } : []
    if !outgrown.isEmpty { return command(.grow(outgrown)) }
    func isNew(_ replica: Replica) -> Bool {
      replica.version == target.version && replica.isWhole && !(replica.isLeaving && surge > 0)
        && slots.fits(replica) && !(slots.areFixed && target.template.lacksVolume(replica))
    }
    let new = live.filter(isNew)
    let old = live.filter { !isNew($0) }
    for since in new.compactMap(\.readySince) where since + spec.minReady > view.now {
      plan.wake(at: since + spec.minReady)
    }
    let available = new.filter { $0.isAvailable(after: spec.minReady, at: view.now) }
    let replaced = Set(available.map(\.number))
    let oldReady = old.filter { $0.readySince != nil }.sorted {
      replaced.contains($0.number) && !replaced.contains($1.number)
    }
    let counted = replicas.filter { !slots.excludes($0) }
    // None stops first while one on a lost node would keep its successor from starting.
    let stopsFirst = surge == 0 && !(counted.count > wanted && counted.contains(where: \.isStuck))
    let spare = oldReady.count + available.count - max(0, stopsFirst ? wanted - 1 : wanted)
    // The lowest numbers stay, since clients may know them by name.
    let surplus = new.count <= wanted ? [] : new.sorted { $0.rank < $1.rank }.prefix(new.count - wanted)
    // A drain does not wait for the other replicas to be well.
    let relieved = oldReady.count { $0.isLeaving && replaced.contains($0.number) }
    let leaving = unwanted + surplus + old.filter { $0.readySince == nil } + oldReady.prefix(max(relieved, spare))
    if !leaving.isEmpty { return replacement(of: Array(leaving), view) }
    let count = min(wanted - new.count, wanted + surge - counted.count)
    let next = slots.next(
      beside: new, among: observed?.replicas ?? [], prefix: "\(declared.key.name)/v\(target.number)-"
    ).prefix(
      max(0, count))
    return next.isEmpty ? nil : command(.create(next.map { parts(of: $0.name, on: $0.node, target, view) }))
  }

  /// Returns the number of replicas that a revision gets, and how many more may exist during a rollout.
  ///
  /// Both are lower than declared where a volume would get a second writer without the user's consent.
  private func limits(
    of replicas: [Replica], _ wanted: Int, _ target: Revisions<Template>.Revision, _ spec: Spec, _ view: WorkloadView
  ) -> (count: Int, surge: Int) {
    var count = wanted
    var surge = spec.surge
    let isDeclared = target.template == spec.template
    if !isDeclared, !target.template.replicaVolumes.isEmpty { surge = 0 }
    let shared = (view.observation as? DeploymentObservation)?.sharedVolumes ?? []
    let exclusive = spec.sharesVolumes ? [] : Set(target.template.writtenVolumes).subtracting(shared)
    // The number of replicas was admitted for the template in the spec, and not for the one that a rollback returns to.
    let isUnchecked = !isDeclared && !exclusive.isSubset(of: spec.template.writtenVolumes)
    if isUnchecked || !spec.template.hasReplicaVolumes(of: target.template) {
      count = min(wanted, max(1, replicas.count { $0.version == target.version && !$0.isDeleting }))
    }
    if count == 1, !exclusive.isEmpty { surge = 0 }
    return (count, surge)
  }

  /// Returns the command that takes the files of a restored, stopped workload out of the trash, where they would expire.
  private func creationOfStoppedReplicas(_ target: Revisions<Template>.Revision, _ view: WorkloadView)
    -> DeploymentCommand?
  {
    guard let files = restoredFiles.first else { return nil }
    let node = declared.spec?.isOnEveryNode == true ? files.node : nil
    var parts = self.parts(of: "\(declared.key.name)/v\(target.number)-\(files.replica)", on: node, target, view)
    parts.removeAll { $0.kind == V1.Process.kind }
    guard let index = parts.firstIndex(where: { $0.kind == V1.Cell.kind }) else { return nil }
    var outer = Typed<V1.Cell>(expecting: parts[index])
    outer.spec.stopped = true
    parts[index] = outer.untyped
    return command(.create([parts]))
  }

  /// Returns the command that starts stopped replicas again with their files. Those that are outdated or surplus are
  /// removed first.
  private func resumption(
    of replicas: [Replica], _ wanted: Int, _ target: Revisions<Template>.Revision, _ view: WorkloadView
  ) -> DeploymentCommand? {
    let stopped = replicas.filter(\.isStopped)
    let fitting = stopped.filter { $0.version == target.version && $0.hasAllCells }
      .prefix(max(0, wanted - replicas.count + stopped.count))
    if let removal = removal(of: stopped.filter { other in !fitting.contains { $0.uid == other.uid } }) {
      return removal
    }
    let starts = fitting.filter(\.isAtRest).map {
      ($0, parts(of: $0.key.name, on: $0.onlyNode, target, view).filter { $0.kind == V1.Process.kind })
    }
    return starts.isEmpty ? nil : command(.start(starts))
  }

  /// Returns the resources of one replica: its volumes, cells and processes.
  func parts(of replica: String, on node: String?, _ target: Revisions<Template>.Revision, _ view: WorkloadView)
    -> [Resource]
  {
    var metadata = Metadata(
      name: replica, owner: declared.key.owner, labels: view.resource.metadata.labels,
      finalizers: [KindDefinition.nodeFinalizer])
    for template in DeploymentDriver.templates { metadata.labels[template.label] = nil }
    metadata.labels[Template.label] = declared.key.name
    metadata.labels[Replica.versionLabel] = target.version
    metadata.annotations[Gateway.madeBy] = "\(Template.definition.singular)/\(declared.key.name)"
    metadata.annotations[Replica.wholeAnnotation] = declared.workload
    metadata.approval = view.resource.metadata.approval
    metadata.pathLimit = view.resource.metadata.pathLimit
    var parts = target.template.ownParts(metadata).map(\.resource)
    parts[0].metadata.onlyNode = node
    parts[0].metadata.homeNode = ReplicaSlot(cell: replica).flatMap { homes["\($0.number)"] }
    for index in parts.indices where !target.hasContainers {
      guard var cell = Typed<V1.Cell>(parts[index]) else { continue }
      cell.spec.container = nil
      parts[index] = cell.untyped
    }
    return target.template.volumes(of: metadata).map(\.untyped) + parts
  }

  /// - Parameter revision: The revision that the step is about, or `nil` for the target.
  func command(_ step: DeploymentCommand.Step, for revision: Revisions<Template>.Revision? = nil)
    -> DeploymentCommand
  {
    let revision = revision ?? revisions.target
    return DeploymentCommand(
      workload: declared.workload, key: declared.key, step: step, imageTime: revision?.imageTime,
      images: revision?.images ?? [:], restoredFiles: restoredFiles)
  }

  private func removal(of replicas: [Replica]) -> DeploymentCommand? {
    replicas.isEmpty ? nil : command(.remove(replicas))
  }

  /// Returns the command that removes replicas during a rollout, with the grace period that the update has for them.
  private func replacement(of replicas: [Replica], _ view: WorkloadView) -> DeploymentCommand {
    var removal = command(.remove(replicas))
    guard let grace = ReplacementGrace(view.resource.metadata) else { return removal }
    for replica in replicas where grace.applies(to: replica, revisions) {
      removal.graceSeconds[replica.uid] = grace.seconds
    }
    return removal
  }

  /// Whether a replica is on its way to being ready for the first time, and nothing has gone wrong so far.
  private func isStarting(_ replica: Replica, _ spec: Spec, _ view: WorkloadView, _ plan: inout Plan) -> Bool {
    let deadline = (stays[replica.uid]?.since ?? replica.createdAt) + spec.timeout
    guard !wereReady.contains(replica.uid), replica.nodeProblem == nil, !replica.hasSetback, view.now < deadline else {
      return false
    }
    plan.wake(at: deadline)
    return true
  }

  /// Returns the phase and message of a workload that has neither ended nor failed its rollout.
  private func progress(_ replicas: [Replica], _ wanted: Int, _ spec: Spec, _ view: WorkloadView, _ plan: inout Plan)
    -> Progress
  {
    let notice = spec.isOnEveryNode ? (view.observation as? DeploymentObservation)?.nodes?.notice : nil
    if let notice, wanted == 0, !spec.isStopped {
      return Progress(phase: "Pending", reason: "Unschedulable", message: notice, isUpdated: false)
    }
    guard wanted > 0, let latest = revisions.latest, let target = revisions.target else {
      return replicas.isEmpty
        ? Progress(
          phase: "Stopped", reason: "Stopped",
          message: spec.isOnEveryNode && !spec.isStopped ? "no node suits it" : "scaled to 0 replicas")
        : Progress(
          phase: "Progressing", reason: "Stopping", message: "waiting for \(replicas.count) replicas to end",
          isUpdated: false)
    }
    if latest.outcome == .rolledBack, let preparation = latest.preparation {
      let outlook = preparation == .pending ? "it starts once that is resolved" : "`aether restart` tries it again"
      return Progress(
        phase: "Degraded", reason: "RolledBack",
        message: "revision \(latest.number) was not started, and revision \(target.number) keeps running: "
          + "\(latest.message); \(outlook)", isUpdated: false)
    }
    if latest.outcome == .rolledBack {
      let advice =
        latest.cause == Self.valuesCause ? "; restore its secrets and configs, which keep the new values" : ""
      return Progress(
        phase: "Degraded", reason: "RolledBack",
        message: "revision \(latest.number) was rolled back to \(target.number): \(latest.message)" + advice,
        isUpdated: false)
    }
    let new = replicas.filter { $0.version == target.version && !$0.isDeleting }
    let unready = new.filter { $0.readySince == nil && $0.end != .completed }
    let ready = new.count - unready.count
    var message = "\(ready) of \(wanted) replicas of revision \(target.number) are ready"
    let waiting = unready.first { $0.nodeProblem != nil } ?? unready.first
    if let waiting, !waiting.problem.isEmpty {
      message += "; \(waiting.key.name): \(waiting.problem)"
    }
    if let stuck = replicas.first(where: \.isStuck) {
      message += "; \(stuck.key.name) cannot end until its node returns or is removed"
    }
    let isIncomplete = replicas.count != wanted || new.count(where: { !$0.isStopped }) != wanted
    let areStarting = !unready.isEmpty && unready.allSatisfy { isStarting($0, spec, view, &plan) }
    if latest.outcome == .rollingOut || isIncomplete || areStarting {
      return Progress(
        phase: "Progressing", reason: waiting?.nodeProblem ?? "RollingOut", message: message, isUpdated: false)
    }
    return ready < wanted
      ? Progress(phase: "Degraded", reason: waiting?.nodeProblem ?? "NotReady", message: message)
      : Progress(phase: "Running", reason: "Running", message: notice ?? "")
  }
}

extension Replica {
  /// Whether the replica is being deleted on a node that cannot be reached.
  fileprivate var isStuck: Bool { isDeleting && nodeProblem != nil && nodeProblem != "Unschedulable" }

  /// Whether the replica runs or is meant to, so that stopping it could interrupt a service.
  var isRunning: Bool { !isDeleting && !isStopped && end == nil }

  /// The order of removal when there are too many replicas. The lowest rank leaves first.
  fileprivate var rank: (Int, Int) { (readySince == nil ? 0 : 1, -number) }
}

extension Plan {
  mutating func wake(at time: Timestamp) { wakeAt = min(wakeAt ?? time, time) }
}
