import Identity
import Model

extension Access {
  /// Whether a user was removed and has not been added again. Removing a user who has the name of a local
  /// administrator does not affect that account.
  func isRemoved(_ name: String) -> Bool {
    users.removedUser(named: name) != nil && !accounts.isAdministrator(named: name)
  }

  /// Refuses a user who was removed, whoever vouches for them.
  public func refuseRemoved(_ name: String) throws(APIError) {
    guard isRemoved(name) else { return }
    throw APIError(
      .forbidden, "user \(name) was removed; an administrator can add the user again: aether user add \(name)")
  }
}
