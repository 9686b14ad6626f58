import Model
import Synchronization

/// The roles of users of other issuers, which the daemon cannot look up: those of the last token that each has shown, until
/// it expires.
final class IssuedRoles: Sendable {
  private static let usersMax = 10_000

  private let known = Mutex<[ExactString: (roles: Set<String>, expiresAt: Timestamp)]>([:])

  var users: [String] { known.withLock { $0.keys.map(\.text) } }

  subscript(user: String) -> Set<String> {
    guard let entry = known.withLock({ $0[ExactString(user)] }), entry.expiresAt > .now() else { return [] }
    return entry.roles
  }

  func note(_ roles: Set<String>, of user: String, until expiresAt: Timestamp) {
    known.withLock { known in
      known[ExactString(user)] = roles.isEmpty ? nil : (roles, expiresAt)
      guard known.count > Self.usersMax else { return }
      let latest = known.sorted { $0.value.expiresAt > $1.value.expiresAt }.prefix(Self.usersMax / 2)
      known = Dictionary(uniqueKeysWithValues: latest.map { ($0.key, $0.value) })
    }
  }
}
