import Archive
import Glibc
import Model

/// What one owner has in folders that workloads write to.
struct DiskUse: Sendable {
  private(set) var byResource: [ResourceKey: Int64] = [:]
  private(set) var bytes: Int64 = 0
  let measuredAt = ContinuousClock.now
  private(set) var duration = Duration.zero

  /// Blocks.
  ///
  /// - Parameter others: paths that belong to no resource.
  init(_ paths: [ResourceKey: [String]], others: [String]) {
    var linked: Set<[UInt]> = []
    func size(_ status: stat) -> Int64 {
      // Snapshots and their clones share files.
      let isShared = status.st_nlink > 1 && status.st_mode & S_IFMT != S_IFDIR
      guard !isShared || linked.insert([status.st_dev, status.st_ino]).inserted else { return 0 }
      return max(256, Int64(status.st_blocks) * 512)
    }
    for key in paths.keys.sorted() { byResource[key] = Self.measure(paths[key] ?? [], size) }
    bytes = byResource.values.reduce(0, +) + Self.measure(others, size)
    duration = .now - measuredAt
  }

  /// Measuring takes at most a tenth of the time.
  var isFresh: Bool { .now - measuredAt < max(.seconds(1), duration * 10) }

  private static func measure(_ paths: [String], _ size: (stat) -> Int64) -> Int64 {
    var bytes: Int64 = 0
    for path in paths { FileTree.visit(path) { bytes += size($0) } }
    return bytes
  }
}
