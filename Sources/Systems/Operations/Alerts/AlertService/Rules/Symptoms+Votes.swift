import JSON
import Model
import SwarmSchema

/// Derives alerts from a swarm's initiatives. Each initiative in its status is a subject of its own, named `SWARM/ID`.
extension Symptoms {
  /// A reminder fires when a quarter of an initiative's time is left, but no earlier than this before its deadline.
  private static let reminderTimeMax = Duration.seconds(3600)

  /// Replaces the symptoms of a swarm's initiatives with those that follow from its current status.
  mutating func observeInitiatives(of swarm: Typed<V1.Swarm>, _ swarmSubject: Subject, at now: Timestamp) {
    forgetInitiatives(of: swarmSubject)
    for initiative in spec.votes ? swarm.status.initiatives : [] {
      let name = "\(swarmSubject.name)/\(initiative.id)"
      let subject = Subject(kind: Subject.initiativeKind, name: name, owner: swarmSubject.owner)
      let summary = "\"\(initiative.title)\" by \(initiative.proposer)"
      guard ["validating", "voting"].contains(initiative.phase) else {
        let message = "has \(initiative.phase): \(summary): \(initiative.message)"
        all[subject] = [.voteFailed: Symptom(since: initiative.time, firesAt: now, message: message)]
        continue
      }
      let reminderLead = min(Self.reminderTimeMax, (initiative.time - initiative.createdAt) / 4)
      let reminder = initiative.time + (.zero - reminderLead)
      let deadline = "\(initiative.time.description.prefix(16))Z"
      let awaited = initiative.phase == "voting" ? "votes" : "validators"
      all[subject] = [
        initiative.phase == "voting" ? .vote : .validation: Symptom(
          since: initiative.createdAt, firesAt: now, message: "waits for \(awaited) until \(deadline): \(summary)",
          details: initiative.difference.isEmpty ? nil : initiative.difference),
        .voteExpiring: Symptom(since: reminder, firesAt: reminder, message: "expires at \(deadline): \(summary)"),
      ]
    }
  }

  mutating func forgetInitiatives(of swarm: Subject) {
    for subject in all.keys where subject.swarm == swarm { all[subject] = nil }
  }

  func checkOverride(of swarm: Typed<V1.Swarm>, _ findings: inout Findings) {
    findings.found[.override] = nil
    guard spec.failed || spec.votes, let override = swarm.status.override, findings.now < override.until else { return }
    findings.note(.override, since: override.since, "is overridden by \(override.account)", override.reason)
    findings.found[.override]?.until = override.until
  }
}

extension Subject {
  static let initiativeKind = "Initiative"

  /// The swarm of an initiative, or `nil` for any other subject.
  var swarm: Subject? {
    guard kind == Self.initiativeKind else { return nil }
    return ResourceName.parent(name).map { Subject(kind: V1.Swarm.kind, name: $0, owner: owner) }
  }

  /// Returns the URL of an initiative's page in the console, or `nil` for any other subject.
  ///
  /// The URLs of the console do not name an owner, so there is none for the swarm of another owner.
  func link(_ origin: Notice.Origin) -> String? {
    guard let swarm, owner == nil else { return nil }
    return "\(origin.url)/#/swarms/\(swarm.name)/initiatives\(name.dropFirst(swarm.name.count))"
  }
}
