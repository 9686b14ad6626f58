import CommonSchema
import Control
import Differences
import Gateway
import Governance
import JSON
import Model
import SwarmSchema

/// What waiting initiatives would change on this node, and whether they still can.
extension LocalSwarm {
  /// In the form of `aether diff`.
  func difference(of proposal: Proposal, for caller: Caller) async throws -> String {
    let gateway = try gateway()
    let local = record?.members.map(\.name) ?? []
    var lines: [String] = []
    let fields = V1.Initiative.Spec(proposal.fields)
    lines += try await newest().state.charterChanges(of: proposal)
    for (index, task) in (fields.tasks + fields.onFailure).enumerated() {
      if index == fields.tasks.count { lines.append("! if a task fails:") }
      if let member = task.member, !local.contains(member) {
        lines.append("! task \(task.name) runs on \(member); see the proposal")
        continue
      }
      if let prompt = task.prompt { lines.append("+ task \(task.name): \(JSON.string(prompt).text())") }
      for item in task.delete {
        lines.append("- \(item.kind.lowercased()) \(item.name)" + (item.purge == true ? ", erasing its data" : ""))
      }
      for document in task.apply {
        guard var resource = try? Resource(json: document), let kind = gateway.kinds[resource.kind] else {
          lines.append("! task \(task.name) has a resource that this node cannot read; see the proposal")
          continue
        }
        resource.metadata.owner = key.owner
        resource.spec = (try? kind.resolvingAliases(in: resource.spec)) ?? resource.spec
        let changes = try await gateway.changes(to: resource, by: caller)
        let exists = try await gateway.present(resource.key) != nil
        if !exists || !changes.isEmpty { lines.append((exists ? "~ " : "+ ") + resource.key.label) }
        lines += changes.flatMap(\.lines).map { "    " + $0 }
      }
    }
    return Self.shortened(lines, to: Initiative.differenceBytesMax)
  }

  /// For version 1, which does not keep it.
  func presentDifference(of initiative: Initiative, for caller: Caller) async throws -> String {
    initiative.isUndecided ? try await difference(of: initiative.proposal, for: caller) : ""
  }

  /// The lines that name resources get their room first, so that a long change does not hide the next one.
  static func shortened(_ parts: [String], to bytes: Int) -> String {
    let text = parts.joined(separator: "\n")
    guard text.utf8.count > bytes else { return text }
    func isName(_ line: Substring) -> Bool {
      line.utf8.count <= 300 && ["~ ", "+ ", "- ", "! ", "task "].contains { line.hasPrefix($0) }
    }
    let lines = text.split(separator: "\n")
    var room = lines.filter(isName).reduce(bytes - 80) { $0 - $1.utf8.count - 1 }
    var kept: [String] = []
    for line in lines {
      if isName(line) {
        kept.append(String(line))
      } else if room > 0 {
        kept.append(String(decoding: line.utf8.prefix(room - 1), as: UTF8.self))
        room -= line.utf8.count + 1
      }
    }
    let start = kept.joined(separator: "\n").utf8.prefix(bytes - 70)
    return String(decoding: start, as: UTF8.self) + "\n! there is more; read the whole proposal"
  }

  /// Closes this node's initiatives that a later change has overtaken, and calls that no agent waits for.
  func startClosing(in newest: View) {
    let local = record?.members.map(\.name) ?? []
    let own = newest.state.open.filter { $0.isUndecided && local.contains($0.member) }
    startWithdrawingCalls(among: own)
    let last = newest.state.events.last?.number ?? 0
    let expecting = own.filter { $0.proposal.fields["tasks"].items.contains { $0["expect"] != nil } }
    // Under an override, resources change without an event.
    let isDue = last != comparedAt || activeOverride != nil && .now - comparedTime > .seconds(1)
    run("overtaken changes", if: newest.state.version >= 2 && isDue && !expecting.isEmpty) {
      for initiative in expecting { try await self.closeIfOvertaken(initiative) }
      await self.noteCompared(at: last)
    }
  }

  private func noteCompared(at event: UInt64) {
    comparedAt = event
    comparedTime = .now
  }

  private func closeIfOvertaken(_ initiative: Initiative) async throws {
    for task in V1.Initiative.Spec(initiative.proposal.fields).tasks where task.member == initiative.member {
      for (name, version) in task.expect {
        guard let target = ResourceKey(expected: name, owner: key.owner) else { continue }
        let now = try await gateway().present(target)
        // What is being deleted can still be purged.
        if now.isVersion(version) || !task.delete.isEmpty && now.isDeleting(after: version) { continue }
        let fields: JSON = [
          "initiative": .count(initiative.id), "message": .string("\(target.label) has changed since it was proposed"),
        ]
        return try await submitUnlessDecided(.supersede, fields, through: member(initiative.member))
      }
    }
  }

  /// Closes the caller's initiatives that would change what the caller has just declared as it is.
  ///
  /// - Returns: a notice for each, also if it could not be closed.
  func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )] {
    // A swarm that does not run must not block the writes of its owner.
    guard let known = try? await newest().state else { return [] }
    let local = record?.members.map(\.name) ?? []
    let own = known.open.filter { $0.proposer.isExactly(caller.account) && local.contains($0.member) }
    var canClose = known.version >= 2
    var notices: [(key: ResourceKey, notice: String)] = []
    for initiative in own {
      guard let target = try await firstChanged(among: keys, by: initiative, for: caller) else { continue }
      if canClose, initiative.isUndecided {
        let fields: JSON = [
          "initiative": .count(initiative.id), "message": .string("its proposer has applied \(target.label) unchanged"),
        ]
        do {
          try await submitUnlessDecided(.supersede, fields, through: member(initiative.member))
        } catch {
          // Such as without a quorum, for which each of the others would wait again.
          canClose = false
        }
      }
      let now = try await newest().state.initiative(initiative.id)
      let outcome: String =
        now.isUndecided
        ? "still waits to change it; withdraw it with aether swarm withdraw \(key.name) \(now.id)" : "is \(now.phase)"
      notices.append((key: target, notice: "initiative \(now.id) of swarm \(key.name) \(outcome)"))
    }
    return notices
  }

  /// Approved first, such an initiative would supersede the newer one.
  ///
  /// - Returns: a warning about each earlier change of the same resources that the proposer has left undecided.
  func rivals(of initiative: Initiative, in state: SwarmState) -> [String] {
    func targets(_ one: Initiative) -> Set<String> {
      let tasks = V1.Initiative.Spec(one.proposal.fields).tasks
      let applied = tasks.flatMap(\.apply).map { V1.Manifest($0) }.map { "\($0.kind.lowercased()) \($0.metadata.name)" }
      return Set(applied + tasks.flatMap(\.delete).map { "\($0.kind.lowercased()) \($0.name)" })
    }
    let changed = targets(initiative)
    return state.open.compactMap { other in
      guard other.id < initiative.id, other.isUndecided, other.member == initiative.member,
        other.proposer.isExactly(initiative.proposer), let target = targets(other).intersection(changed).min()
      else { return nil }
      return "your earlier change of \(target) still waits (aether swarm withdraw \(key.name) \(other.id))"
    }
  }

  /// Among the resources of this node whose versions it expects.
  private func firstChanged(among keys: Set<ResourceKey>, by initiative: Initiative, for caller: Caller) async throws
    -> ResourceKey?
  {
    let owner = key.owner
    for task in V1.Initiative.Spec(initiative.proposal.fields).tasks where task.member == initiative.member {
      let expected = keys.intersection(task.expect.compactMap { ResourceKey(expected: $0.name, owner: owner) })
      let deleted = task.delete.map { ResourceKey(owner: owner, kind: $0.kind, name: $0.name) }
      if let target = deleted.first(where: { expected.contains($0) }) { return target }
      for document in task.apply {
        guard var wanted = try? Resource(json: document) else { continue }
        wanted.metadata.owner = owner
        guard expected.contains(wanted.key) else { continue }
        let changes = try await gateway().changes(to: wanted, by: caller)
        if !changes.isEmpty { return wanted.key }
      }
    }
    return nil
  }

  /// For what is of no use once the initiative has moved on.
  func submitUnlessDecided(_ operation: Governance.Operation, _ fields: JSON, through member: View) async throws {
    do { try await submit(operation, fields, through: member) } catch let error as APIError
      where error.code == .failedPrecondition
    {
      guard try await !newest().state.initiative(UInt64(clamping: fields["initiative"].whole)).isUndecided else {
        throw error
      }
    }
  }
}

extension SwarmState {
  /// Of rules, voters, validators and agents.
  fileprivate func charterChanges(of proposal: Proposal) -> [String] {
    guard ["rules", "voters", "validators", "agents"].contains(where: { proposal.fields[$0] != nil }),
      let next = try? amended(by: proposal)
    else { return [] }
    func byName(_ charter: Charter) -> JSON {
      func entries(_ list: [JSON]) -> JSON {
        .object(JSONObject(list.map { ($0["name"].text, $0.with(["name": .none])) }))
      }
      return charter.rules.json.with([
        "voters": entries(charter.voters.filter { !$0.isAgent }.map(\.json)),
        "validators": entries(charter.validators.map(\.json)), "agents": entries(charter.agents.map(\.json)),
      ])
    }
    let changes = Gateway.changes(from: byName(charter), to: byName(next))
    return changes.isEmpty ? [] : ["~ the swarm"] + changes.flatMap(\.lines).map { "    " + $0 }
  }
}

extension ResourceKey {
  /// From `KIND/NAME` in `expect` of a task.
  init?(expected text: String, owner: String) {
    let parts = text.split(separator: "/", maxSplits: 1)
    guard parts.count == 2 else { return nil }
    self.init(owner: owner, kind: String(parts[0]), name: String(parts[1]))
  }
}

extension Resource? {
  /// As `expect` of a task names it. The generation counts only changes of the specification.
  var version: String {
    map { resource in
      let metadata = resource.json["metadata"]
      let declared = ["labels", "annotations", "approval", "placement"].map { metadata?[$0] ?? .null }
      return "\(resource.metadata.uid)/\(resource.metadata.generation)/\(Fingerprint(.array(declared)).text.prefix(16))"
    } ?? "none"
  }

  /// - Parameter expected: ``version``, or its first parts.
  func isVersion(_ expected: String) -> Bool { (version + "/").hasPrefix(expected + "/") }

  /// Whether the resource that had this version is being deleted.
  func isDeleting(after expected: String) -> Bool {
    self?.isDeleting == true && isVersion(String(expected.prefix { $0 != "/" }))
  }
}
