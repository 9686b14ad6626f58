import JSON
import Model
import SwarmSchema

/// Derives alerts from a swarm's initiatives. Each initiative in its status is a subject of its own, named `SWARM/ID`.
extension Symptoms {
  /// A reminder fires when a quarter of an initiative's time is left, but no earlier than this before its deadline.
  private static let reminderTimeMax = Duration.seconds(3600)

  /// Replaces the symptoms of a swarm's initiatives with those that follow from its current status.
  mutating func observeInitiatives(of swarm: Typed<V1.Swarm>, at now: Timestamp) {
    forgetInitiatives(ofSwarm: swarm.metadata.name)
    for initiative in spec.votes ? swarm.status.initiatives : [] {
      let subject = Subject(kind: Subject.initiativeKind, name: "\(swarm.metadata.name)/\(initiative.id)")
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

  mutating func forgetInitiatives(ofSwarm name: String) {
    for subject in all.keys where subject.swarm?.name == name { all[subject] = nil }
  }
}

extension Subject {
  static let initiativeKind = "Initiative"

  /// The swarm of an initiative, or `nil` for any other subject.
  var swarm: Subject? {
    kind == Self.initiativeKind ? ResourceName.parent(name).map { Subject(kind: V1.Swarm.kind, name: $0) } : nil
  }

  /// Returns the URL of an initiative's page in the console, or `nil` for any other subject.
  func link(_ origin: Notice.Origin) -> String? {
    swarm.map { "\(origin.url)/#/swarms/\($0.name)/initiatives\(name.dropFirst($0.name.count))" }
  }
}
