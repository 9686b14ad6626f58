import Model
import Synchronization

/// Remembers the roles of users of other issuers, which the daemon cannot look up.
///
/// A user has the roles of the last token that they have presented, until that token expires.
final class IssuedRoles: Sendable {
  /// When there are more users than this, only the half whose tokens expire last is kept.
  private static let usersMax = 10_000

  private let entries = Mutex<[ExactString: (roles: Set<String>, expiresAt: Timestamp)]>([:])

  /// The users whose last token had roles, even if it has expired.
  var users: [String] { entries.withLock { $0.keys.map(\.text) } }

  /// The current roles of a user.
  subscript(user: String) -> Set<String> {
    guard let entry = entries.withLock({ $0[ExactString(user)] }), entry.expiresAt > .now() else { return [] }
    return entry.roles
  }

  /// Records the roles of a token that a user has presented.
  func record(_ roles: Set<String>, of user: String, until expiresAt: Timestamp) {
    entries.withLock { entries in
      entries[ExactString(user)] = roles.isEmpty ? nil : (roles, expiresAt)
      guard entries.count > Self.usersMax else { return }
      let latest = entries.sorted { $0.value.expiresAt > $1.value.expiresAt }.prefix(Self.usersMax / 2)
      entries = Dictionary(uniqueKeysWithValues: latest.map { ($0.key, $0.value) })
    }
  }
}
