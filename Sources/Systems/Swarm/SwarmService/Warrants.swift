import Bytes
import Crypto
import Gateway
import Governance
import JSON
import Model

/// The permissions that a user lends to the tasks and agents of a proposal.
struct ProposerRights: Sendable, Equatable {
  var account: String
  var roles: Set<String>
  var spiffeID: String?
  /// Identifies the period for which the account has had these permissions. Version 0.1.0 did not record it.
  var tenure: String?

  var json: JSON {
    .fields([
      "account": .string(account), "roles": .array(roles.sorted().map(JSON.string)),
      "identity": spiffeID.map(JSON.string), "tenure": tenure.map(JSON.string),
    ])
  }
}

extension ProposerRights {
  /// Decodes ``json``.
  init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    account = try reader.string("account")
    roles = Set(try reader.stringArray("roles"))
    spiffeID = try reader.optionalString("identity")
    tenure = try reader.optionalString("tenure")
  }
}

/// Issues and checks warrants, which say with whose permissions the tasks of an initiative run on this node.
///
/// A warrant is a seal followed by ``ProposerRights`` as JSON. The seal is an HMAC with a secret of this node, so a
/// quorum cannot give itself more permissions.
struct Warrants: Sendable {
  /// The number of hex digits in a seal.
  private static let sealLength = 64

  let owner: String
  let records: RecordStore
  let node: NodeAccess

  /// The swarm's owner without any roles.
  var plainOwner: Caller { Caller(user: owner, expiresAt: .now() + .seconds(3600)) }

  func rights(of caller: Caller) throws -> ProposerRights {
    ProposerRights(
      account: caller.account, roles: caller.roles, spiffeID: caller.spiffeID,
      tenure: try node.gateway().tenure(of: caller))
  }

  /// Returns the warrant that lets the tasks of a proposal run with these permissions on this node.
  func warrant(granting rights: ProposerRights, to proposal: Proposal) -> String {
    let text = rights.json.text()
    return seal(text, for: proposal) + text
  }

  /// Returns the caller as whom the initiative's tasks run: its proposer if it was proposed on this node, and otherwise
  /// ``plainOwner``.
  func caller(for initiative: Initiative) throws -> Caller {
    let text = String(initiative.warrant.dropFirst(Self.sealLength))
    let expectedSeal = seal(text, for: initiative.proposal)
    guard constantTimeEqual(initiative.warrant.utf8.prefix(Self.sealLength), expectedSeal.utf8) else {
      return plainOwner
    }
    return try caller(with: ProposerRights(JSON.parse(text), path: "warrant"))
  }

  /// Returns a caller with the given permissions.
  ///
  /// - Throws: an error if the proposer no longer has them.
  func caller(with rights: ProposerRights) throws -> Caller {
    let access = try node.gateway().access
    guard access.lasts(rights.tenure) else {
      throw APIError(
        .forbidden, "the permissions of its proposer \(rights.account) have changed or ended; propose it again")
    }
    var caller = plainOwner
    caller.account = rights.account
    caller.roles = rights.roles
    caller.spiffeID = rights.spiffeID
    // Without a tenure, a change of the roles would go unnoticed, so the current ones apply.
    if rights.tenure == nil, let currentRoles = access.roles(ofUser: rights.account) { caller.roles = currentRoles }
    return caller
  }

  /// Returns the HMAC of the permissions and the proposal, in hex. Without a record the key is random, so no warrant
  /// matches.
  private func seal(_ rights: String, for proposal: Proposal) -> String {
    let secret = records.current?.secret ?? .random(32)
    return Hex.encode(hmacSHA256(Array("\(rights)\n\(proposal.text)".utf8), key: secret))
  }
}
