import CommonSchema
import Control
import Differences
import Gateway
import Governance
import JSON
import Model
import SwarmSchema

/// Shows voters what a proposal would change on this node, in the format of `aether diff`.
struct ChangePreview: Sendable {
  let owner: String
  let client: ConsensusClient
  let records: RecordStore
  let node: NodeAccess

  /// Returns the changes of the swarm and of this node's resources, as far as the caller may see them.
  func difference(of proposal: Proposal, for caller: Caller) async throws -> String {
    let gateway = try node.gateway()
    let localMembers = records.memberNames
    let spec = V1.Initiative.Spec(proposal.fields)
    var lines = try await client.newest().state.charterChanges(of: proposal)
    for (index, task) in (spec.tasks + spec.onFailure).enumerated() {
      if index == spec.tasks.count { lines.append("! if a task fails:") }
      if let member = task.member, !localMembers.contains(member) {
        lines.append("! task \(task.name) runs on \(member); see the proposal")
      } else {
        lines += try await changes(by: task, in: gateway, for: caller)
      }
    }
    return Self.shortened(lines, to: Initiative.differenceBytesMax)
  }

  /// Computes the difference of an undecided initiative now. Version 1 of the protocol does not store it.
  func currentDifference(of initiative: Initiative, for caller: Caller) async throws -> String {
    guard initiative.isUndecided else { return "" }
    return try await difference(of: initiative.proposal, for: caller)
  }

  /// Returns the lines that show a task's prompt, and what the task would delete and apply on this node.
  private func changes(by task: V1.Initiative.Spec.Task, in gateway: Gateway, for caller: Caller) async throws
    -> [String]
  {
    var lines: [String] = []
    if let prompt = task.prompt { lines.append("+ task \(task.name): \(JSON.string(prompt).text())") }
    for item in task.delete {
      lines.append("- \(item.kind.lowercased()) \(item.name)" + (item.purge == true ? ", erasing its data" : ""))
    }
    for document in task.apply {
      guard var resource = try? Resource(json: document), let kind = gateway.kinds[resource.kind] else {
        lines.append("! task \(task.name) has a resource that this node cannot read; see the proposal")
        continue
      }
      resource.metadata.owner = owner
      resource.spec = (try? kind.resolvingAliases(in: resource.spec)) ?? resource.spec
      let changes = try await gateway.changes(to: resource, by: caller)
      let exists = try await gateway.store.find(resource.key) != nil
      if !exists || !changes.isEmpty { lines.append((exists ? "~ " : "+ ") + resource.key.label) }
      lines += changes.flatMap(\.lines).map { "    " + $0 }
    }
    return lines
  }

  /// Joins the parts with newlines, and cuts the text to a size in bytes. The headings, which name resources and tasks,
  /// get their room first, so that a long change does not hide the next one.
  static func shortened(_ parts: [String], to bytesMax: Int) -> String {
    let headingBytesMax = 300
    // This much is kept free for the last line, which says that there is more.
    let footerBytes = 70
    // The details leave a further margin, so that the final cut does not reach the last heading.
    let marginBytes = 10
    func isHeading(_ line: Substring) -> Bool {
      line.utf8.count <= headingBytesMax && ["~ ", "+ ", "- ", "! ", "task "].contains { line.hasPrefix($0) }
    }

    let text = parts.joined(separator: "\n")
    guard text.utf8.count > bytesMax else { return text }
    let lines = text.split(separator: "\n")
    let headingBytes = lines.filter(isHeading).reduce(0) { $0 + $1.utf8.count + 1 }
    var roomForDetails = bytesMax - footerBytes - marginBytes - headingBytes
    var kept: [String] = []
    for line in lines {
      if isHeading(line) {
        kept.append(String(line))
      } else if roomForDetails > 0 {
        kept.append(String(decoding: line.utf8.prefix(roomForDetails - 1), as: UTF8.self))
        roomForDetails -= line.utf8.count + 1
      }
    }
    let start = kept.joined(separator: "\n").utf8.prefix(bytesMax - footerBytes)
    return String(decoding: start, as: UTF8.self) + "\n! there is more; read the whole proposal"
  }
}

extension SwarmState {
  /// Returns the lines that show how a proposal changes the rules, voters, validators and agents.
  fileprivate func charterChanges(of proposal: Proposal) -> [String] {
    let changesCharter = ["rules", "voters", "validators", "agents"].contains { proposal.fields[$0] != nil }
    guard changesCharter, let next = try? amended(by: proposal) else { return [] }
    let changes = Gateway.changes(from: charter.comparableJSON, to: next.comparableJSON)
    return changes.isEmpty ? [] : ["~ the swarm"] + changes.flatMap(\.lines).map { "    " + $0 }
  }
}

extension Charter {
  /// The charter with its lists turned into objects, so that entries are compared by name and not by position.
  fileprivate var comparableJSON: JSON {
    func keyedByName(_ entries: [JSON]) -> JSON {
      .object(JSONObject(entries.map { ($0["name"].text, $0.with(["name": .none])) }))
    }
    return rules.json.with([
      "voters": keyedByName(voters.filter { !$0.isAgent }.map(\.json)),
      "validators": keyedByName(validators.map(\.json)), "agents": keyedByName(agents.map(\.json)),
    ])
  }
}
