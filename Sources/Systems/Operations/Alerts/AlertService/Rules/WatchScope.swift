import ClusterAPI
import Gateway
import Model

/// How much the owner of an alert may see at present.
enum Privilege: Sendable {
  /// The owner is an ordinary user or team.
  case user
  /// The owner is a team that has an administrator as a member.
  case administeredTeam
  case administrator

  init(of owner: String, _ access: Access) {
    if access.caller(owning: owner).isAdministrator {
      self = .administrator
    } else {
      self = access.isAdministered(owner) ? .administeredTeam : .user
    }
  }
}

/// Decides whose resources and credentials an alert sees.
struct WatchScope: Sendable {
  /// The owner of the alert.
  let owner: String
  /// The value of `spec.watch.owners`.
  let requestedOwners: [String]
  var privilege: Privilege

  /// Whether the alert asks for more than its owner may see.
  var isForbidden: Bool { !requestedOwners.isEmpty && privilege == .user }

  /// Whether the alert sees nodes, etcd and the daemon's own credentials.
  var includesCluster: Bool { privilege != .user && !isLimitedToNamedOwners }

  /// The requested owners, as long as the alert's owner may see them.
  private var owners: [String] { privilege == .user ? [] : requestedOwners }

  private var isLimitedToNamedOwners: Bool { !owners.isEmpty && !owners.contains("*") }

  /// The owners whose resources have to be listed, where `nil` stands for all.
  var ownersToList: [String?] {
    if owners.contains("*") { return [nil] }
    if isLimitedToNamedOwners { return owners }
    return includesCluster ? [owner, NodeRecord.owner] : [owner]
  }

  func includes(owner other: String) -> Bool {
    if other == NodeRecord.owner { return includesCluster }
    if owners.isEmpty { return other.isExactly(owner) }
    return owners.contains { $0 == "*" || $0.isExactly(other) }
  }

  func includes(_ subject: Subject, rule: Rule) -> Bool {
    switch rule {
    case .forbidden: return true
    // A full disk affects the workloads of every owner.
    case .diskPressure: return !isLimitedToNamedOwners
    default: break
    }
    // Administrators issue the credentials of all users, so they hear of them without asking for other owners.
    if subject.isCredential, privilege == .administrator, owners.isEmpty { return true }
    return includes(owner: subject.owner?.text ?? owner)
  }

  func subject(kind: String, name: String, owner other: String) -> Subject {
    Subject(kind: kind, name: name, owner: other.isExactly(owner) ? nil : ExactString(other))
  }

  func subject(of resource: Resource) -> Subject {
    subject(kind: resource.kind, name: resource.metadata.name, owner: resource.metadata.owner)
  }

  func subject(of credential: ExpiringCredential) -> Subject {
    let holder = credential.holder ?? NodeRecord.owner
    let credentialOwner = holder.isExactly(owner) ? holder : credential.team ?? holder
    return subject(kind: credential.kind.rawValue, name: credential.name, owner: credentialOwner)
  }
}
