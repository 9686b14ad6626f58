import Control
import Gateway
import Governance
import JSON
import Model
import SwarmSchema

/// Closes this node's undecided initiatives whose resources have changed since they were proposed.
actor OvertakenChanges {
  /// The time between comparisons during an override, when resources change without an event of the swarm.
  private static let intervalDuringOverride = Duration.seconds(1)

  private let owner: String
  private let client: ConsensusClient
  private let node: NodeAccess
  private let jobs: Jobs
  /// The number of the swarm's last event when the initiatives were last compared with the store.
  private var comparedEventNumber: UInt64 = 0
  private var comparedAt = ContinuousClock.now

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(owner: String, client: ConsensusClient, node: NodeAccess, jobs: Jobs) {
    self.owner = owner
    self.client = client
    self.node = node
    self.jobs = jobs
  }

  /// Starts a job that closes the initiatives whose resources have changed. It does so only if resources may have
  /// changed since the last comparison.
  func startClosing(among undecided: [Initiative], in state: SwarmState, isOverridden: Bool) {
    let lastEventNumber = state.events.last?.number ?? 0
    let expectingVersions = undecided.filter { $0.proposal.fields["tasks"].items.contains { $0["expect"] != nil } }
    let hasNewEvents = lastEventNumber != comparedEventNumber
    let isDue = hasNewEvents || (isOverridden && .now - comparedAt > Self.intervalDuringOverride)
    jobs.start(.overtakenChanges, if: state.version >= 2 && isDue && !expectingVersions.isEmpty) {
      try await self.closeOvertaken(expectingVersions, asOfEvent: lastEventNumber)
    }
  }

  private func closeOvertaken(_ initiatives: [Initiative], asOfEvent number: UInt64) async throws {
    for initiative in initiatives { try await closeIfOvertaken(initiative) }
    comparedEventNumber = number
    comparedAt = .now
  }

  /// Closes an initiative as superseded if a resource on this node no longer has the version that it expects.
  private func closeIfOvertaken(_ initiative: Initiative) async throws {
    for task in V1.Initiative.Spec(initiative.proposal.fields).tasks where task.member == initiative.member {
      for (name, version) in task.expect {
        guard let target = ResourceKey(expected: name, owner: owner) else { continue }
        let current = try await node.gateway().store.find(target)
        if current.isVersion(version) { continue }
        // A resource that is being deleted can still be purged.
        if !task.delete.isEmpty, current.isDeleting(after: version) { continue }
        try await client.supersedeUnlessDecided(initiative, reason: "\(target.label) has changed since it was proposed")
        return
      }
    }
  }
}

extension ResourceKey {
  /// Parses `KIND/NAME`, the form of a key in a task's `expect`.
  init?(expected text: String, owner: String) {
    let parts = text.split(separator: "/", maxSplits: 1)
    guard parts.count == 2 else { return nil }
    self.init(owner: owner, kind: String(parts[0]), name: String(parts[1]))
  }
}

extension Resource? {
  /// The version in the form of a task's `expect`: `UID/GENERATION/DIGEST`, or `none` if there is no resource. The digest
  /// covers the declared metadata, because the generation counts only changes of the specification.
  var version: String {
    guard let resource = self else { return "none" }
    let metadata = resource.json["metadata"]
    let declared = ["labels", "annotations", "approval", "placement"].map { metadata?[$0] ?? .null }
    let digest = Fingerprint(.array(declared)).text.prefix(16)
    return "\(resource.metadata.uid)/\(resource.metadata.generation)/\(digest)"
  }

  /// Returns whether `expected` is ``version``, or its first parts.
  func isVersion(_ expected: String) -> Bool { (version + "/").hasPrefix(expected + "/") }

  /// Returns whether the resource that had the expected version is being deleted.
  func isDeleting(after expected: String) -> Bool {
    let uid = String(expected.prefix { $0 != "/" })
    return self?.isDeleting == true && isVersion(uid)
  }
}
