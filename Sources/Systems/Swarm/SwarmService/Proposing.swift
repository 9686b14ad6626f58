import Bytes
import CommonSchema
import Control
import Crypto
import Gateway
import Governance
import JSON
import Model
import OperationsSchema
import SwarmSchema

/// How initiatives begin: proposed by a user, or held back by the gateway.
extension LocalSwarm {
  /// A change that was refused is not proposed again for this long, so that scripts that retry do not flood the voters.
  private static let rejectionPeriod: UInt64 = 60_000
  /// How long a repeated deletion waits for the approved one to be carried out.
  private static let executionPatience = Duration.seconds(15)

  /// - Parameter ballot: for the deposit.
  package func propose(_ text: String, ballot: JSON? = nil, by caller: Caller) async throws -> Initiative {
    try Proposal.requireExactIntegers(text)
    let (proposal, member) = (try Proposal(text), try await member())
    try member.state.check(proposal)
    if let address = V1.Initiative.Spec(proposal.fields).member?.address {
      try SwarmKind.requireAddress(address, "initiative.member.address")
      try gateway().authorize(SwarmKind.connecting("initiative.member.address"), by: caller)
    }
    for list in ["tasks", "onFailure"] {
      for (index, task) in proposal.fields[list].items.enumerated() {
        try await check(task, path: "initiative.\(list)[\(index)]", by: caller)
        try await requireMember(for: task, path: "initiative.\(list)[\(index)]", member)
      }
    }
    let agents = V1.Initiative.Spec(proposal.fields).agents
    for (index, entry) in agents.enumerated() where entry.has(.roles) {
      try await check(entry, path: "initiative.agents[\(index)]", by: caller)
    }
    let initiative = try await submit(text, ["ballot": ballot ?? .null], by: caller, through: member)
    if !agents.isEmpty {
      let rights = try rights(of: caller)
      // Agents that the swarm has keep their rights for as long as those last.
      let kept = member.state.charter.agents.map { AgentManifest.digest(of: $0.template) }.filter { digest in
        record?.agentRights[digest].map { (try? self.caller(with: $0)) != nil } == true
      }
      let digests = Set(agents.map { AgentManifest.digest(of: $0[.template] ?? [:]) }).subtracting(kept)
      change { for digest in digests { $0.agentRights[digest] = rights } }
    }
    return initiative
  }

  /// Returns only if the change has been allowed.
  func hold(_ change: GuardedChange, by caller: Caller) async throws {
    let (member, state) = (try await member(), try await newest().state)
    try requireExactCount(state)
    if case .purge = change { try state.requireVersion(2, for: "purging protected data") }
    let expected = try await change.versions(in: gateway(), approval: "swarm/\(key.name)")
    func proposal(through member: String) -> String {
      change.proposal(by: caller.account, on: member, expecting: expected).text()
    }
    let texts = (record?.members ?? []).map { ($0.name, proposal(through: $0.name)) }
    let earlier = (state.closed + state.open).last { initiative in
      texts.contains { $0 == initiative.member && $1.isExactly(initiative.proposal.text) }
    }
    if try await isDeleted(by: change, after: earlier) { return }
    // By this node's clock: that of the swarm stands still without a quorum.
    let now = UInt64(clamping: Timestamp.now().milliseconds)
    if case .access = change, let earlier, earlier.phase == .executed, now < earlier.time + Initiative.accessPeriod {
      return
    }
    if let earlier, earlier.phase == .rejected, now < earlier.time + Self.rejectionPeriod {
      throw APIError(.forbidden, "swarm \(key.name) has just rejected this as initiative \(earlier.id)")
    }
    let initiative =
      if let earlier, earlier.phase.isOpen { earlier } else {
        try await submit(proposal(through: member.name), ["held": true], by: caller, through: member)
      }
    let then =
      if case .access = change { "try again when it is approved" } else { "it is carried out when it is approved" }
    let waits =
      "this waits for a quorum of swarm \(key.name) as initiative \(initiative.id); \(then): aether swarm show \(key.name) \(initiative.id)"
    throw APIError(.approvalPending, (rivals(of: initiative, in: state).suffix(3) + [waits]).joined(separator: "; "))
  }

  /// Whether a deletion has nothing left to do, as when it is repeated just after the last vote.
  private func isDeleted(by change: GuardedChange, after earlier: Initiative?) async throws -> Bool {
    func outcome(_ target: ResourceKey) async throws -> Resource? {
      if let earlier, earlier.phase.isOpen, !earlier.isUndecided {
        let id = earlier.id
        _ = try await state(within: Self.executionPatience) { (try? $0.initiative(id))?.phase.isOpen != true }
      }
      return try await gateway().present(target)
    }
    switch change {
    case .delete(let target):
      guard let left = try await outcome(target) else { return true }
      return left.isDeleting
    case .purge(let target):
      guard let left = try await outcome(target) else { return true }
      return left.isDeleting && left.metadata.skipsTrash
    case .apply, .access: return false
    }
  }

  func requireExactCount(_ state: SwarmState) throws {
    guard state.charter.rules.tally.isLegacy else { return }
    throw APIError(.failedPrecondition, "swarm \(key.name) counts in legacy mode, in which one voter can approve alone")
  }

  package func gateway() throws -> Gateway {
    guard let node else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    return node.gateway
  }

  private func rights(of caller: Caller) throws -> JSON {
    .fields([
      "account": .string(caller.account), "roles": .array(caller.roles.sorted().map { .string($0) }),
      "identity": caller.spiffeID.map { .string($0) }, "tenure": try gateway().tenure(of: caller).map(JSON.string),
    ])
  }

  func submit(_ text: String, _ fields: JSON, by caller: Caller, through member: View) async throws -> Initiative {
    let proposal = try Proposal(text)
    try Source.requireNoKeys(in: proposal)
    let rights = try rights(of: caller).text()
    let difference = member.state.version >= 2 ? try await difference(of: proposal, for: caller) : ""
    let fields = fields.with([
      "proposal": .string(text), "proposer": .string(caller.account), "warrant": .string(seal(rights, text) + rights),
      "difference": difference.isEmpty ? .none : .string(difference),
    ])
    let id = try await submit(.propose, fields, through: member).result["id"].whole
    return try await newest().state.initiative(UInt64(clamping: id))
  }

  /// With whose rights a task runs here: the proposer's if it was proposed on this node, else the plain ones of the owner.
  /// A quorum cannot give itself more, since the warrant is sealed with a secret of this node.
  package func caller(for initiative: Initiative) throws -> Caller {
    let rights = String(initiative.warrant.dropFirst(64))
    let isSealed = constantTimeEqual(initiative.warrant.utf8.prefix(64), seal(rights, initiative.proposal.text).utf8)
    return try caller(with: isSealed ? try? JSON.parse(rights) : .none)
  }

  /// - Parameter rights: `nil`: the plain ones of the owner.
  func caller(with rights: JSON?) throws -> Caller {
    var caller = Caller(user: key.owner, expiresAt: .now() + .seconds(3600))
    guard let json = rights else { return caller }
    (caller.account, caller.roles, caller.spiffeID) = (
      json["account"].text, Set(json["roles"].words), json["identity"]?.stringValue
    )
    let access = try gateway().access
    guard access.lasts(json["tenure"]?.stringValue) else {
      throw APIError(
        .forbidden, "the permissions of its proposer \(caller.account) have changed or ended; propose it again")
    }
    // Warrants of version 0.1.0 have no tenure.
    if let roles = access.roles(ofUser: caller.account), json["tenure"] == nil { caller.roles = roles }
    return caller
  }

  private func seal(_ rights: String, _ proposal: String) -> String {
    Hex.encode(hmacSHA256(Array("\(rights)\n\(proposal)".utf8), key: record?.secret ?? .random(32)))
  }

  /// The swarm knows only where its own tasks have put resources. Another node would get a copy, or delete nothing.
  private func requireMember(for task: JSON, path: String, _ member: View) async throws {
    let local = record?.members.map(\.name) ?? []
    guard member.state.charter.seats.contains(where: { !local.contains($0.name) }),
      let subject = member.state.unplacedSubject(of: task).flatMap({ ResourceKey(expected: $0, owner: key.owner) }),
      try await gateway().present(subject) != nil
    else { return }
    throw APIError.invalid(
      path + ".member", "is missing, and \(subject.label) is on this node",
      accepted: "the member whose node is meant, such as \(member.name) for this one")
  }

  /// Finds now what would fail on any node.
  private func check(_ task: JSON, path: String, by caller: Caller) async throws {
    let (gateway, documents) = (try gateway(), V1.Initiative.Spec.Task(task).apply.map { V1.Manifest($0) })
    if let index = documents.firstIndex(where: { gateway.kinds[$0.kind]?.isConfidential == true }) {
      throw APIError.invalid(
        "\(path).apply[\(index)].kind", "is confidential, and every member would keep it in its log")
    }
    do {
      _ = try gateway.deletions(of: task, by: caller)
      _ = try await gateway.declarations(of: task, by: caller)
    } catch var error as APIError where error.code == .invalid || error.code == .forbidden {
      let place =
        documents.isEmpty || error.field?.hasPrefix("delete") == true
        ? "." : documents.count == 1 ? ".apply[0]." : ".apply"
      (error.field, error.message) = (
        path + place + (error.field ?? ""), "task \(V1.Initiative.Spec.Task(task).name): \(error.message)"
      )
      throw error
    } catch {
      // Such as a missing cell: it may be there later, or on another node.
    }
  }
}

extension Proposal {
  /// Beyond 64 bits, voters would be shown a rounded integer, and sign the exact one. Other errors are left to `init`.
  fileprivate static func requireExactIntegers(_ text: String) throws(APIError) {
    do {
      _ = try JSON.parse(text, limits: JSONLimits(roundsIntegers: false))
    } catch {
      if case .roundedInteger(let number) = error.reason { throw .roundedInteger(number, in: "initiative") }
    }
  }
}

extension GuardedChange {
  /// Of `expect` in the schema of an initiative.
  private static let versionsMax = 256

  /// What it would replace or begin to use. Approved late, it must not undo a newer change, reach a namesake, or run a
  /// config that was swapped meanwhile.
  fileprivate func versions(in gateway: Gateway, approval: String) async throws -> JSON {
    var versions: JSONObject = [:]
    switch self {
    case .apply(let resources):
      for key in try await resources.map(\.key) + gateway.values(usedBy: resources, notGuardedBy: approval) {
        versions["\(key.kind)/\(key.name)"] = .string(try await gateway.present(key).version)
      }
    case .delete(let key), .purge(let key):
      versions["\(key.kind)/\(key.name)"] = .string(try await gateway.present(key).version)
      for inner in try await gateway.keys(inside: key) where versions.count < Self.versionsMax {
        let part = try await gateway.present(inner)
        guard part?.isDeleting == false, part?.metadata.annotations[Gateway.madeBy] == nil else { continue }
        versions["\(inner.kind)/\(inner.name)"] = .string(part.version)
      }
    case .access(let key):
      versions["\(key.kind)/\(key.name)"] = .string(try await gateway.present(key)?.metadata.uid ?? "none")
    }
    guard versions.count <= Self.versionsMax else {
      throw APIError(
        .tooLarge,
        "one vote covers up to \(Self.versionsMax) resources, secrets and configs; apply them in parts without --prune, "
          + "and after their approval as a whole")
    }
    return .object(versions)
  }

  /// The same change always gives the same words.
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
      let deed =
        versions["\(key.kind)/\(key.name)"] == "none"
        ? "restore or erase the deleted"
        : key.kind == V1.Secret.kind ? "run commands with" : "run commands in, and control,"
      return [
        "title": .string(String("Let \(account.prefix(20)) \(deed) \(key.label)".prefix(120))),
        "access": [
          "account": .string(account), "kind": .string(key.kind), "name": .string(key.name), "member": .string(member),
          "uid": versions["\(key.kind)/\(key.name)"] ?? "",
        ],
      ]
    }
  }
}
