import Archive
import BackupFormat
import Glibc
import JSON
import Model
import System

/// A snapshot that restic reads from live folders. It is correct for all files that have not changed since, except for
/// those that it lacks.
struct BaseSnapshot: Sendable {
  /// A directory or file to store.
  struct Target: Sendable {
    var path: String
    var isFile = false
    /// The paths below it that are not backed up at all.
    var skipped: Set<TreePath> = []
  }

  /// The absolute paths of the directories and files in the snapshot.
  private(set) var paths: Set<String> = []
  /// The absolute paths below them that the snapshot lacks.
  private(set) var missing: Set<String> = []
  /// Further paths that restic must not read, which need not fit into a line of its exclude file.
  private var excluded: [String] = []
  private(set) var detector: ChangeDetector

  init(_ detector: ChangeDetector) { self.detector = detector }

  /// Syncs the file systems of a target, and finds the paths in it that restic must not read.
  mutating func scan(_ target: Target) async throws {
    let (unsuitable, detector) = try await Cancellation.onThread { [detector] cancellation in
      var detector = detector
      return (try Self.scan(target, &detector, cancellation), detector)
    }
    self.detector = detector
    paths.insert(target.path)
    missing.formUnion(unsuitable)
    for path in target.skipped {
      guard let name = String(validating: path.bytes, as: UTF8.self) else { continue }
      excluded.append("\(target.path)/\(name)")
    }
  }

  /// Stores the scanned targets.
  ///
  /// - Parameter excludeFile: Where a temporary file can be written.
  /// - Returns: restic's summary.
  mutating func store(
    _ restic: Restic, options: [String], parent: String?, excludeFile: String,
    _ report: @escaping Restic.ProgressHandler
  ) async throws -> JSON {
    let fitsInLine = { (path: String) in path.utf8.allSatisfy(Self.fitsInExcludeFile) && !path.hasSuffix(" ") }
    let lines = (missing + excluded.filter(fitsInLine)).map { Download.pattern($0).replacing("$", with: "$$") + "\n" }
    try Files.replace(excludeFile, with: Array(lines.joined().utf8), durable: false)
    defer { try? Files.removeTree(excludeFile) }
    let exclusions = excluded.filter { !fitsInLine($0) }.map { "--exclude=" + Download.pattern($0) }
    let selection = exclusions + ["--exclude-file=" + excludeFile, parent.map { "--parent=" + $0 } ?? "--force"]
    let (summary, unread) = try await restic.store(options + selection + paths.sorted(), as: "reading", report)
    for path in unread { noteUnread(path) }
    // A path that is skipped now may be needed later, as the memory of a machine that hibernates meanwhile.
    missing.formUnion(excluded)
    return summary
  }

  private mutating func noteUnread(_ path: String) {
    guard let source = paths.first(where: path.lies) else { return missing.formUnion(paths) }
    missing.insert(Self.excludablePath(Array(path.utf8.dropFirst(source.utf8.count + 1)), in: source))
  }

  /// Returns whether the snapshot has a path, apart from what is ``missing`` below it.
  func has(_ path: String) -> Bool {
    let lineage = sequence(first: path, next: ResourceName.parent)
    return lineage.contains(where: paths.contains) && !lineage.contains(where: missing.contains)
  }

  private static func scan(_ target: Target, _ detector: inout ChangeDetector, _ cancellation: Cancellation) throws
    -> Set<String>
  {
    var status = stat()
    guard lstat(target.path, &status) == 0 else { throw SystemError("stat", target.path, errno: errno) }
    detector.noteBeforeBase(status)
    guard !target.isFile else {
      let file = try FileDescriptor.open(target.path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
      fsync(file.raw)
      return Changes.needsArchive(.top, status, in: -1) ? [target.path] : []
    }
    var found: Set<String> = []
    var synced: Set<dev_t> = []
    var noted = detector
    // One path must not fail the whole backup: what is wrong with it shows when the changes are copied.
    func leaveOut(_ path: TreePath) { found.insert(excludablePath(Array(path.bytes), in: target.path)) }
    let onSkip: FolderArchive.SkipHandler = { path, _ in if !target.skipped.contains(path) { leaveOut(path) } }
    try FolderArchive.walk(target.path, onSkip: onSkip) { path, status, folder in
      try cancellation.check()
      if target.skipped.contains(path) { return false }
      noted.noteBeforeBase(status)
      if status.st_mode & S_IFMT == S_IFREG, synced.insert(status.st_dev).inserted {
        try FileTree.syncFileSystem(of: "/proc/self/fd/\(folder)/.")
      }
      let isTooLong = path.depth >= 256 || path.bytes.count >= 3000
      guard isTooLong || Changes.needsArchive(path, status, in: folder) else { return true }
      leaveOut(path)
      return false
    }
    detector = noted
    return found
  }

  private static func fitsInExcludeFile(_ byte: UInt8) -> Bool {
    (0x20...0x7E).contains(byte) && byte != UInt8(ascii: "\\")
  }

  /// Returns the path itself, or the nearest folder above it that a line of restic's exclude file can name exactly.
  private static func excludablePath(_ path: [UInt8], in source: String) -> String {
    let parts = path.split(separator: UInt8(ascii: "/")).prefix { $0.allSatisfy(fitsInExcludeFile) && $0.last != 0x20 }
    return ([source] + parts.map { String(decoding: $0, as: UTF8.self) }).joined(separator: "/")
  }
}
