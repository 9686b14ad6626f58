import Glibc
import Net
import Synchronization

/// Determines which accounts of this machine administer the daemon: those that may open its Unix socket, that is root,
/// the daemon's own user, and, for a daemon that runs as root, the members of the group `aether`.
final class LocalAccounts: Sendable {
  static let groupName = "aether"
  private static let bufferBytes = 256 << 10
  private static let knownMax = 10_000
  private static let knownFor = Duration.seconds(30)

  /// The group that may open the socket; `nil` when only the daemon's user may.
  let group: gid_t?
  /// Cached results of ``isAdministrator(named:)``, which is called for each request with a token of another issuer.
  private let known = Mutex<[String: (isAdministrator: Bool, until: ContinuousClock.Instant)]>([:])

  init() { group = geteuid() == 0 ? LocalAccounts.groupNumber(LocalAccounts.groupName) : nil }

  /// The kernel checks the socket's file mode; this check holds even if somebody has relaxed the mode.
  func isAdministrator(_ peer: PeerCredentials) -> Bool {
    if peer.user == 0 || peer.user == geteuid() { return true }
    guard let group else { return false }
    return peer.group == group || peer.groups.contains(group)
  }

  /// Whether an account with that name exists and may open the socket.
  func isAdministrator(named name: String) -> Bool {
    let now = ContinuousClock.now
    if let answer = known.withLock({ $0[name] }), now < answer.until { return answer.isAdministrator }
    let answer = lookUp(name)
    known.withLock { known in
      if known.count >= LocalAccounts.knownMax { known.removeAll(keepingCapacity: true) }
      known[name] = (answer, now + LocalAccounts.knownFor)
    }
    return answer
  }

  private func lookUp(_ name: String) -> Bool {
    var entry = passwd()
    var found: UnsafeMutablePointer<passwd>?
    let account: (user: uid_t, group: gid_t)? = withUnsafeTemporaryAllocation(
      of: CChar.self, capacity: LocalAccounts.bufferBytes
    ) { buffer in
      guard let base = buffer.baseAddress, getpwnam_r(name, &entry, base, buffer.count, &found) == 0, found != nil
      else {
        return nil
      }
      return (entry.pw_uid, entry.pw_gid)
    }
    guard let account else { return false }
    if account.user == 0 || account.user == geteuid() { return true }
    guard let group else { return false }
    // The account's primary group and the groups that list it as a member.
    var count: Int32 = 1024
    var groups = [gid_t](repeating: 0, count: Int(count))
    getgrouplist(name, account.group, &groups, &count)
    return groups.prefix(Int(max(0, min(count, 1024)))).contains(group)
  }

  /// The name of an account; its uid when it has no name.
  static func name(_ user: uid_t) -> String {
    var entry = passwd()
    var found: UnsafeMutablePointer<passwd>?
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: bufferBytes) { buffer in
      guard let base = buffer.baseAddress, getpwuid_r(user, &entry, base, buffer.count, &found) == 0, found != nil,
        let name = entry.pw_name
      else { return "\(user)" }
      return String(cString: name)
    }
  }

  private static func groupNumber(_ name: String) -> gid_t? {
    var entry = Glibc.group()
    var found: UnsafeMutablePointer<Glibc.group>?
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: bufferBytes) { buffer in
      getgrnam_r(name, &entry, buffer.baseAddress, buffer.count, &found) == 0 && found != nil ? entry.gr_gid : nil
    }
  }
}
