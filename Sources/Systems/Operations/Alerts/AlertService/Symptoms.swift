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

/// What a resource is called among those of one owner.
struct Subject: Sendable, Hashable {
  var kind: String
  var name: String
}

typealias Rule = V1.Alert.Status.Problem.Rule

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
  /// Only resources with a symptom.
  var all: [Subject: [Rule: Symptom]] = [:]
  /// Only resources that have restarted.
  private var restarts: [Subject: Restarts] = [:]

  init(_ spec: AlertSpec) { self.spec = spec }

  /// - Parameter isListed: it was read, not changed: its earlier restarts have no known time.
  mutating func observe(_ resource: Resource, isListed: Bool = false, at now: Timestamp) {
    let subject = Subject(kind: resource.kind, name: resource.metadata.name)
    // A job speaks for its runs.
    let isRun = resource.kind == V1.Process.kind && resource.metadata.annotations["aether/job-uid"] != nil
    guard spec.watches(resource), !isRun else { return forget(subject) }
    let (status, phase, before) = (resource.commonStatus, resource.phase ?? "", all[subject] ?? [:])
    var found = before.filter { $0.value.until != nil }
    func note(_ rule: Rule, since: Timestamp? = nil, after delay: Duration = .zero, _ words: String...) {
      let start = min(before[rule]?.since ?? since ?? now, now)
      found[rule] = Symptom(
        since: start, firesAt: min(before[rule]?.firesAt ?? start + delay, now + delay),
        message: words.filter { !$0.isEmpty }.joined(separator: ": "))
    }
    func violated(_ type: String) -> V1.Condition? { status.conditions.first { $0.type == type && !$0.isTrue } }
    if spec.failed, let run = violated("Succeeded") {
      note(.failed, since: run.since, "failed", run.message)
    } else if spec.failed, phase == "Failed" || phase == "Error" {
      note(.failed, "failed", status.message ?? "")
    }
    // One notice is enough for what has failed.
    if let delay = spec.notReady, let ready = violated("Ready"), !Symptoms.resting.contains(phase),
      ready.reason != "InProgress",
      found[.failed] == nil || before[.notReady].map({ $0.firesAt <= now }) == true
    {
      note(.notReady, since: ready.since, after: delay, "is not ready (\(phase))", ready.message)
    }
    if spec.rolledBack, let updated = violated("Updated"), updated.reason == "RolledBack" {
      note(.rolledBack, since: updated.since, "was rolled back", updated.message)
    }
    if let rule = spec.phase, rule.names.contains(phase.lowercased()) {
      note(.phase, after: rule.duration, "is \(phase)", status.message ?? "")
    }
    // The runs of a job tell their ends as a process does.
    let runs = Typed<V1.Job>(resource)?.status.runs ?? []
    let lastExit = Typed<V1.Process>(resource)?.status.lastExit
    let exits = runs.map { V1.ProcessExit($0.json) } + [lastExit ?? .empty]
    if spec.outOfMemory, let exit = exits.last(where: { $0.reason == .oomKilled }),
      now < exit.finishedAt + Symptoms.outOfMemoryPeriod
    {
      note(.outOfMemory, since: exit.finishedAt, "ran out of memory", exit.message)
      found[.outOfMemory]?.until = exit.finishedAt + Symptoms.outOfMemoryPeriod
    }
    if let rule = spec.restarts, let times = newRestarts(of: resource, subject, isListed: isListed, at: now),
      times.count(where: { now - $0 <= rule.within }) >= rule.count || before[.restarts] != nil
    {
      note(.restarts, "keeps restarting", lastExit?.message ?? status.message ?? "")
      found[.restarts]?.until = now + rule.within
    }
    if let swarm = Typed<V1.Swarm>(resource) {
      found[.override] = nil
      if spec.failed || spec.votes, let override = swarm.status.override, now < override.until {
        note(.override, since: override.since, "is overridden by \(override.account)", override.reason)
        found[.override]?.until = override.until
      }
      observeInitiatives(of: swarm, at: now)
    }
    all[subject] = found.isEmpty ? nil : found
  }

  /// - Returns: the times of its latest restarts; `nil` unless there is a new one.
  private mutating func newRestarts(of resource: Resource, _ subject: Subject, isListed: Bool, at now: Timestamp)
    -> [Timestamp]?
  {
    // The number of a cell is the sum of its processes'.
    guard let kept = spec.restarts?.count, resource.kind != V1.Cell.kind else { return nil }
    let (uid, count) = (resource.metadata.uid, resource.restarts)
    var known =
      restarts[subject].flatMap { $0.uid == uid ? $0 : nil } ?? Restarts(uid: uid, count: isListed ? count : 0)
    let added = Int(max(0, min(count - known.count, Int64(kept))))
    (known.count, known.times) = (count, (known.times + repeatElement(now, count: added)).suffix(kept))
    restarts[subject] = count == 0 ? nil : known
    return added > 0 ? known.times : nil
  }

  /// - Parameter pressure: how full the disk of that node is; `nil`: it has enough space.
  /// - Returns: whether that is news.
  @discardableResult
  mutating func observeDisk(of node: String, pressure: String?, at now: Timestamp) -> Bool {
    let subject = Subject(kind: V1.Node.kind, name: node)
    let isWatched = spec.failed && spec.watches(Resource(kind: subject.kind, metadata: Metadata(name: node, owner: "")))
    let symptom = pressure.map { Symptom(since: now, firesAt: now, message: "is low on disk space: \($0)") }
    guard isWatched, (symptom == nil) != (all[subject]?[.diskPressure] == nil) else { return false }
    all[subject, default: [:]][.diskPressure] = symptom
    return true
  }

  mutating func forget(_ subject: Subject) {
    all[subject] = nil
    restarts[subject] = nil
    if subject.kind == V1.Swarm.kind { forgetInitiatives(ofSwarm: subject.name) }
  }

  mutating func keepOnly(_ subjects: Set<Subject>) {
    for subject in Array(all.keys) + restarts.keys where !subjects.contains(subject.swarm ?? subject) {
      forget(subject)
    }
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
