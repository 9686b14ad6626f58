import Bytes
import Consensus
import Crypto
import JSON
import Model

/// Checks and upgrades the version of the swarm's protocol. Members of two releases must compute the same state. So a
/// swarm refuses what its version does not have, exactly as the earlier release does, until the operator of every
/// member has agreed to the next one.
extension SwarmState {
  public static let latestVersion = 2

  /// The warning for a swarm of version 1. Its members cannot close these gaps, since they must compute the same state
  /// as members of the earlier release.
  public static let versionOneWeakness =
    "version 1 of the protocol has two ways around a vote: removing a voter lowers the threshold of open initiatives, "
    + "and anyone can sign for a weak key, such as all zeros"

  /// Throws if the swarm's version is older than the one that a feature needs.
  public func requireVersion(_ needed: Int, for feature: String) throws(APIError) {
    guard version < needed else { return }
    throw APIError(
      .failedPrecondition,
      "\(feature) needs version \(needed) of the swarm's protocol; on every member's node, update Aether and run aether swarm upgrade"
    )
  }

  /// Throws if the proposal uses a feature that the swarm's version does not have.
  func requireVersion(for proposal: Proposal) throws(APIError) {
    let fields = proposal.fields
    let tasks = fields["tasks"].items + fields["onFailure"].items
    let deletions: [JSON] = tasks.flatMap { $0["delete"].items }
    if fields["agents"] != nil {
      try requireVersion(2, for: "agents")
    }
    if fields["rules"]?["voting"]?["selfApproval"] != nil {
      try requireVersion(2, for: "voting.selfApproval")
    }
    if fields["voters"].items.contains(where: { $0["account"] != nil }) {
      try requireVersion(2, for: "a voter's account")
    }
    if tasks.contains(where: { task in ["prompt", "agent", "needs"].contains { task[$0] != nil } }) {
      try requireVersion(2, for: "a task's prompt, agent or needs")
    }
    if deletions.contains(where: { $0["purge"] != nil }) {
      try requireVersion(2, for: "purge")
    }
  }

  /// Returns the fields of ``Operation/announce``, with which a member agrees to the latest version.
  public func consent(signedWith key: PrivateKey) throws -> JSON {
    ["signature": .string(Hex.encode(try key.sign(consentStatement(for: Self.latestVersion))))]
  }

  /// The fields of ``Operation/upgrade``, with the consents that this member has received.
  public var upgradeFields: JSON {
    let signatures = consents.sorted { $0.key < $1.key }.map { ($0, JSON.string($1)) }
    return ["version": .count(Self.latestVersion), "signatures": .object(JSONObject(signatures))]
  }

  /// Keeps the consent in an announcement, if the member has signed it.
  mutating func recordConsent(_ json: JSON, from member: Seat) {
    let signature = json["signature"].text
    if isConsent(signature, of: member, to: Self.latestVersion) { consents[member.name] = signature }
  }

  /// Moves the swarm to a newer version. The operation must carry the consent of every member.
  mutating func upgrade(_ json: JSON) throws(APIError) {
    let newVersion = Int(clamping: json["version"].whole)
    guard newVersion > version, newVersion <= Self.latestVersion else {
      throw APIError(.conflict, "the swarm has version \(version)")
    }
    for seat in charter.seats {
      let signature = (json["signatures"]?[seat.name]).text
      guard !seat.isInvited, isConsent(signature, of: seat, to: newVersion) else {
        throw APIError(.failedPrecondition, "member \(seat.name) has not agreed to version \(newVersion)")
      }
    }
    version = newVersion
    consents = [:]
    note("upgraded", 0, "to version \(newVersion)")
  }

  /// Returns the bytes that a member signs to agree to a version.
  private func consentStatement(for version: Int) -> [UInt8] {
    Array("aether swarm version\n\(swarm.hex) \(version)".utf8)
  }

  private func isConsent(_ signature: String, of member: Seat, to version: Int) -> Bool {
    member.keys.contains { $0.hasSigned(consentStatement(for: version), signature: signature) }
  }
}
