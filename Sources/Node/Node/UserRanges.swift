import System
import Glibc

/// Assigns each owner the user and group ids of the node that its cells use.
///
/// Each owner has a range, so that file ownership, per-user kernel limits and signals never affect other owners. The
/// ranges lie where nothing else allocates ids: above those that directory services compute (sssd: up to 2000200000)
/// and below systemd's foreign UID range (from 2147352576). Ids from /etc/subuid, systemd-nspawn and accounts lie far
/// below.
struct UserRanges: Sendable {
  /// Ids per owner: 0 to 65535 inside its cells.
  static let size: UInt32 = 65_536
  static let first: UInt32 = 0x7740_0000
  static let count = (0x7ffe_0000 - first) / size

  /// Ranges assigned in /etc/subuid and /etc/subgid nevertheless.
  var reserved: [Range<UInt64>] = []

  /// The configuration of this machine.
  static func ofMachine() -> UserRanges {
    let texts = ["/etc/subuid", "/etc/subgid"].compactMap { try? Files.text($0) }
    return UserRanges(reserved: texts.flatMap { reserved(subordinate: $0) })
  }

  /// Ranges of subuid(5): `NAME:FIRST:COUNT`.
  static func reserved(subordinate text: String) -> [Range<UInt64>] {
    text.split(separator: "\n").compactMap { line in
      let fields = line.split(separator: ":")
      guard fields.count == 3, let first = UInt32(fields[1]), let count = UInt32(fields[2]) else { return nil }
      return UInt64(first)..<UInt64(first) + UInt64(count)
    }
  }

  /// The first id of an owner's range: the one that the owner already has, otherwise the first free range starting from
  /// a position derived from the owner's name, so that it usually stays the same across reboots.
  ///
  /// - Parameter taken: owners of the ranges in use by existing cells.
  /// - Returns: nil when all are in use.
  func range(of owner: String, taken: [UInt32: String]) -> UInt32? {
    if let own = taken.first(where: { $0.value == owner }) { return own.key }
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in owner.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    let start = UInt32(truncatingIfNeeded: hash >> 32) % UserRanges.count
    for step in 0..<UserRanges.count {
      let first = UserRanges.first + (start + step) % UserRanges.count * UserRanges.size
      let whole = UInt64(first)..<UInt64(first) + UInt64(UserRanges.size)
      if taken[first] == nil, !reserved.contains(where: { $0.overlaps(whole) }) { return first }
    }
    return nil
  }
}
