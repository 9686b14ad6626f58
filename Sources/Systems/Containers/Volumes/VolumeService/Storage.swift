import Archive
import Glibc
import Linux
import Model
import Node
import NodeAPI
import System

/// The contents of a volume on the disk. Every call blocks.
///
/// ```
/// size, image    only with a size
/// files/         a directory, or where the image is mounted
/// files/data/    what cells see
/// ```
struct Storage: Sendable {
  let folder: String

  var files: String { folder + "/files" }
  var data: String { files + "/data" }
  var sized: SizedDirectory { SizedDirectory(image: folder + "/image", path: files) }
  var exists: Bool { Files.exists(folder) }

  /// `nil`: it has none.
  func size() throws(SystemError) -> Int64? {
    guard Files.exists(folder + "/size") else { return nil }
    guard let bytes = Int64(try Files.text(folder + "/size")) else {
      throw SystemError("read", folder + "/size", errno: EINVAL)
    }
    return bytes
  }

  func setSize(_ bytes: Int64) throws(SystemError) {
    try Files.replace(folder + "/size", with: Array("\(bytes)\n".utf8), durable: true)
  }

  /// Makes an empty one, which is on the disk afterwards.
  func create(sizeBytes: Int64?) throws(SystemError) {
    try Files.makeDirectory(folder, mode: 0o700)
    if let sizeBytes {
      try setSize(sizeBytes)
      try sized.mount(bytes: sizeBytes)
    } else {
      try Files.makeDirectory(files, mode: 0o700)
    }
    try Files.makeDirectory(data)
    guard chmod(data, 0o755) == 0 else { throw SystemError("chmod", data, errno: errno) }
    for directory in [files, folder] { try Files.sync(directory: directory) }
  }

  func mount() throws(SystemError) {
    guard let bytes = try size() else { return }
    // An empty file system must not stand in for one that is lost.
    guard Files.exists(sized.image) else { throw SystemError("open", sized.image, errno: ENOENT) }
    try sized.mount(bytes: bytes)
  }

  func remove() throws(SystemError) {
    try sized.unmount()
    try Files.removeTree(folder)
  }

  /// Reads every directory.
  func measure() throws(SystemError) -> Int64? {
    // 1: files have vanished meanwhile.
    let text = try SystemProgram.run(["du", "-sxB1", data], input: try .open("/dev/null"), accepting: [0, 1])
    return text.split(separator: "\n").last.flatMap { Int64($0.prefix(while: \.isNumber)) }
  }

  /// Creates the missing directories of a path in `data`, with the owner and mode of that. Follows no symbolic link.
  func makeSubPath(_ parts: [String]) throws(SystemError) {
    var parent = try FileDescriptor.directory(data)
    var (top, status) = (stat(), stat())
    fstat(parent.raw, &top)
    for (index, part) in parts.enumerated() {
      if index == parts.count - 1, fstatat(parent.raw, part, &status, AT_SYMLINK_NOFOLLOW) == 0 {
        if status.st_mode & S_IFMT == S_IFLNK { throw SystemError("open", part, errno: ELOOP) }
        return
      }
      let isNew = mkdirat(parent.raw, part, 0o700) == 0
      guard isNew || errno == EEXIST else { throw SystemError("mkdir", part, errno: errno) }
      parent = try parent.openBeneath(part, O_RDONLY | O_DIRECTORY, mode: 0)
      if isNew, fchown(parent.raw, top.st_uid, top.st_gid) != 0 || fchmod(parent.raw, top.st_mode & 0o7777) != 0 {
        throw SystemError("chown", part, errno: errno)
      }
    }
  }
}

/// The folder of a volume. New contents are made in `new`, and become `live` at once.
struct VolumeFolder: Sendable {
  let path: String

  var live: Storage { Storage(folder: path + "/live") }
  var new: Storage { Storage(folder: path + "/new") }
  var old: Storage { Storage(folder: path + "/old") }
  /// The image of a volume with a size is checked when it is mounted.
  var hasData: Bool { old.exists || Files.isDirectory(live.data) || Files.exists(live.folder + "/size") }

  /// The volume that it was created for; `nil` if that cannot be read.
  var key: ResourceKey? {
    guard let text = try? Files.text(path + "/name"), let space = text.lastIndex(of: " ") else { return nil }
    return ResourceKey(owner: String(text[..<space]), kind: VolumeMount.kind, name: String(text[space...].dropFirst()))
  }

  /// Finishes or undoes what a daemon was killed in.
  func recover() throws(SystemError) {
    if old.exists, !live.exists { try move(new, to: live) }
    try new.remove()
    try old.remove()
  }

  /// A backup brings back the files of a volume with a size, but not its image.
  func packRestoredFiles() throws(SystemError) {
    guard let bytes = try live.size(), !Files.exists(live.sized.image), !live.sized.isMounted,
      Files.isDirectory(live.data)
    else { return }
    try new.create(sizeBytes: bytes)
    try SystemProgram.run(["cp", "-aT", "--sparse=always", live.files, new.files], input: try .open("/dev/null"))
    if live.isFilled { try new.markFilled() }
    try FileTree.syncFileSystem(of: new.files)
    try commit()
    try recover()
  }

  /// Makes `new` the contents. Once `live` has become `old`, ``recover()`` does the rest.
  func commit() throws(SystemError) {
    if live.exists { try move(live, to: old) }
    try move(new, to: live)
  }

  private func move(_ storage: Storage, to other: Storage) throws(SystemError) {
    guard rename(storage.folder, other.folder) == 0 else { throw SystemError("rename", storage.folder, errno: errno) }
    try Files.sync(directory: path)
  }

  func unmount() throws(SystemError) {
    for storage in [live, new, old] { try storage.sized.unmount() }
  }
}
