import Archive
import CLinux
import Glibc
import Model
import System

/// A measurement of the disk space that one owner uses in folders that workloads write to.
struct DiskUse: Sendable {
  private(set) var byResource: [ResourceKey: Int64] = [:]
  private(set) var bytes: Int64 = 0
  let measuredAt = ContinuousClock.now
  /// How long the measurement took.
  private(set) var duration = Duration.zero

  /// Measures the given paths. It blocks while it walks them.
  ///
  /// - Parameters:
  ///   - paths: The folders of each resource.
  ///   - supervisors: The pids of the supervisors of running cells.
  ///   - others: The paths that belong to no resource.
  ///   - exempt: The files whose hard links do not count.
  init(_ paths: [ResourceKey: [String]], supervisors: [ResourceKey: Int32], others: [String], exempt: [String]) {
    var countedInodes: Set<[UInt]> = []
    for path in exempt { FileTree.visit(path) { countedInodes.insert([$0.st_dev, $0.st_ino]) } }
    func size(_ status: stat) -> Int64 {
      // Snapshots and their clones share files.
      let isShared = status.st_nlink != 1 && status.st_mode & S_IFMT != S_IFDIR
      guard !isShared || countedInodes.insert([status.st_dev, status.st_ino]).inserted else { return 0 }
      return max(256, Int64(status.st_blocks) * 512)
    }
    for key in paths.keys.sorted() { byResource[key] = Self.measure(paths[key] ?? [], size) }
    for (key, pid) in supervisors {
      byResource[key, default: 0] += Self.deletedFiles(below: pid).map(size).reduce(0, +)
    }
    bytes = byResource.values.reduce(0, +) + Self.measure(others, size)
    duration = .now - measuredAt
  }

  /// Whether the measurement is recent enough to reuse. The limit keeps measuring to at most a tenth of the time.
  var isFresh: Bool { .now - measuredAt < max(.seconds(1), duration * 10) }

  /// Returns the deleted files that a process and its descendants still have open. Any of them may exit meanwhile.
  private static func deletedFiles(below root: Int32) -> [stat] {
    var pending = ["\(root)"]
    var files: [stat] = []
    while let pid = pending.popLast() {
      for thread in (try? Files.names(in: "/proc/\(pid)/task")) ?? [] {
        pending += ((try? Files.text("/proc/\(pid)/task/\(thread)/children")) ?? "").split(separator: " ").map(
          String.init)
      }
      for number in (try? Files.names(in: "/proc/\(pid)/fd")) ?? [] {
        let link = "/proc/\(pid)/fd/\(number)"
        let target = String(decoding: FileTree.target(of: link, in: AT_FDCWD) ?? [], as: UTF8.self)
        var status = stat()
        if target.hasSuffix(" (deleted)"), clinux_is_in_memory(link) == 0, stat(link, &status) == 0,
          status.st_nlink == 0
        {
          files.append(status)
        }
      }
    }
    return files
  }

  private static func measure(_ paths: [String], _ size: (stat) -> Int64) -> Int64 {
    var bytes: Int64 = 0
    for path in paths { FileTree.visit(path) { bytes += size($0) } }
    return bytes
  }
}
