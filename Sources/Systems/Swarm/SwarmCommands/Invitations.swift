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

/// The keys with which the founding members on other nodes join. Only the daemon that joins sees its private key.
struct Invitations {
  private var keys: [(member: V1.Swarm.Spec.Member, key: SigningKey)] = []
  private let swarm: String

  /// Creates a key for each member that has an address and no `listen`, and adds its public key to the manifest.
  ///
  /// - Returns: `nil` if there is no such member, or if the swarm's name is invalid or in use.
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
    if try await Self.swarmExists(swarm, arguments) { return nil }
    guard access(".", W_OK) == 0 else {
      throw APIError(.failedPrecondition, "the tokens cannot be written to the current directory; change to another")
    }
    manifest = manifest.with(["spec": spec.json])
  }

  private static func swarmExists(_ name: String, _ arguments: ParsedArguments) async throws -> Bool {
    do {
      _ = try await APIClient(arguments).call("GET", "/v1/swarms/" + APIClient.segment(name))
      return true
    } catch let error as APIError where error.code == .notFound {
      return false
    }
  }

  /// Writes a join token for each invited member to the current directory. The swarm must have been founded.
  func writeTokens(for client: SwarmClient) async throws {
    let state = try await client.state(withGenesis: true)
    let genesis = try Genesis(state.genesis ?? [:])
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
