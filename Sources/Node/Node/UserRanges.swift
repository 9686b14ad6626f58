import System
import Glibc
import Linux

/// Assigns each owner the user and group ids of the node that its cells use.
///
/// No id of the node serves two owners, so that file ownership, per-user kernel limits and signals never affect others.
/// Files on disk have the ids that cells see, so nothing stored depends on what is assigned here.
///
/// - Ids below 65536 map to a range that lies where nothing else allocates ids: above those that directory services
///   compute (sssd: up to 2000200000) and below systemd's foreign UID range (from 2147352576). Ids from /etc/subuid,
///   systemd-nspawn and accounts lie far below.
/// - Higher ids map to a ``Share`` of the ids from 2^31 up. Those suffice to give one owner nearly all, and others the
///   common ones.
struct UserRanges: Sendable {
  /// A block of the node's ids, to which the ids from 65536 up in the cells of one owner are mapped.
  struct Share: Equatable {
    var first: UInt32
    var size: UInt32
    /// The ids in the cell that are always mapped, in order from `first`. The rest of the share is for ids that an
    /// image names.
    var windows: [Range<UInt32>]

    static let large = Share(first: 0x8000_0000, size: UserRanges.first, windows: [UserRanges.size..<UserRanges.first])

    /// Returns a small share. Its windows hold the ids of Cygwin and Git for Windows, and those of OpenShift's first
    /// hundred projects.
    static func small(at first: UInt32) -> Share {
      Share(first: first, size: smallSize, windows: [UserRanges.size..<0x11_0000, 1_000_000_000..<1_001_000_000])
    }

    static let smallSize: UInt32 = 1 << 21
    static let smallFirst = large.first + large.size
    /// The last 65536 ids are left out, since NFS and others use some of them for "nobody".
    static let smallCount = (0xffff_0000 - smallFirst) / smallSize
    /// The maximum number of single ids that are mapped besides the windows. The kernel reads a map from a single page.
    static let namedMax = 100

    /// Returns the mappings for the windows, and for up to ``namedMax`` of the high `ids` outside them.
    func mappings(naming ids: Set<UInt32>) -> [IDMapping] {
      let named = ids.filter { id in id >= UserRanges.size && id != .max && !windows.contains { $0.contains(id) } }
      var next = first
      return (windows + named.sorted().prefix(Self.namedMax).map { $0..<$0 + 1 }).map { window in
        defer { next += UInt32(window.count) }
        return IDMapping(inside: window.lowerBound, outside: next, count: UInt32(window.count))
      }
    }
  }

  /// Ids per range: 0 to 65535 inside.
  static let size: UInt32 = 65_536
  static let first: UInt32 = 0x7740_0000
  static let count = (0x7ffe_0000 - first) / size

  /// Ids that are assigned in /etc/subuid and /etc/subgid nevertheless, or that the daemon does not have itself.
  var reserved: [Range<UInt64>] = []

  /// Reads the reserved ids of this host.
  static func ofMachine() -> UserRanges {
    let texts = ["/etc/subuid", "/etc/subgid"].compactMap { try? Files.text($0) }
    var ranges = UserRanges(reserved: texts.flatMap { reserved(subordinate: $0) })
    let maps = ["/proc/self/uid_map", "/proc/self/gid_map"].compactMap { try? Files.text($0) }
    if maps.contains(where: { $0.split(separator: " ") != ["0", "0", "4294967295"] }) {
      ranges.reserved.append(UInt64(Share.large.first)..<1 << 32)
    }
    return ranges
  }

  /// Parses the ranges in a subuid(5) file, whose lines are `NAME:FIRST:COUNT`.
  static func reserved(subordinate text: String) -> [Range<UInt64>] {
    text.split(separator: "\n").compactMap { line in
      let fields = line.split(separator: ":")
      guard fields.count == 3, let first = UInt32(fields[1]), let count = UInt32(fields[2]) else { return nil }
      return UInt64(first)..<UInt64(first) + UInt64(count)
    }
  }

  /// Returns the ID map for a cell of an owner: the owner's range, followed by a share if one is free.
  ///
  /// - Parameters:
  ///   - isPreferred: Whether this is the owner that the large share is for.
  ///   - ids: The ids that the cell is known to need.
  ///   - taken: The owners of the ranges and shares that existing cells use, by their first ids.
  /// - Returns: `nil` if all ranges are in use.
  func map(of owner: String, isPreferred: Bool, naming ids: Set<UInt32>, taken: [UInt32: String]) -> [IDMapping]? {
    guard let range = slot(of: owner, first: Self.first, size: Self.size, count: Self.count, taken) else { return nil }
    var share: Share?
    if isPreferred, slot(of: owner, first: Share.large.first, size: Share.large.size, count: 1, taken) != nil {
      share = .large
    } else {
      share = slot(of: owner, first: Share.smallFirst, size: Share.smallSize, count: Share.smallCount, taken)
        .map(Share.small)
    }
    return [IDMapping(inside: 0, outside: range, count: Self.size)] + (share?.mappings(naming: ids) ?? [])
  }

  /// Returns the first id of the slot that the owner already has, or else of a free slot. The search starts at a
  /// position derived from the owner's name, so that the slot usually stays the same across reboots.
  private func slot(of owner: String, first: UInt32, size: UInt32, count: UInt32, _ taken: [UInt32: String]) -> UInt32?
  {
    let all = first..<first + size * count
    if let own = taken.first(where: { all.contains($0.key) && $0.value == owner }) { return own.key }
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in owner.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    let start = UInt32(truncatingIfNeeded: hash >> 32) % count
    for step in 0..<count {
      let slot = first + (start + step) % count * size
      let slotIDs = UInt64(slot)..<UInt64(slot) + UInt64(size)
      if taken[slot] == nil, !reserved.contains(where: { $0.overlaps(slotIDs) }) { return slot }
    }
    return nil
  }
}
