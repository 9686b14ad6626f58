import CommonSchema
import Control
import Gateway
import Governance
import JSON
import Model
import OperationsSchema
import SwarmSchema

/// Turns the changes that the gateway holds back for a swarm's approval into initiatives.
struct ApprovalGate: Sendable {
  /// How long a rejected change is not proposed again, in milliseconds. Scripts that retry would flood the voters.
  private static let rejectionPeriod: UInt64 = 60_000
  /// How long a repeated deletion waits for the approved one to be carried out.
  private static let executionTimeout = Duration.seconds(15)
  /// The greatest number of warnings about earlier changes in one error.
  private static let warningsMax = 3

  let key: ResourceKey
  let client: ConsensusClient
  let records: RecordStore
  let node: NodeAccess
  let proposer: Proposer

  /// Returns if the change is allowed. Otherwise, proposes it unless it waits already, and throws an error that names
  /// its initiative.
  func hold(_ change: GuardedChange, by caller: Caller) async throws {
    let member = try await client.member()
    let state = try await client.newest().state
    try state.requireExactCount(in: key.name)
    if case .purge = change { try state.requireVersion(2, for: "purging protected data") }
    let expected = try await change.versions(in: node.gateway(), approval: "swarm/\(key.name)")
    func proposal(through member: String) -> String {
      change.proposal(by: caller.account, on: member, expecting: expected).text()
    }
    let texts = records.memberNames.map { ($0, proposal(through: $0)) }
    let earlier = (state.closed + state.open).last { initiative in
      texts.contains { $0 == initiative.member && $1.isExactly(initiative.proposal.text) }
    }
    if try await isDeleted(by: change, after: earlier) { return }
    // This uses the node's clock, because that of the swarm stands still without a quorum.
    let now = UInt64(clamping: Timestamp.now().milliseconds)
    if case .access = change, let earlier, earlier.phase == .executed, now < earlier.time + Initiative.accessPeriod {
      return
    }
    if let earlier, earlier.phase == .rejected, now < earlier.time + Self.rejectionPeriod {
      throw APIError(.forbidden, "swarm \(key.name) has just rejected this as initiative \(earlier.id)")
    }
    let initiative =
      if let earlier, earlier.phase.isOpen { earlier } else {
        try await proposer.submit(proposal(through: member.name), deposit: .waived, by: caller, through: member)
      }
    let nextStep =
      if case .access = change { "try again when it is approved" } else { "it is carried out when it is approved" }
    let message =
      "this waits for a quorum of swarm \(key.name) as initiative \(initiative.id); \(nextStep): aether swarm show \(key.name) \(initiative.id)"
    let warnings = warningsAboutEarlierChanges(than: initiative, in: state).suffix(Self.warningsMax)
    throw APIError(.approvalPending, (warnings + [message]).joined(separator: "; "))
  }

  /// Closes the caller's initiatives that would change resources which the caller has just applied unchanged.
  ///
  /// - Returns: a notice for each such initiative, even if it could not be closed.
  func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )] {
    // A swarm that does not run must not block the writes of its owner.
    guard let state = try? await client.newest().state else { return [] }
    let localMembers = records.memberNames
    let own = state.open.filter { $0.proposer.isExactly(caller.account) && localMembers.contains($0.member) }
    var canClose = state.version >= 2
    var notices: [(key: ResourceKey, notice: String)] = []
    for initiative in own {
      guard let target = try await firstChanged(among: keys, by: initiative, for: caller) else { continue }
      if canClose, initiative.isUndecided {
        do {
          try await client.supersedeUnlessDecided(
            initiative, reason: "its proposer has applied \(target.label) unchanged")
        } catch {
          // The quorum may be missing, and each further attempt would wait for it again.
          canClose = false
        }
      }
      let current = try await client.newest().state.initiative(initiative.id)
      let outcome: String =
        current.isUndecided
        ? "still waits to change it; withdraw it with aether swarm withdraw \(key.name) \(current.id)"
        : "is \(current.phase)"
      notices.append((key: target, notice: "initiative \(current.id) of swarm \(key.name) \(outcome)"))
    }
    return notices
  }

  /// Returns whether a deletion has nothing left to do, as when it is repeated just after the last vote.
  private func isDeleted(by change: GuardedChange, after earlier: Initiative?) async throws -> Bool {
    func remainder(of target: ResourceKey) async throws -> Resource? {
      if let earlier, earlier.phase.isOpen, !earlier.isUndecided {
        let id = earlier.id
        _ = try await client.state(within: Self.executionTimeout) { (try? $0.initiative(id))?.phase.isOpen != true }
      }
      return try await node.gateway().store.find(target)
    }
    switch change {
    case .delete(let target):
      guard let resource = try await remainder(of: target) else { return true }
      return resource.isDeleting
    case .purge(let target):
      guard let resource = try await remainder(of: target) else { return true }
      return resource.isDeleting && resource.metadata.skipsTrash
    case .apply, .access: return false
    }
  }

  /// Returns a warning about each earlier change of the same resources that the proposer has left undecided. If such a
  /// change were approved first, it would supersede the newer one.
  private func warningsAboutEarlierChanges(than initiative: Initiative, in state: SwarmState) -> [String] {
    func targets(of initiative: Initiative) -> Set<String> {
      let tasks = V1.Initiative.Spec(initiative.proposal.fields).tasks
      let applied = tasks.flatMap(\.apply).map { V1.Manifest($0) }.map { "\($0.kind.lowercased()) \($0.metadata.name)" }
      let deleted = tasks.flatMap(\.delete).map { "\($0.kind.lowercased()) \($0.name)" }
      return Set(applied + deleted)
    }
    let changed = targets(of: initiative)
    return state.open.compactMap { other in
      guard other.id < initiative.id, other.isUndecided, other.member == initiative.member,
        other.proposer.isExactly(initiative.proposer), let target = targets(of: other).intersection(changed).min()
      else { return nil }
      return "your earlier change of \(target) still waits (aether swarm withdraw \(key.name) \(other.id))"
    }
  }

  /// Returns the first of the keys that the initiative would change. Only resources of this node count, and only if the
  /// initiative expects a version of them.
  private func firstChanged(among keys: Set<ResourceKey>, by initiative: Initiative, for caller: Caller) async throws
    -> ResourceKey?
  {
    let owner = key.owner
    for task in V1.Initiative.Spec(initiative.proposal.fields).tasks where task.member == initiative.member {
      let expected = keys.intersection(task.expect.compactMap { ResourceKey(expected: $0.name, owner: owner) })
      let deleted = task.delete.map { ResourceKey(owner: owner, kind: $0.kind, name: $0.name) }
      if let target = deleted.first(where: { expected.contains($0) }) { return target }
      for document in task.apply {
        guard var desired = try? Resource(json: document) else { continue }
        desired.metadata.owner = owner
        guard expected.contains(desired.key) else { continue }
        let changes = try await node.gateway().changes(to: desired, by: caller)
        if !changes.isEmpty { return desired.key }
      }
    }
    return nil
  }
}

extension SwarmState {
  /// Throws if the swarm counts votes in legacy mode, which is too weak to guard anything.
  func requireExactCount(in swarm: String) throws {
    guard charter.rules.tally.isLegacy else { return }
    throw APIError(.failedPrecondition, "swarm \(swarm) counts in legacy mode, in which one voter can approve alone")
  }
}

extension GuardedChange {
  /// The limit on `expect` in the schema of an initiative.
  private static let versionsMax = 256

  /// Returns the versions of the resources that the change would replace or begin to use. If it is approved late, it
  /// must not undo a newer change, reach another resource of the same name, or run a config that was swapped meanwhile.
  fileprivate func versions(in gateway: Gateway, approval: String) async throws -> JSON {
    var versions: JSONObject = [:]
    switch self {
    case .apply(let resources):
      for key in try await resources.map(\.key) + gateway.values(usedBy: resources, notGuardedBy: approval) {
        versions["\(key.kind)/\(key.name)"] = .string(try await gateway.store.find(key).version)
      }
    case .delete(let key), .purge(let key):
      versions["\(key.kind)/\(key.name)"] = .string(try await gateway.store.find(key).version)
      for inner in try await gateway.keys(inside: key) where versions.count < Self.versionsMax {
        let part = try await gateway.store.find(inner)
        guard part?.isDeleting == false, part?.metadata.annotations[Gateway.madeBy] == nil else { continue }
        versions["\(inner.kind)/\(inner.name)"] = .string(part.version)
      }
    case .access(let key):
      versions["\(key.kind)/\(key.name)"] = .string(try await gateway.store.find(key)?.metadata.uid ?? "none")
    }
    guard versions.count <= Self.versionsMax else {
      throw APIError(
        .tooLarge,
        "one vote covers up to \(Self.versionsMax) resources, secrets and configs; apply them in parts without --prune, "
          + "and after their approval as a whole")
    }
    return .object(versions)
  }

  /// Returns the proposal for this change. The same change always gives the same text.
  fileprivate func proposal(by account: String, on member: String, expecting versions: JSON) -> JSON {
    func proposal(_ title: String, _ work: JSON) -> JSON {
      let task = work.with(["name": "change", "member": .string(member), "until": "stored", "expect": versions])
      return ["title": .string(String(title.prefix(200))), "tasks": [task]]
    }
    switch self {
    case .apply(let resources):
      let documents = resources.map { resource -> JSON in
        let metadata = resource.json["metadata"]?.with([
          "owner": .none, "uid": .none, "generation": .none, "revision": .none, "createdAt": .none, "finalizers": .none,
        ])
        return resource.json.with(["metadata": metadata, "status": .none])
      }
      return proposal("Apply " + resources.map(\.key.label).joined(separator: ", "), ["apply": .array(documents)])
    case .delete(let key):
      return proposal("Delete " + key.label, ["delete": [["kind": .string(key.kind), "name": .string(key.name)]]])
    case .purge(let key):
      let item: JSON = ["kind": .string(key.kind), "name": .string(key.name), "purge": true]
      return proposal("Delete and purge " + key.label, ["delete": .array([item])])
    case .access(let key):
      let action =
        if versions["\(key.kind)/\(key.name)"] == "none" {
          "restore or erase the deleted"
        } else if key.kind == V1.Secret.kind {
          "run commands with"
        } else {
          "run commands in, and control,"
        }
      return [
        "title": .string(String("Let \(account.prefix(20)) \(action) \(key.label)".prefix(120))),
        "access": [
          "account": .string(account), "kind": .string(key.kind), "name": .string(key.name), "member": .string(member),
          "uid": versions["\(key.kind)/\(key.name)"] ?? "",
        ],
      ]
    }
  }
}
