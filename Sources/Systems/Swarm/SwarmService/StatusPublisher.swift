import CommonSchema
import Control
import Gateway
import Governance
import JSON
import Model
import SwarmSchema

/// Writes the status of the Swarm resource. Lists and alerts learn from it that the swarm cannot decide, or that a vote
/// waits. Its methods run on the queue of their caller, which is the swarm's.
struct StatusPublisher: Sendable {
  /// The greatest number of waiting initiatives in the status. It is more than an alert lists.
  private static let noticesMax = 200
  /// The greatest number of failed or expired initiatives in the status.
  private static let failureNoticesMax = 10
  /// The number of notices that get a difference. The limit keeps the status small.
  private static let differencesMax = 50
  private static let noticeDifferenceBytesMax = 2000
  /// How long an initiative that has failed or expired is listed, in milliseconds.
  private static let failureNoticePeriod: UInt64 = 10 * 60_000

  let resource: SwarmResource
  let client: ConsensusClient
  let records: RecordStore
  let node: NodeAccess
  let overrides: Overrides
  let preview: ChangePreview
  let report: StatusReport
  let problems: Problems
  /// When this daemon loaded the swarm, in milliseconds since 1970.
  private let loadTime = UInt64(clamping: Timestamp.now().milliseconds)

  /// Records in the store that the swarm has files. If they were lost and the swarm were founded again, it would have
  /// its first voters back.
  nonisolated(nonsending) func recordFounding() async {
    guard records.current != nil, !resource.wasFounded, let store = node.connectedGateway?.store else { return }
    let metadata = resource.current.metadata
    do {
      let status = JSON.object([DataLocation.statusField: DataLocation(placing: metadata).json])
      _ = try await store.updateStatus(resource.key, uid: metadata.uid, expected: nil, status: status)
      problems.clear(.store)
    } catch { problems.report(.store, error) }
  }

  /// Writes the status if it has changed.
  ///
  /// - Parameter startedAt: when the members were started. Missing members are not reported just after that.
  nonisolated(nonsending) func publish(startedAt: ContinuousClock.Instant) async {
    guard let store = node.connectedGateway?.store else { return }
    let stored = resource.current
    var status = stored.status
    let health = await health()
    if !health.phase.lacksMembers || .now - startedAt > LocalSwarm.connectingTime {
      let phase = health.phase.rawValue
      status.phase = phase
      status.members = health.memberCounts
      status.message = health.message.isEmpty ? nil : health.message
      status.conditions.set("Ready", health.phase.hasQuorum, reason: phase, message: health.message, at: .now())
      status.observedGeneration = stored.metadata.generation
    }
    // After a restart, a member has caught up once it has executed a new batch. Until then it would undo notices.
    if let member = try? await client.newest(), member.status.mode == .normal, member.state.time >= loadTime {
      let waiting = member.state.open.filter(member.state.waitsForPeople)
      status.waiting = Int64(waiting.count)
      status.initiatives = await notices(about: waiting, in: member.state)
    }
    if records.current != nil, status.dataOn == nil { status[.dataOn] = DataLocation(placing: stored.metadata).json }
    status.override = overrides.activeOrUnrecorded
    guard status != stored.status else { return }
    do {
      let updated = try await store.updateStatus(
        stored.key, uid: stored.metadata.uid, expected: nil, status: status.json)
      resource.update(Typed(expecting: updated))
      problems.clear(.store)
    } catch {
      switch error {
      case .notFound, .replaced: break
      default: problems.report(.store, error)
      }
    }
  }

  private nonisolated(nonsending) func health() async -> Health {
    if resource.isSuspended { return Health(phase: .stopped) }
    guard let state = try? V1.SwarmState(await report.json()) else {
      let waitsForJoin = problems.isEmpty && records.current == nil
      return Health(phase: waitsForJoin ? .pending : .failed, message: client.noMemberError.message)
    }
    return Health(state, wasJoined: resource.current.spec.joined != nil)
  }

  /// Returns a notice for each waiting initiative, and for those that have failed or expired recently.
  private nonisolated(nonsending) func notices(about waiting: [Initiative], in state: SwarmState) async
    -> [V1.InitiativeNotice]
  {
    let now = UInt64(clamping: Timestamp.now().milliseconds)
    let failed = state.closed.suffix(Self.noticesMax).filter { initiative in
      [.failed, .expired].contains(initiative.phase) && now < initiative.time + Self.failureNoticePeriod
    }
    let listed = waiting.prefix(Self.noticesMax) + failed.suffix(Self.failureNoticesMax)
    let published = resource.current.status.initiatives
    var notices: [V1.InitiativeNotice] = []
    for (index, initiative) in listed.enumerated() {
      let difference =
        if let earlier = published.first(where: { $0.id == initiative.id })?.difference {
          earlier
        } else if index >= Self.differencesMax {
          "! too many wait; read the whole proposal"
        } else {
          await shortDifference(of: initiative, in: state)
        }
      let notice = initiative.summary.with([
        "member": .none, "tally": .none, "deadline": .none, "closedAt": .none, "time": .time(initiative.time),
        "difference": .string(difference),
      ])
      notices.append(V1.InitiativeNotice(notice))
    }
    return notices
  }

  /// Returns what the initiative would change, followed by the other fields of its proposal, cut to fit a notice.
  private nonisolated(nonsending) func shortDifference(of initiative: Initiative, in state: SwarmState) async -> String
  {
    var difference = initiative.difference
    if state.version < 2 {
      do {
        let owner = Caller(user: resource.key.owner, expiresAt: .now())
        difference = try await preview.currentDifference(of: initiative, for: owner)
      } catch { difference = "! no difference: \(APIError(wrapping: error).message); read the whole proposal" }
    }
    // A member on another node could leave something out of its difference.
    let summaries = records.memberNames.contains(initiative.member) ? [] : initiative.proposal.taskSummaries
    let otherFields = initiative.proposal.fields.with(["title": .none, "tasks": .none, "onFailure": .none])
    let details = (otherFields.objectValue?.members ?? []).map { "\($0.name): \($0.value.text())" }
    let lines = (summaries + [difference] + details).filter { !$0.isEmpty }
    return ChangePreview.shortened(lines, to: Self.noticeDifferenceBytesMax)
  }
}

/// Whether a swarm can decide, as the status of its resource says it.
private struct Health {
  enum Phase: String {
    case pending = "Pending"
    case ready = "Ready"
    case degraded = "Degraded"
    case noQuorum = "NoQuorum"
    case stopped = "Stopped"
    case failed = "Failed"

    var hasQuorum: Bool { self == .ready || self == .degraded }
    var lacksMembers: Bool { self == .degraded || self == .noQuorum }
  }

  var phase: Phase
  /// The number of members that take part, and of all members, such as `3/4`.
  var memberCounts: String?
  var message = ""
}

extension Health {
  /// - Parameter wasJoined: whether this node has joined the swarm with a token.
  init(_ state: V1.SwarmState, wasJoined: Bool) {
    let seated = state.members.filter { $0.invited != true }
    let missing = seated.filter { !["normal", "changing view", "syncing", "reachable"].contains($0.mode) }
    let absences = missing.map { "\($0.name) is \($0.mode)" }.joined(separator: ", ")
    memberCounts = "\(seated.count - missing.count)/\(seated.count)"
    if state.quorum {
      phase = missing.isEmpty ? .ready : .degraded
      message = absences
    } else {
      phase = .noQuorum
      message = "guarded changes are blocked"
      if !absences.isEmpty { message += ": \(absences)" }
      if wasJoined, state.height == 0 { message += "; if the others are up, its token was used before" }
    }
  }
}

extension SwarmState {
  /// Returns whether a person, and not only agents or other workloads, has yet to vote on or validate the initiative.
  fileprivate func waitsForPeople(_ initiative: Initiative) -> Bool {
    awaited(for: initiative).contains { name in
      if initiative.phase == .voting { return charter.group(name) == nil }
      return charter.validators.contains { $0.name == name && $0.key != nil }
    }
  }
}

extension Proposal {
  /// One line for each task, which names the resources that it applies and deletes.
  fileprivate var taskSummaries: [String] {
    let spec = V1.Initiative.Spec(fields)
    return (spec.tasks + spec.onFailure).map { task in
      guard task.prompt == nil else { return "task \(task.name): a prompt" }
      let applied = task.apply.map { V1.Manifest($0) }.map { "apply \($0.kind.lowercased()) \($0.metadata.name)" }
      let deleted = task.delete.map { item -> String in
        let verb = item.purge == true ? "delete and purge" : "delete"
        return "\(verb) \(item.kind.lowercased()) \(item.name)"
      }
      return "task \(task.name): " + (deleted + applied).joined(separator: ", ")
    }
  }
}
