import Bytes
import Consensus
import Crypto
import JSON
import Model

/// Members of two releases must compute the same state. So a swarm refuses what its version does not have, exactly as
/// the earlier release does, until the operator of every member has agreed to the next one.
extension SwarmState {
  public static let latestVersion = 2

  public func requireVersion(_ needed: Int, for feature: String) throws(APIError) {
    guard version < needed else { return }
    throw APIError(
      .failedPrecondition,
      "\(feature) needs version \(needed) of the swarm's protocol; on every member's node, update Aether and run aether swarm upgrade"
    )
  }

  func requireVersion(for proposal: Proposal) throws(APIError) {
    let fields = proposal.fields
    let tasks = fields["tasks"].items + fields["onFailure"].items
    let deletions: [JSON] = tasks.flatMap { $0["delete"].items }
    let purges = deletions.contains { $0["purge"] != nil }
    let uses: KeyValuePairs<String, Bool> = [
      "agents": fields["agents"] != nil, "voting.selfApproval": fields["rules"]?["voting"]?["selfApproval"] != nil,
      "a voter's account": fields["voters"].items.contains { $0["account"] != nil },
      "a task's prompt, agent or needs": tasks.contains { $0["prompt"] ?? $0["agent"] ?? $0["needs"] != nil },
      "purge": purges,
    ]
    for (feature, isUsed) in uses where isUsed { try requireVersion(2, for: feature) }
  }

  /// The fields of ``Operation/announce``.
  public func consent(signedWith key: PrivateKey) throws -> JSON {
    ["signature": .string(Hex.encode(try key.sign(statement(for: Self.latestVersion))))]
  }

  /// The fields of ``Operation/upgrade``.
  public var upgrade: JSON {
    let signatures = consents.sorted { $0.key < $1.key }.map { ($0, JSON.string($1)) }
    return ["version": .count(Self.latestVersion), "signatures": .object(JSONObject(signatures))]
  }

  private func statement(for version: Int) -> [UInt8] { Array("aether swarm version\n\(swarm.hex) \(version)".utf8) }

  mutating func hear(_ json: JSON, from member: Seat) {
    let signature = json["signature"].text
    guard member.keys.contains(where: { $0.hasSigned(statement(for: Self.latestVersion), signature: signature) }) else {
      return
    }
    consents[member.name] = signature
  }

  mutating func upgrade(_ json: JSON) throws(APIError) {
    let wanted = Int(clamping: json["version"].whole)
    guard wanted > version, wanted <= Self.latestVersion else {
      throw APIError(.conflict, "the swarm has version \(version)")
    }
    let statement = statement(for: wanted)
    for seat in charter.seats {
      let signature = (json["signatures"]?[seat.name]).text
      guard !seat.isInvited, seat.keys.contains(where: { $0.hasSigned(statement, signature: signature) }) else {
        throw APIError(.failedPrecondition, "member \(seat.name) has not agreed to version \(wanted)")
      }
    }
    version = wanted
    consents = [:]
    note("upgraded", 0, "to version \(wanted)")
  }
}
