import Consensus
import Gateway
import Governance
import JSON
import Model
import Replication

/// A tool call of any agent that waits for a vote. It is kept only in memory, so an approval cannot be used twice.
struct HeldCall {
  /// In its proposal.
  let nonce = ID.random().hex
  var initiative: UInt64?
  /// `nil` while a request waits for it.
  var leftAt: ContinuousClock.Instant?
}

extension LocalSwarm {
  private static let pollTime = Duration.seconds(30)
  /// An agent that still waits asks again at once.
  private static let abandonTime = Duration.seconds(10)
  private static let marker = "toolCall"

  func openVote(on tool: String, _ arguments: JSON, of agent: Resource) async throws -> UInt64? {
    let name = "\(agent.metadata.uid) \(tool) " + String(decoding: arguments.bytes(.canonical), as: UTF8.self)
    guard heldCalls[name] == nil || heldCalls[name]?.leftAt != nil else {
      throw APIError(.conflict, "the same call is waiting already")
    }
    var call = heldCalls[name] ?? HeldCall()
    call.leftAt = nil
    heldCalls[name] = call
    var goesOn = false
    defer {
      call.leftAt = .now
      heldCalls[name] = goesOn ? call : nil
      wakeups.wake()
    }
    let id =
      if let id = call.initiative { id } else { try await propose(tool, arguments, of: agent, nonce: call.nonce) }
    let patience: Duration = call.initiative == nil ? .zero : Self.pollTime
    call.initiative = id
    let initiative = try await state(within: patience) { (try? $0.initiative(id))?.phase.isOpen != true }
      .initiative(id)
    goesOn = initiative.phase.isOpen
    guard goesOn || initiative.phase == .executed else {
      let reasons = (initiative.attestations + initiative.votes).filter { $0.choice == .reject }
        .map { $0.fields["reason"].text }.filter { !$0.isEmpty }
      throw APIError(
        .forbidden,
        (["swarm \(key.name) has not approved this call: initiative \(id) is \(initiative.phase)"] + reasons.prefix(3))
          .joined(separator: "; "))
    }
    return goesOn ? id : nil
  }

  private func propose(_ tool: String, _ arguments: JSON, of agent: Resource, nonce: String) async throws -> UInt64 {
    let member = try await member()
    try requireExactCount(member.state)
    let name = agent.metadata.name
    let proposal: JSON = [
      "title": .string("Let agent \(name) call \(tool.prefix(64))"),
      "data": ["agent": .string(name), "tool": .string(tool), "arguments": arguments, Self.marker: .string(nonce)],
    ]
    let proposer = isOwn(agent) ? try await identify(agent).agent.name : name
    return try await submit(proposal.text(), ["held": true], byAgent: proposer, through: member)
  }

  /// - Parameter own: this node's undecided initiatives.
  func startWithdrawingCalls(among own: [Initiative]) {
    heldCalls = heldCalls.filter { $0.value.leftAt.map { .now - $0 < Self.abandonTime } ?? true }
    let abandoned = own.filter { initiative in
      guard let nonce = initiative.proposal.fields["data"]?[Self.marker]?.stringValue else { return false }
      return initiative.proposer.hasPrefix(SwarmAgent.account(of: ""))
        && !heldCalls.values.contains { $0.nonce == nonce }
    }
    run("abandoned calls", if: !abandoned.isEmpty) {
      for initiative in abandoned {
        try await self.submitUnlessDecided(
          .withdraw, ["initiative": .count(initiative.id), "proposer": .string(initiative.proposer)],
          through: self.member(initiative.member))
      }
    }
  }
}
