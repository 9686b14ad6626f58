import AppsSchema
import AutomataSchema
import ClusterSchema
import CommonSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model
import OperationsSchema
import SwarmSchema

typealias Rule = V1.Alert.Status.Problem.Rule

extension Rule {
  /// Whether the times of this rule are dates that others have set, such as a deadline. The times of the other rules
  /// are timers, which a change of the wall clock must not advance or delay.
  var followsCalendar: Bool { [.voteExpiring, .override, .expiring, .expired].contains(self) }
}

/// A rule that applies to a resource at present.
struct Symptom: Sendable, Equatable {
  var since: Timestamp
  var firesAt: Timestamp
  /// For events, which have no end of their own.
  var until: Timestamp?
  var message: String
  /// Further lines.
  var details: String?
}

/// Which rules apply to which resources, from their status. No I/O or clock.
struct Symptoms: Sendable {
  static let outOfMemoryPeriod = Duration.seconds(600)
  /// Phases in which a resource is not ready because that is wanted.
  private static let resting = [
    "Completed", "Stopped", "Paused", "Suspended", "Installed", "Hibernating", "Hibernated",
  ]

  private struct Restarts: Sendable {
    var uid: String
    var count: Int64
    /// The latest ones, as many as the rule asks for.
    var times: [Timestamp] = []
  }

  let spec: AlertSpec
  private(set) var scope: WatchScope
  /// Only resources with a symptom.
  var all: [Subject: [Rule: Symptom]] = [:]
  /// Only resources that have restarted.
  private var restarts: [Subject: Restarts] = [:]
  /// When each resource last ran out of memory, by the clock of its node. The time only tells the events apart.
  private var outOfMemoryExits: [Subject: Timestamp] = [:]

  init(_ spec: AlertSpec, scope: WatchScope) {
    self.spec = spec
    self.scope = scope
  }

  /// Replaces the symptoms of a resource with those that follow from its status.
  ///
  /// - Parameter isListed: Whether the resource was read from a list, so that its status may be old. Otherwise it has
  ///   just changed.
  mutating func observe(_ resource: Resource, isListed: Bool = false, at now: Timestamp) {
    let subject = scope.subject(of: resource)
    // A job speaks for its runs.
    let isRun = resource.kind == V1.Process.kind && resource.metadata.annotations["aether/job-uid"] != nil
    guard scope.includes(owner: resource.metadata.owner), spec.watches(resource), !isRun else { return forget(subject) }
    var findings = Findings(before: all[subject] ?? [:], isListed: isListed, now: now)
    checkConditions(of: resource, &findings)
    checkOutOfMemory(of: resource, subject, &findings)
    checkRestarts(of: resource, subject, &findings)
    if let node = Typed<V1.Node>(resource) { checkReachability(of: node, &findings) }
    if let route = Typed<V1.Route>(resource) { checkCertificate(of: route, &findings) }
    if let swarm = Typed<V1.Swarm>(resource) {
      checkOverride(of: swarm, &findings)
      observeInitiatives(of: swarm, subject, at: now)
    }
    all[subject] = findings.found.isEmpty ? nil : findings.found
  }

  /// Applies the rules that need only the phase and the conditions.
  private func checkConditions(of resource: Resource, _ findings: inout Findings) {
    let status = resource.commonStatus
    let phase = resource.phase ?? ""
    func violated(_ type: String) -> V1.Condition? { status.conditions.first { $0.type == type && !$0.isTrue } }
    if spec.failed, let run = violated("Succeeded") {
      findings.note(.failed, since: run.since, "failed", run.message)
    } else if spec.failed, phase == "Failed" || phase == "Error" {
      findings.note(.failed, "failed", status.message ?? "")
    }
    // One notice is enough for what has failed.
    let isCoveredByFailure = findings.found[.failed] != nil && !findings.wasFiring(.notReady)
    if let delay = spec.notReady, let ready = violated("Ready"), !Symptoms.resting.contains(phase),
      ready.reason != "InProgress", !isCoveredByFailure
    {
      findings.note(.notReady, since: ready.since, after: delay, "is not ready (\(phase))", ready.message)
    }
    if spec.rolledBack, let updated = violated("Updated"), updated.reason == "RolledBack" {
      findings.note(.rolledBack, since: updated.since, "was rolled back", updated.message)
    }
    if let rule = spec.phase, rule.names.contains(phase.lowercased()) {
      findings.note(.phase, after: rule.duration, "is \(phase)", status.message ?? "")
    }
  }

  private mutating func checkOutOfMemory(of resource: Resource, _ subject: Subject, _ findings: inout Findings) {
    // The runs of a job tell their ends as a process does.
    let runs = Typed<V1.Job>(resource)?.status.runs ?? []
    let exits = runs.map { V1.ProcessExit($0.json) } + [Typed<V1.Process>(resource)?.status.lastExit ?? .empty]
    guard spec.outOfMemory, let exit = exits.last(where: { $0.reason == .oomKilled }),
      outOfMemoryExits.updateValue(exit.finishedAt, forKey: subject) != exit.finishedAt
    else { return }
    let period = Symptoms.outOfMemoryPeriod
    let age = findings.isListed ? findings.now - exit.finishedAt : .zero
    let isRecent = (.zero - period..<period).contains(age)
    guard isRecent else { return }
    findings.note(.outOfMemory, since: exit.finishedAt, "ran out of memory", exit.message)
    findings.found[.outOfMemory]?.until = findings.now + (period - max(age, .zero))
  }

  private mutating func checkRestarts(of resource: Resource, _ subject: Subject, _ findings: inout Findings) {
    let now = findings.now
    guard let rule = spec.restarts,
      let times = newRestarts(of: resource, subject, isListed: findings.isListed, at: now),
      times.count(where: { now - $0 <= rule.within }) >= rule.count || findings.wasFiring(.restarts)
    else { return }
    let lastExit = Typed<V1.Process>(resource)?.status.lastExit
    findings.note(.restarts, "keeps restarting", lastExit?.message ?? resource.commonStatus.message ?? "")
    findings.found[.restarts]?.until = now + rule.within
  }

  /// - Returns: the times of its latest restarts; `nil` unless there is a new one.
  private mutating func newRestarts(of resource: Resource, _ subject: Subject, isListed: Bool, at now: Timestamp)
    -> [Timestamp]?
  {
    // The number of a cell is the sum of its processes'.
    guard let kept = spec.restarts?.count, resource.kind != V1.Cell.kind else { return nil }
    let uid = resource.metadata.uid
    let count = resource.restarts
    var known =
      restarts[subject].flatMap { $0.uid == uid ? $0 : nil } ?? Restarts(uid: uid, count: isListed ? count : 0)
    let added = Int(max(0, min(count - known.count, Int64(kept))))
    known.count = count
    known.times = (known.times + repeatElement(now, count: added)).suffix(kept)
    restarts[subject] = count == 0 ? nil : known
    return added > 0 ? known.times : nil
  }

  /// Sets or removes one symptom of a subject, and leaves its others as they are.
  mutating func set(_ symptom: Symptom?, for rule: Rule, of subject: Subject) {
    all[subject, default: [:]][rule] = symptom
    if all[subject]?.isEmpty == true { all[subject] = nil }
  }

  mutating func forget(_ subject: Subject) {
    all[subject] = nil
    restarts[subject] = nil
    outOfMemoryExits[subject] = nil
    if subject.kind == V1.Swarm.kind { forgetInitiatives(of: subject) }
  }

  /// Forgets the resources that are not in a list. Credentials are not resources, and stay.
  mutating func keepOnly(_ subjects: Set<Subject>) {
    let known = Array(all.keys) + restarts.keys + outOfMemoryExits.keys
    for subject in known where !subject.isCredential && !subjects.contains(subject.swarm ?? subject) {
      forget(subject)
    }
  }

  /// Takes on the present privilege of the alert's owner, and forgets what the alert may no longer see.
  mutating func setPrivilege(_ privilege: Privilege) {
    scope.privilege = privilege
    for (subject, symptoms) in all {
      let visible = symptoms.filter { scope.includes(subject, rule: $0.key) }
      all[subject] = visible.isEmpty ? nil : visible
    }
  }

  /// Moves all timers along with a wall clock that has jumped, so that each has as much time left as before.
  mutating func shiftTimers(by jump: Duration) {
    for (subject, symptoms) in all {
      for (rule, symptom) in symptoms where !rule.followsCalendar {
        var shifted = symptom
        shifted.since = symptom.since + jump
        shifted.firesAt = symptom.firesAt + jump
        shifted.until = symptom.until.map { $0 + jump }
        all[subject]?[rule] = shifted
      }
    }
    for (subject, known) in restarts { restarts[subject]?.times = known.times.map { $0 + jump } }
  }

  mutating func expire(at now: Timestamp) {
    for (subject, symptoms) in all {
      let left = symptoms.filter { $0.value.until.map { now < $0 } ?? true }
      all[subject] = left.isEmpty ? nil : left
    }
  }
}

extension Resource {
  /// The number of restarts in the status, or 0 for a kind that does not count restarts of its own.
  fileprivate var restarts: Int64 {
    switch kind {
    case V1.App.kind: Typed<V1.App>(expecting: self).status.restarts
    case V1.Automaton.kind: Typed<V1.Automaton>(expecting: self).status.restarts
    case V1.Machine.kind: Typed<V1.Machine>(expecting: self).status.restarts
    case V1.Pod.kind: Typed<V1.Pod>(expecting: self).status.restarts
    case V1.Process.kind: Typed<V1.Process>(expecting: self).status.restarts
    default: 0
    }
  }
}
