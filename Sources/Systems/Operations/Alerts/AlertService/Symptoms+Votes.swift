import JSON
import Model
import SwarmSchema

/// Each initiative in the status of a swarm is a subject of its own, named `SWARM/ID`.
extension Symptoms {
  private static let reminderTimeMax = Duration.seconds(3600)

  mutating func observeInitiatives(of swarm: Resource, at now: Timestamp) {
    forgetInitiatives(ofSwarm: swarm.metadata.name)
    for initiative in spec.votes ? swarm.swarmStatus.initiatives : [] {
      let subject = Subject(kind: Subject.initiativeKind, name: "\(swarm.metadata.name)/\(initiative.id)")
      let what = "\"\(initiative.title)\" by \(initiative.proposer)"
      guard ["validating", "voting"].contains(initiative.phase) else {
        let message = "has \(initiative.phase): \(what): \(initiative.message)"
        all[subject] = [.voteFailed: Symptom(since: initiative.time, firesAt: now, message: message)]
        continue
      }
      let reminder = initiative.time + (.zero - min(Self.reminderTimeMax, (initiative.time - initiative.createdAt) / 4))
      let deadline = "\(initiative.time.description.prefix(16))Z"
      let task = initiative.phase == "voting" ? "votes" : "validators"
      all[subject] = [
        initiative.phase == "voting" ? .vote : .validation: Symptom(
          since: initiative.createdAt, firesAt: now, message: "waits for \(task) until \(deadline): \(what)",
          details: initiative.difference.isEmpty ? nil : initiative.difference),
        .voteExpiring: Symptom(since: reminder, firesAt: reminder, message: "expires at \(deadline): \(what)"),
      ]
    }
  }

  mutating func forgetInitiatives(ofSwarm name: String) {
    for subject in all.keys where subject.swarm?.name == name { all[subject] = nil }
  }
}

extension Subject {
  static let initiativeKind = "Initiative"

  /// Of an initiative.
  var swarm: Subject? {
    kind == Self.initiativeKind ? Subject(kind: V1.Swarm.kind, name: String(name.prefix { $0 != "/" })) : nil
  }

  /// The page of an initiative in the console.
  func link(_ origin: Notice.Origin) -> String? {
    swarm.map { "\(origin.url)/#/swarms/\($0.name)/initiatives\(name.dropFirst($0.name.count))" }
  }
}
