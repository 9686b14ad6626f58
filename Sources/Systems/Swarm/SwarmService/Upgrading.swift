import Governance
import JSON
import Model

extension LocalSwarm {
  /// Agrees to the latest version of the protocol for this node's members, and moves the swarm to it if all have. No
  /// node agrees unasked, since it cannot return to an earlier release afterwards.
  func upgrade() async throws {
    let speaker = try await member()
    guard speaker.state.version < SwarmState.latestVersion else { return }
    for member in record?.members ?? [] {
      guard let seat = speaker.state.charter.seat(member.name),
        let key = member.keys.first(where: { $0.key == seat.key })
      else { continue }
      do {
        try await submit(
          .announce, speaker.state.consent(signedWith: key.privateKey), through: self.member(member.name))
      } catch let error as APIError where error.code == .conflict {
        // Every announcement is refused.
      }
    }
    let state = try await newest().state
    let silent = state.charter.seats.map(\.name).filter { state.consents[$0] == nil }
    guard silent.isEmpty else {
      throw APIError(
        .failedPrecondition,
        "this node has agreed; now run aether swarm upgrade on the nodes of \(silent.joined(separator: ", ")), with this release"
      )
    }
    try await submit(.upgrade, state.upgrade, through: speaker)
  }
}
