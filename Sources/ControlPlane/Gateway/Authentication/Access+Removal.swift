import Identity
import Model

extension Access {
  /// Whether a user was removed and has not been added again. Removing a user who has the name of a local
  /// administrator does not affect that account.
  public func isRemoved(_ name: String) -> Bool {
    users.removedUser(named: name) != nil && !accounts.isAdministrator(named: name)
  }

  /// Whether an owner is a removed user, and not also a team that still has members.
  public func isOrphaned(_ owner: String) -> Bool { isRemoved(owner) && !users.users.contains { $0.team == owner } }

  /// Refuses a user who was removed, whoever vouches for them.
  public func refuseRemoved(_ name: String) throws(APIError) {
    guard isRemoved(name) else { return }
    throw APIError(
      .forbidden, "user \(name) was removed; an administrator can add the user again: aether user add \(name)")
  }
}
