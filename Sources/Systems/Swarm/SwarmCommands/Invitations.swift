import Arguments
import Client
import CommonSchema
import Glibc
import Governance
import JSON
import Model
import Replication
import SwarmSchema
import System

/// The keys with which the founding members on other nodes join. No daemon sees them but theirs.
struct Invitations {
  private var keys: [(member: V1.Swarm.Spec.Member, key: SigningKey)] = []
  private let swarm: String

  /// Invites the members that have an address and no `listen`.
  ///
  /// - Returns: `nil` if there are none, or the swarm exists.
  init?(for manifest: inout JSON, _ arguments: ParsedArguments) async throws {
    swarm = V1.Manifest(manifest).metadata.name
    var spec = V1.Swarm.Spec(manifest["spec"])
    for (index, member) in spec.members.enumerated()
    where member.address != nil && member.listen == nil && member.invitation == nil {
      let key = try SigningKey()
      spec.members[index].invitation = key.key.hex
      keys.append((member, key))
    }
    guard !keys.isEmpty, ResourceName.isValid(swarm) else { return nil }
    do {
      _ = try await APIClient(arguments).call("GET", "/v1/swarms/" + APIClient.segment(swarm))
      return nil
    } catch let error as APIError where error.code == .notFound {}
    guard access(".", W_OK) == 0 else {
      throw APIError(.failedPrecondition, "the tokens cannot be written to the current directory; change to another")
    }
    manifest = manifest.with(["spec": spec.json])
  }

  func writeTokens(for client: SwarmClient) async throws {
    let genesis = try Genesis(V1.SwarmState(try await client.call("GET", "state?genesis=true")).genesis ?? [:])
    for (member, key) in keys {
      let token = JoinToken(
        genesis: genesis, seats: genesis.charter.seats, name: member.name, address: member.address ?? "",
        key: key.privateKey)
      let file = "\(swarm)-\(member.name).token"
      try Files.replace("./" + file, with: Array((try token.text() + "\n").utf8), mode: 0o600, durable: true)
      try Output.write("on \(token.address), run: aether swarm join \(swarm) \(file)\n")
    }
    Output.error("move each token to its node, and delete it there after the join")
  }
}
