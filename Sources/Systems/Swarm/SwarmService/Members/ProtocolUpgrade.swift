import Governance
import JSON
import Model

/// Moves a swarm to the latest version of its protocol. A node agrees to that only when a user asks it to, because it
/// cannot return to an earlier release afterwards.
struct ProtocolUpgrade: Sendable {
  let client: ConsensusClient
  let records: RecordStore

  /// Announces the consent of this node's members, and upgrades the swarm if all other members have agreed too.
  func run() async throws {
    let submitter = try await client.member()
    guard submitter.state.version < SwarmState.latestVersion else { return }
    for member in records.members { try await announceConsent(of: member, in: submitter.state) }

    let state = try await client.newest().state
    let missing = state.charter.seats.map(\.name).filter { state.consents[$0] == nil }
    guard missing.isEmpty else {
      throw APIError(
        .failedPrecondition,
        "this node has agreed; now run aether swarm upgrade on the nodes of \(missing.joined(separator: ", ")), with this release"
      )
    }
    try await client.submit(.upgrade, state.upgradeFields, through: submitter)
  }

  private func announceConsent(of member: SwarmRecord.Member, in state: SwarmState) async throws {
    guard let seat = state.charter.seat(member.name), let key = member.keys.first(where: { $0.key == seat.key }) else {
      return
    }
    do {
      let consent = try state.consent(signedWith: key.privateKey)
      try await client.submit(.announce, consent, through: client.member(member.name))
    } catch let error as APIError where error.code == .conflict {
      // The members keep the consent, but refuse every announcement, as version 1 does.
    }
  }
}
