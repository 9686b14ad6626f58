import Bytes
import Consensus
import Crypto
import JSON
import Model

/// The members' answers to a call for the latest version. They are no part of the replicated state, since members of
/// earlier versions do not keep them.
public struct UpgradeCall: Sendable {
  public let nonce: String
  /// By member.
  public internal(set) var signatures: [String: String] = [:]

  public init(nonce: String) { self.nonce = nonce }

  /// The fields of ``Operation/announce``.
  ///
  /// - Parameter isFirst: it replaces earlier calls.
  public func announcement(in swarm: ID, key: PrivateKey, isFirst: Bool) throws -> JSON {
    [
      "nonce": .string(nonce), "first": .bool(isFirst),
      "signature": .string(Hex.encode(try key.sign(statement(in: swarm, version: SwarmState.latestVersion)))),
    ]
  }

  /// The fields of ``Operation/upgrade``.
  public var json: JSON {
    [
      "version": .count(SwarmState.latestVersion), "nonce": .string(nonce),
      "signatures": .object(JSONObject(signatures.sorted { $0.key < $1.key }.map { ($0, .string($1)) })),
    ]
  }

  fileprivate func statement(in swarm: ID, version: Int) -> [UInt8] {
    Array("aether swarm version\n\(swarm.hex) \(version) \(nonce)".utf8)
  }
}

/// Members of two releases must compute the same state. So a swarm refuses what its version does not have, exactly as
/// the earlier release does, until every member has signed that it knows the next one.
extension SwarmState {
  public static let latestVersion = 2

  public func requireVersion(_ needed: Int, for feature: String) throws(APIError) {
    guard version < needed else { return }
    throw APIError(
      .failedPrecondition,
      "\(feature) needs version \(needed) of the swarm's protocol; update all members' nodes, then run aether swarm upgrade"
    )
  }

  func requireVersion(for proposal: Proposal) throws(APIError) {
    let fields = proposal.fields
    let tasks = fields["tasks"].items + fields["onFailure"].items
    let uses: KeyValuePairs<String, Bool> = [
      "agents": fields["agents"] != nil, "voting.selfApproval": fields["rules"]?["voting"]?["selfApproval"] != nil,
      "a voter's account": fields["voters"].items.contains { $0["account"] != nil },
      "a task's prompt, agent or needs": tasks.contains { $0["prompt"] ?? $0["agent"] ?? $0["needs"] != nil },
    ]
    for (feature, isUsed) in uses where isUsed { try requireVersion(2, for: feature) }
  }

  mutating func hear(_ json: JSON, from member: Seat) {
    let nonce = json["nonce"].text.cut(to: 64)
    let signature = json["signature"].text
    let statement = UpgradeCall(nonce: nonce).statement(in: swarm, version: Self.latestVersion)
    guard version < Self.latestVersion, member.keys.contains(where: { $0.hasSigned(statement, signature: signature) })
    else { return }
    if json["first"] == true { upgradeCall = UpgradeCall(nonce: nonce) }
    if upgradeCall?.nonce == nonce { upgradeCall?.signatures[member.name] = signature }
  }

  mutating func upgrade(_ json: JSON) throws(APIError) {
    let wanted = Int(clamping: json["version"].whole)
    guard wanted > version, wanted <= Self.latestVersion else {
      throw APIError(.conflict, "the swarm has version \(version)")
    }
    let statement = UpgradeCall(nonce: json["nonce"].text).statement(in: swarm, version: wanted)
    for seat in charter.seats {
      let signature = (json["signatures"]?[seat.name]).text
      guard !seat.isInvited, seat.keys.contains(where: { $0.hasSigned(statement, signature: signature) }) else {
        throw APIError(.failedPrecondition, "member \(seat.name) has not signed that it knows version \(wanted)")
      }
    }
    version = wanted
    upgradeCall = nil
    note("upgraded", 0, "to version \(wanted)")
  }
}
