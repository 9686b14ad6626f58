import Model

/// Decides which entries of the trash are erased, and why. A value without I/O.
///
/// Room is made at the cost of the owner who holds most, and nothing is erased that a limit does not require.
struct ErasurePlan {
  /// An entry, with what decides about it.
  struct Candidate {
    var uid: String
    var owner: ExactString
    var bytes: Int64
    /// The time that has been seen to pass since the deletion.
    var age: Duration
    /// Whether it is a cell or an image. Those go first, because every rollout adds cells, which must not push out a
    /// volume.
    var goesFirst: Bool
    /// The file system that holds its data.
    var disk: TrashDisk
  }

  enum Reason: String {
    case expired = "it has expired"
    case diskIsFull = "the disk is nearly full"
    case trashIsFull = "the trash is full"
  }

  /// The number of entries above which the trash counts as full.
  static let countMax: Int64 = 10_000
  /// How long data is kept even if the trash is over its limits, because the largest volume is the one that is missed
  /// most.
  private static let grace = Duration.seconds(3600)
  /// The most that stays on a disk that is nearly full whatever is erased.
  private static let negligibleBytesMax: Int64 = 16 << 20

  /// The entries to erase, by uid.
  private(set) var reasons: [String: Reason] = [:]

  /// - Parameter candidates: All entries, oldest first.
  init(_ candidates: [Candidate], _ settings: TrashSettings) {
    for candidate in candidates where candidate.age >= settings.keep { reasons[candidate.uid] = .expired }
    for (disk, onDisk) in Dictionary(grouping: remaining(candidates), by: \.disk) where disk.missingBytes > 0 {
      relieve(disk, onDisk)
    }
    // The limits are planned as if there were no grace, so that nobody pays for an entry that only has to wait for it.
    var excess: [Candidate] = []
    if let sizeBytes = settings.sizeBytes {
      excess = Self.excess(of: remaining(candidates), over: sizeBytes, weight: \.bytes)
    } else {
      for (disk, onDisk) in Dictionary(grouping: remaining(candidates), by: \.disk) {
        excess += Self.excess(of: onDisk, over: disk.totalBytes / 5, weight: \.bytes)
      }
    }
    let tooLarge = Set(excess.map(\.uid))
    excess += Self.excess(of: remaining(candidates).filter { !tooLarge.contains($0.uid) }, over: Self.countMax) { _ in 1
    }
    for candidate in excess where candidate.age >= Self.grace { reasons[candidate.uid] = .trashIsFull }
  }

  private func remaining(_ candidates: [Candidate]) -> [Candidate] { candidates.filter { reasons[$0.uid] == nil } }

  /// Frees the space that a disk is missing. If the trash does not hold that much, only what is too small to make a
  /// difference stays.
  private mutating func relieve(_ disk: TrashDisk, _ candidates: [Candidate]) {
    let bytes = candidates.reduce(0) { $0 + $1.bytes }
    let negligibleBytes = min(disk.missingBytes / 10, Self.negligibleBytesMax)
    let limit = bytes >= disk.missingBytes ? bytes - disk.missingBytes : negligibleBytes
    for candidate in Self.excess(of: candidates, over: limit, weight: \.bytes) { reasons[candidate.uid] = .diskIsFull }
  }

  /// Returns the entries that have to go so that the others weigh at most `limit` together.
  private static func excess(of candidates: [Candidate], over limit: Int64, weight: (Candidate) -> Int64) -> [Candidate]
  {
    var total = candidates.reduce(0) { $0 + weight($1) }
    guard total > limit else { return [] }
    let ordered = candidates.filter(\.goesFirst) + candidates.filter { !$0.goesFirst }
    // Each entry is ranked by what its owner still holds when its turn comes.
    var held: [ExactString: Int64] = [:]
    var ranked: [(candidate: Candidate, held: Int64)] = []
    for candidate in ordered.reversed() {
      held[candidate.owner, default: 0] += weight(candidate)
      ranked.append((candidate, held[candidate.owner, default: 0]))
    }
    var chosen: [Candidate] = []
    for (candidate, _) in ranked.reversed().sorted(by: { $0.held > $1.held }) where total > limit {
      chosen.append(candidate)
      total -= weight(candidate)
    }
    // A large entry may have made room for smaller ones that were chosen before it.
    var needed: [Candidate] = []
    for candidate in chosen.reversed() {
      if total + weight(candidate) <= limit { total += weight(candidate) } else { needed.append(candidate) }
    }
    return needed
  }
}
