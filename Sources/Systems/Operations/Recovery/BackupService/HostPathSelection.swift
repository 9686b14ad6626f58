import Archive
import BackupFormat
import Glibc
import Model
import System

/// A directory or file outside the state folder that a backup saves, with everything below it.
struct HostRoot: Sendable {
  /// The absolute path, without symbolic links.
  let path: String
  let isFile: Bool
  /// The paths with symbolic links by which it was declared.
  var aliases: [String] = []
  /// The absolute paths below it that are not saved.
  var excluded: [String] = []
  /// The outermost directory above it that a workload can write to, and in which it may therefore be renamed.
  var writableAncestor: String?
  /// Whether it is on a file system whose times come from another host's clock.
  var isOnNetworkFileSystem = false
  fileprivate let device: dev_t
  private let inode: ino_t

  fileprivate init(path: String, status: stat) {
    self.path = path
    isFile = status.st_mode & S_IFMT == S_IFREG
    device = status.st_dev
    inode = status.st_ino
  }

  /// The folder that is walked. For a file it is the one that contains it.
  var source: String { isFile ? TreePath(path)?.parent.absolute ?? "/" : path }
  /// The entry of ``source`` that is meant, or `nil` for all of them.
  var fileName: TreePath? { isFile ? TreePath(ResourceName.leaf(path)) : nil }

  /// Whether the path still leads to the directory or file that it led to when the backup began.
  var isSameFile: Bool {
    var status = stat()
    return lstat(path, &status) == 0 && status.st_dev == device && status.st_ino == inode
  }
}

/// Decides which host paths a backup of this node saves, and which it must report. It reads the file system, and blocks.
struct HostPathSelection: Sendable {
  /// The paths to save. None lies in another.
  private(set) var roots: [HostRoot] = []
  /// The paths that workloads write to and that are neither saved nor excluded, each with its workload.
  private(set) var leftOut: [String] = []
  private(set) var problems: [String] = []
  private(set) var warnings: [String] = []
  /// The entries of `spec.include` that do not exist on this node.
  private(set) var missingInclusions: [String] = []
  /// The mount points at, above or below a saved path whose disks only earlier backups have.
  private(set) var missingDisks: [String] = []

  /// What the next run must know about this one.
  private(set) var record = EarlierHostPaths()

  private let userFolders: UserFolders
  private let earlier: EarlierHostPaths
  /// The declared and the real form of each excluded path, and the paths that never count as host paths.
  private let excluded: [String]
  /// The real paths that workloads can write to.
  private let writable: [String]

  /// - Parameters:
  ///   - reserved: The daemon's own folders and the repository.
  ///   - earlier: The record of the last run.
  init(
    mounted: [MountedHostPath], _ spec: BackupSpec, reserved: [String], earlier: EarlierHostPaths,
    _ userFolders: UserFolders
  ) throws {
    self.userFolders = userFolders
    self.earlier = earlier
    let written = mounted.filter(\.isWritable)
    let writable = written.compactMap { HostPath(at: $0.path)?.real }.filter { $0 != "/" }
    self.writable = writable
    // A workload must not be able to exclude another's data by replacing an excluded directory with a link.
    let realExclusions = spec.excludedPaths.compactMap { HostPath(at: $0) }.filter {
      !writable.contains(where: $0.hasLink(leadingOutOf:))
    }
    excluded = spec.excludedPaths + realExclusions.map(\.real) + reserved
    for path in spec.included {
      if HostPath(at: path) == nil { missingInclusions.append(path) }
      if let folder = reserved.first(where: path.lies) {
        warnings.append("\(path) of spec.include has no effect, since \(folder) is the daemon's or the repository")
      }
      if let saved = add(path, user: "spec.include", limit: nil, isRequired: false) {
        record.included.appendIfNew(saved)
      }
    }
    let isWanted = { (path: MountedHostPath) in path.isInProject || spec.included.contains(where: path.path.lies) }
    for path in mounted.filter(isWanted) {
      let saved = add(path.path, user: path.user, limit: path.limit, isRequired: path.isPlaced)
      if let saved, path.isInProject { record.ofProjects.appendIfNew(saved) }
    }
    // Looking into a mount point mounts a disk that is only mounted on demand.
    for point in earlier.mountPoints { _ = Files.exists(point + "/.") }
    let mounts = try MountTable()
    let unmounted = Set(earlier.mountPoints).subtracting(mounts.diskMountPoints)
    for path in earlier.ofProjects where !record.ofProjects.contains(path) && !isExcluded(path) {
      addUnused(path, isOnMissingDisk: unmounted.contains(where: path.lies))
    }
    mergeNestedRoots(mounts)
    checkDisks(present: mounts.diskMountPoints, missing: unmounted)
    for path in written where !isWanted(path) { noteIfLeftOut(path) }
    if !leftOut.isEmpty { warnings.insert(Self.warning(about: leftOut), at: 0) }
    for path in spec.excludedPaths where path.contains("*") && !Files.exists(path) {
      warnings.append("\(path) of spec.exclude excludes nothing, since * has no special meaning there")
    }
  }

  private static let adviceForMissing = "if that is intended, run the backup once with --accept-missing"

  /// Returns whether a path belongs to the kernel's interfaces, and not to a disk.
  static func isKernelPath(_ path: String) -> Bool { ["/dev", "/proc", "/sys"].contains(where: path.lies) }

  /// Returns the sentence that names what a backup leaves out.
  static func warning(about leftOut: [String]) -> String {
    let namesMax = 10
    let rest = leftOut.count > namesMax ? " and \(leftOut.count - namesMax) more in status.lastRun.leftOut" : ""
    return "not in the backup: \(leftOut.prefix(namesMax).joined(separator: ", "))\(rest); "
      + "add each to spec.include or spec.exclude"
  }

  /// Returns the status of a real path if it can hold data. Sockets, terminals and the like do not.
  static func statusOfData(at path: String) -> stat? {
    var status = stat()
    guard lstat(path, &status) == 0 else { return nil }
    if status.st_mode & S_IFMT == S_IFBLK { return status }
    let isVolatile = isKernelPath(path) || (path.lies(in: "/run") && !path.lies(in: "/run/media"))
    return !isVolatile && [S_IFDIR, S_IFREG].contains(status.st_mode & S_IFMT) ? status : nil
  }

  private func isExcluded(_ path: String) -> Bool { excluded.contains(where: path.lies) }

  /// Adds a path to those that are saved, or records why it cannot be.
  ///
  /// - Parameter isRequired: Whether the path is expected to exist on this node.
  /// - Returns: The path that the next run must look for: the real one, or one that only earlier backups have.
  private mutating func add(_ declared: String, user: String, limit: PathLimit?, isRequired: Bool) -> String? {
    guard !isExcluded(declared) else { return nil }
    let earlierPath = earlier.contains(declared) ? declared : nil
    guard let found = HostPath(at: declared) else {
      noteMissing(declared, user: user, isRequired: isRequired)
      return earlierPath
    }
    let isLinkTrusted =
      !writable.contains(where: found.hasLink(leadingOutOf:))
      && (try? userFolders.resolve(declared, isModest: false, within: limit)) == found.real
    guard isLinkTrusted, found.real != "/" else {
      let text = "\(declared) (\(user)) is not saved, since it has a symbolic link that a workload or a user can change"
      if earlierPath == nil { warnings.appendIfNew(text) } else { problems.appendIfNew(text) }
      return earlierPath
    }
    guard !isExcluded(found.real), let status = Self.statusOfData(at: found.real) else { return nil }
    guard status.st_mode & S_IFMT != S_IFBLK else {
      leftOut.appendIfNew("\(declared) (\(user))")
      return nil
    }
    if !roots.contains(where: { $0.path == found.real }) { roots.append(HostRoot(path: found.real, status: status)) }
    if let alias = TreePath(declared)?.absolute, alias != found.real,
      let index = roots.firstIndex(where: { $0.path == found.real })
    {
      roots[index].aliases.appendIfNew(alias)
    }
    return found.real
  }

  /// A path that earlier backups have may be on a disk that is not mounted, so those backups must stay.
  private mutating func noteMissing(_ declared: String, user: String, isRequired: Bool) {
    var status = stat()
    let isDanglingLink = lstat(declared, &status) == 0
    if earlier.contains(declared) {
      problems.appendIfNew("\(declared) (\(user)) is missing; \(Self.adviceForMissing)")
    } else if isDanglingLink && isRequired {
      problems.appendIfNew("\(declared) (\(user)) is missing; bring it back, or add it to spec.exclude")
    } else if isRequired {
      warnings.appendIfNew("\(declared) (\(user)) does not exist")
    }
  }

  /// Keeps saving a path of a project that no workload mounts any more, as after `compose down`.
  private mutating func addUnused(_ path: String, isOnMissingDisk: Bool) {
    guard HostPath(at: path)?.real == path, let status = Self.statusOfData(at: path) else {
      if isOnMissingDisk { return record.ofProjects.append(path) }
      return warnings.append("\(path) is gone, and is only in earlier backups, until those expire")
    }
    record.ofProjects.append(path)
    guard !roots.contains(where: { path.lies(in: $0.path) }) else { return }
    roots.append(HostRoot(path: path, status: status))
    warnings.append("\(path) is still saved, although no workload uses it; delete it or add it to spec.exclude")
  }

  /// Records the disks that the saved paths are on, and reports those that were mounted at the last run only. Without
  /// its disk a directory looks empty, or a database has been initialised in it again.
  private mutating func checkDisks(present: Set<String>, missing: Set<String>) {
    let paths = roots.map(\.path) + record.ofProjects + record.included
    for point in present.union(missing).sorted() {
      let isAbove = paths.contains { $0.lies(in: point) }
      let isBelow = paths.contains(where: point.lies) && !isExcluded(point)
      guard isAbove || isBelow else { continue }
      record.mountPoints.append(point)
      guard missing.contains(point) else { continue }
      missingDisks.append(point)
      problems.append(
        "the disk at \(point) is not mounted, and earlier backups have its files; \(Self.adviceForMissing)")
    }
  }

  /// Drops the roots that lie in another, and completes the others.
  private mutating func mergeNestedRoots(_ mounts: MountTable) {
    let paths = roots.map(\.path)
    roots.removeAll { root in paths.contains { $0 != root.path && root.path.lies(in: $0) } }
    roots.sort { $0.path < $1.path }
    for index in roots.indices {
      let path = roots[index].path
      roots[index].isOnNetworkFileSystem = mounts.isNetworkFileSystem(roots[index].device)
      roots[index].excluded = Set(excluded.filter { $0.lies(in: path) }).sorted()
      roots[index].writableAncestor = writable.filter { $0 != path && path.lies(in: $0) }.min { $0.count < $1.count }
    }
  }

  private mutating func noteIfLeftOut(_ written: MountedHostPath) {
    guard !isExcluded(written.path), let real = HostPath(at: written.path)?.real, !isExcluded(real),
      Self.statusOfData(at: real) != nil, !roots.contains(where: { real.lies(in: $0.path) })
    else { return }
    leftOut.appendIfNew("\(written.path) (\(written.user))")
  }
}

extension [String] {
  mutating func appendIfNew(_ text: String) { if !contains(text) { append(text) } }
}
