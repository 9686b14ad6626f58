import Async
import Consensus
import Governance
import JSON
import Model
import Replication

/// Moves a swarm to the latest version of its protocol. That is never done unasked, since no node can return to an
/// earlier release afterwards.
extension LocalSwarm {
  private static let answerTime = Duration.seconds(8)

  func upgrade() async throws {
    let member = try await member()
    guard member.state.version < SwarmState.latestVersion else { return }
    let call = UpgradeCall(nonce: ID.random().hex)
    try await announce(call, as: member, isFirst: true)
    let state = try await state(within: Self.answerTime) { state in
      state.upgradeCall?.nonce == call.nonce && state.upgradeCall?.signatures.count == state.charter.seats.count
    }
    guard state.version < SwarmState.latestVersion else { return }
    let silent = state.charter.seats.map(\.name).filter { state.upgradeCall?.signatures[$0] == nil }
    guard silent.isEmpty, let answers = state.upgradeCall else {
      throw APIError(
        .failedPrecondition,
        "no answer from \(silent.joined(separator: ", ")); every member must have joined, be up and run this release")
    }
    try await submit(.upgrade, answers.json, through: member)
  }

  func startAnsweringUpgradeCall(as member: View) {
    let call = member.state.upgradeCall
    run("version of \(member.name)", if: call != nil && call?.signatures[member.name] == nil && member.canDecide) {
      if let call { try await self.announce(call, as: member, isFirst: false) }
    }
  }

  private func announce(_ call: UpgradeCall, as member: View, isFirst: Bool) async throws {
    let seat = member.state.charter.seat(member.name)
    guard
      let key = record?.members.first(where: { $0.name == member.name })?.keys.first(where: {
        seat?.keys.contains($0.key) == true
      })
    else { throw APIError(.failedPrecondition, "\(member.name) is not a member at present") }
    let fields = try call.announcement(in: member.state.swarm, key: key.privateKey, isFirst: isFirst)
    do { try await submit(.announce, fields, through: member) } catch let error as APIError
      where error.code == .conflict
    {
      // Every announcement is refused.
    }
  }
}
