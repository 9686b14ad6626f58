import CommonSchema
import Control
import Gateway
import Governance
import JSON
import Model
import SwarmSchema

/// The status of the Swarm resource, from which lists and alerts learn that it cannot decide, or that a vote waits.
extension LocalSwarm {
  /// Members need a moment to find each other.
  static let connectingTime = Duration.seconds(5)
  /// More than an alert lists.
  private static let noticesMax = 200
  /// Further notices have no difference, so that the status stays small.
  private static let differencesMax = 50
  private static let noticeDifferenceBytesMax = 2000
  /// How long an initiative that has failed or expired is listed, in milliseconds.
  private static let failureNoticePeriod: UInt64 = 10 * 60_000

  func publishStatus() async {
    guard let gateway = node?.gateway else { return }
    let stored = resource.withLock { $0 }
    var status = stored.swarmStatus
    let health = await health()
    if health.phase != "NoQuorum" && health.phase != "Degraded" || .now - startedAt > Self.connectingTime {
      status.phase = health.phase
      status.members = health.members
      status.message = health.message.isEmpty ? nil : health.message
      status.conditions.set(
        "Ready", ["Ready", "Degraded"].contains(health.phase), reason: health.phase, message: health.message, at: .now()
      )
      status.observedGeneration = stored.metadata.generation
    }
    // After a restart, a member has caught up once it has executed a new batch. Until then it would undo notices.
    if let view = try? await newest(), view.status.mode == .normal, view.state.time >= wallTimeAtStart {
      let waiting = view.state.open.filter(view.state.waitsForPeople)
      status.waiting = Int64(waiting.count)
      status.initiatives = await notices(waiting, in: view.state)
    }
    if record != nil, status.dataOn == nil { status[.dataOn] = DataLocation(placing: stored.metadata).json }
    status.override = activeOverride ?? override.flatMap { $0.recorded == true ? nil : $0 }
    guard status.json != stored.status else { return }
    do {
      update(try await gateway.store.updateStatus(key, uid: stored.metadata.uid, expected: nil, status: status.json))
      problems["store"] = nil
    } catch {
      switch error {
      case .notFound, .replaced: break
      default: report("store", error)
      }
    }
  }

  private func health() async -> (phase: String, members: String?, message: String) {
    if isSuspended { return ("Stopped", nil, "") }
    guard let state = try? V1.SwarmState(await status()) else {
      return (problems.isEmpty && record == nil ? "Pending" : "Failed", nil, absence.message)
    }
    let seated = state.members.filter { $0.invited != true }
    let missing = seated.filter { !["normal", "changing view", "syncing", "reachable"].contains($0.mode) }
    let members = "\(seated.count - missing.count)/\(seated.count)"
    let names = missing.map { "\($0.name) is \($0.mode)" }.joined(separator: ", ")
    guard state.quorum else {
      let hint =
        state.height == 0 && resource.withLock(\.swarmSpec.joined) != nil
        ? "; if the others are up, its token was used before" : ""
      return ("NoQuorum", members, "guarded changes are blocked" + (names.isEmpty ? "" : ": \(names)") + hint)
    }
    return (missing.isEmpty ? "Ready" : "Degraded", members, names)
  }

  private func notices(_ waiting: [Initiative], in state: SwarmState) async -> [V1.InitiativeNotice] {
    let now = UInt64(clamping: Timestamp.now().milliseconds)
    let failed = state.closed.suffix(Self.noticesMax).filter { initiative in
      [.failed, .expired].contains(initiative.phase) && now < initiative.time + Self.failureNoticePeriod
    }
    let earlier = resource.withLock(\.swarmStatus.initiatives)
    var notices: [V1.InitiativeNotice] = []
    for (index, initiative) in (waiting.prefix(Self.noticesMax) + failed.suffix(10)).enumerated() {
      var difference = earlier.first { $0.id == initiative.id }?.difference
      if difference == nil, index >= Self.differencesMax { difference = "! too many wait; read the whole proposal" }
      if difference == nil {
        let owner = Caller(user: key.owner, expiresAt: .now())
        let whole: String
        do {
          whole = state.version >= 2 ? initiative.difference : try await presentDifference(of: initiative, for: owner)
        } catch { whole = "! no difference: \(APIError(wrapping: error).message); read the whole proposal" }
        let details = initiative.proposal.fields.with(["title": .none, "tasks": .none, "onFailure": .none])
        // Another member could leave something out of its difference.
        let isOwn = record?.members.contains { $0.name == initiative.member } == true
        let lines =
          (isOwn ? [] : initiative.proposal.targets) + [whole]
          + (details.objectValue?.members ?? []).map { "\($0.name): \($0.value.text())" }
        difference = Self.shortened(lines.filter { !$0.isEmpty }, to: Self.noticeDifferenceBytesMax)
      }
      notices.append(
        V1.InitiativeNotice(
          initiative.summary.with([
            "member": .none, "tally": .none, "deadline": .none, "closedAt": .none, "time": .time(initiative.time),
            "difference": .string(difference ?? ""),
          ])))
    }
    return notices
  }
}

extension SwarmState {
  fileprivate func waitsForPeople(_ initiative: Initiative) -> Bool {
    awaited(for: initiative).contains { name in
      initiative.phase == .voting
        ? charter.group(name) == nil : charter.validators.contains { $0.name == name && $0.key != nil }
    }
  }
}

extension Proposal {
  /// What its tasks are about, without the details.
  fileprivate var targets: [String] {
    let spec = V1.Initiative.Spec(fields)
    return (spec.tasks + spec.onFailure).map { task in
      let applied = task.apply.map { V1.Manifest($0) }.map { "apply \($0.kind.lowercased()) \($0.metadata.name)" }
      let deleted = task.delete.map { item -> String in
        let verb = item.purge == true ? "delete and purge" : "delete"
        return "\(verb) \(item.kind.lowercased()) \(item.name)"
      }
      return "task \(task.name): " + (task.prompt == nil ? (deleted + applied).joined(separator: ", ") : "a prompt")
    }
  }
}
