import Archive
import Bytes
import ContainersSchema
import Crypto
import Glibc
import JSON
import Model
import Node
import NodeAPI
import System

/// File operations on one path in a volume. The volume stays in use for as long as this object exists.
///
/// Sandboxes may change the volume at the same time, so symbolic links are never followed. The operations block; call
/// them through ``run(_:)``.
final class VolumeFiles: Sendable {
  /// The owner and mode that a request asks for.
  struct Attributes: Sendable {
    var user: uid_t?
    var group: gid_t?
    var mode: mode_t?

    /// - Parameter read: Returns the request's integer with the given name, after checking that it is in the range.
    init(_ read: (String, ClosedRange<Int64>) throws(APIError) -> Int64?) throws(APIError) {
      user = try read("uid", 0...65_535).map { uid_t($0) }
      group = try read("gid", 0...65_535).map { gid_t($0) }
      mode = try read("mode", 0...0o1777).map { mode_t($0) }
    }
  }

  /// A file descriptor that is closed with its last reference.
  final class OpenFile: Sendable {
    let descriptor: FileDescriptor

    fileprivate init(_ raw: Int32, _ call: String) throws(SystemError) {
      if raw < 0 { throw SystemError(call, errno: errno) }
      descriptor = FileDescriptor(owning: raw)
    }

    fileprivate var path: String { "/proc/self/fd/\(descriptor.raw)" }

    func read(upTo count: Int) throws(SystemError) -> [UInt8] {
      var bytes = [UInt8](repeating: 0, count: count)
      let readCount = Glibc.read(descriptor.raw, &bytes, count)
      if readCount < 0 { throw SystemError("read", errno: errno) }
      return Array(bytes[..<readCount])
    }
  }

  /// The uid and gid of the account `user` in most images.
  private static let defaultID: UInt32 = 1000
  private static let entriesMax = 100_000
  /// The value of `O_PATH`, which Swift's Glibc module lacks.
  private static let pathOnlyFlag = Int32(0o10000000)
  /// The value of `O_TMPFILE`, which Swift's Glibc module lacks.
  private static let temporaryFileFlag = Int32(0o20000000) | O_DIRECTORY
  /// The last second of the year 9999, which is the latest time that RFC 3339 can express.
  private static let secondsMax: Int64 = 253_402_300_799

  let owner: String
  private let path: TreePath
  private let directory: String
  /// The name under which the volume is borrowed.
  private let holder = "e2b-" + Hex.encode(SecureRandom.bytes(8))
  private let volumes: any VolumeProvider

  /// Validates the path, and borrows the volume from `volumes` until this object is released.
  init(_ volume: Resource, path text: String, isWritable: Bool, from volumes: any VolumeProvider) async throws {
    let slash = UInt8(ascii: "/")
    let parts = text.utf8.split(separator: slash).filter { !$0.elementsEqual(".".utf8) }
    guard (1..<4096).contains(text.utf8.count), !parts.contains(where: { $0.elementsEqual("..".utf8) }),
      let path = parts.isEmpty ? .top : TreePath(Array(parts.joined(separator: [slash])))
    else {
      throw APIError.invalid(
        "path", "is \"\(text.prefix(200))\"", accepted: "a path in the volume of up to 4095 bytes, without ..")
    }
    let declared: JSON = [
      "volume": .string(volume.metadata.name), "target": "/", "mode": isWritable ? "readWrite" : "readOnly",
      "copy": false,
    ]
    guard let mount = VolumeMount(.init(declared)) else { throw APIError(.internal, "the volume has no mount") }
    var cell = CellConfiguration(id: holder)
    cell.owner = volume.metadata.owner
    VolumeUser(ResourceKey(owner: cell.owner, kind: "Request", name: holder)).mark(&cell)
    do { directory = try await volumes.lend(mount, to: cell) } catch { throw APIError(.conflict, error.message) }
    owner = cell.owner
    self.path = path
    self.volumes = volumes
  }

  deinit { volumes.release(holder) }

  /// Runs `work` on a separate thread, and converts system errors to API errors.
  func run<Value: Sendable>(_ work: @escaping @Sendable (VolumeFiles) throws -> Value) async throws -> Value {
    do { return try await Thread.attempt(name: "volume-files") { try work(self) } } catch let error as SystemError {
      let subject = Self.text(of: path)
      switch error.errno {
      case ENOENT: throw APIError(.notFound, "path \(subject) was not found")
      case EEXIST: throw APIError(.conflict, "\(subject) already exists; force replaces a file")
      case ELOOP: throw APIError(.invalid, "\(subject) has a symbolic link, which is not followed")
      case ENOTDIR, EISDIR, ENAMETOOLONG:
        throw APIError(.conflict, "\(subject): \(SystemError.message(errno: error.errno))")
      default: throw APIError(error.errno == ENOSPC ? .storageFull : .unavailable, "\(subject): \(error)")
      }
    }
  }

  // MARK: Reading

  private static func text(of path: TreePath) -> String { "/" + String(decoding: path.bytes, as: UTF8.self) }

  private func openFolder(_ path: TreePath) throws -> OpenFile {
    try OpenFile(FileTree(directory).open(path).release(), "open")
  }

  /// Opens an entry with `O_PATH`, which has no side effect on a device or a pipe, and returns it with its status.
  private func openEntry(_ path: TreePath, in parent: OpenFile? = nil) throws -> (file: OpenFile, status: stat) {
    let parent = try parent ?? openFolder(path.isTop ? path : path.parent)
    let raw = path.withName {
      openat(parent.descriptor.raw, path.isTop ? "." : String(cString: $0), Self.pathOnlyFlag | O_NOFOLLOW | O_CLOEXEC)
    }
    let file = try OpenFile(raw, "open")
    var status = stat()
    if fstat(file.descriptor.raw, &status) != 0 { throw SystemError("stat", errno: errno) }
    withExtendedLifetime(parent) {}
    return (file, status)
  }

  /// Returns the metadata of an entry in the format of E2B's API.
  private func describe(_ path: TreePath, in parent: OpenFile? = nil) throws -> JSON {
    let (file, status) = try openEntry(path, in: parent)
    func time(_ time: timespec) -> JSON {
      let seconds = min(max(Int64(time.tv_sec), 0), Self.secondsMax)
      return .string(Timestamp(milliseconds: seconds * 1000 + Int64(time.tv_nsec / 1_000_000)).description)
    }
    let kind = [S_IFREG: "file", S_IFDIR: "directory", S_IFLNK: "symlink"][status.st_mode & S_IFMT] ?? "unknown"
    let target = kind == "symlink" ? FileTree.target(of: "", in: file.descriptor.raw) : nil
    withExtendedLifetime(file) {}
    return JSON.null.with([
      "name": .string(path.isTop ? "/" : String(decoding: path.name, as: UTF8.self)),
      "path": .string(Self.text(of: path)),
      "type": .string(kind), "size": .integer(Int64(status.st_size)), "mode": .integer(Int64(status.st_mode & 0o7777)),
      "uid": .integer(Int64(status.st_uid)), "gid": .integer(Int64(status.st_gid)), "atime": time(status.st_atim),
      "mtime": time(status.st_mtim), "ctime": time(status.st_ctim),
      "target": target.map { .string(String(decoding: $0, as: UTF8.self)) },
    ])
  }

  /// Returns the metadata of the path in the format of E2B's API.
  func status() throws -> JSON { try describe(path) }

  /// Lists the entries down to `depth` levels. Names that are not UTF-8 and entries that vanish meanwhile are skipped.
  func list(depth: Int) throws -> [JSON] {
    var found: [JSON] = []
    var pendingFolders = [path]
    while let next = pendingFolders.popLast() {
      let parent: OpenFile
      do { parent = try openFolder(next) } catch let error as SystemError {
        if error.errno == ENOENT, next != path { continue }
        throw error
      }
      for name in try Files.names(in: parent.path).sorted() {
        guard let child = next.appending(Array(name.utf8)[...]) else { continue }
        do { found.append(try describe(child, in: parent)) } catch let error as SystemError {
          if error.errno == ENOENT { continue }
          throw error
        }
        if found.last?["type"] == "directory", child.depth - path.depth < depth { pendingFolders.append(child) }
        guard found.count <= Self.entriesMax else {
          throw APIError(.tooLarge, "the listing has more than \(Self.entriesMax) entries")
        }
      }
    }
    return found
  }

  /// Opens a regular file for reading.
  func open() throws -> (file: OpenFile, size: Int) {
    let (name, status) = try openEntry(path)
    guard status.st_mode & S_IFMT == S_IFREG else {
      throw APIError(.invalid, "\(Self.text(of: path)) is not a regular file")
    }
    defer { withExtendedLifetime(name) {} }
    return (try OpenFile(Glibc.open(name.path, O_RDONLY | O_CLOEXEC), "open"), status.st_size)
  }

  // MARK: Writing

  /// Sets the owner and mode of a file.
  ///
  /// - Parameter defaultMode: The mode of a new file, which also gets the default owner. With `nil`, attributes that
  ///   were not given stay as they are.
  private func apply(_ attributes: Attributes, to file: OpenFile, defaultMode: mode_t? = nil) throws {
    // `chown` leaves an id of -1 unchanged.
    let fallbackID = defaultMode == nil ? UInt32.max : Self.defaultID
    if chown(file.path, attributes.user ?? fallbackID, attributes.group ?? fallbackID) != 0 {
      throw SystemError("change", errno: errno)
    }
    if let mode = attributes.mode ?? defaultMode, chmod(file.path, mode) != 0 {
      throw SystemError("change", errno: errno)
    }
    withExtendedLifetime(file) {}
  }

  private func sync(_ file: OpenFile) throws {
    if fsync(file.descriptor.raw) != 0 { throw SystemError("sync", errno: errno) }
    withExtendedLifetime(file) {}
  }

  /// Sets the owner and mode that are given, and returns the new metadata. Symbolic links are refused.
  func change(_ attributes: Attributes) throws -> JSON {
    let (file, status) = try openEntry(path)
    if status.st_mode & S_IFMT == S_IFLNK { throw SystemError("change", errno: ELOOP) }
    try apply(attributes, to: file)
    return try self.status()
  }

  /// Deletes the file or folder, with everything in it.
  func remove() throws {
    guard !path.isTop else { throw APIError.invalid("path", "is the volume itself", accepted: "something in it") }
    _ = try openEntry(path)
    try FileTree(directory).remove(path)
    try sync(openFolder(path.parent))
  }

  /// Creates the folder and returns its metadata.
  ///
  /// - Parameter isForced: Whether missing parents are created and an existing folder is accepted.
  func makeFolder(_ attributes: Attributes, isForced: Bool) throws -> JSON {
    try makeFolder(path, attributes, isForced: isForced)
    return try status()
  }

  private func makeFolder(_ path: TreePath, _ attributes: Attributes, isForced: Bool) throws {
    if isForced, (try? openFolder(path)) != nil { return }
    guard !path.isTop else { throw SystemError("mkdir", errno: EEXIST) }
    var parentAttributes = attributes
    parentAttributes.mode = nil
    if isForced { try makeFolder(path.parent, parentAttributes, isForced: true) }
    do throws(SystemError) { try FileTree(directory).makeFolder(path, mode: 0o700) } catch {
      // Another request may have made it meanwhile.
      if isForced, error.errno == EEXIST, (try? openFolder(path)) != nil { return }
      throw error
    }
    try apply(attributes, to: openFolder(path), defaultMode: 0o755)
    try sync(openFolder(path.parent))
  }

  /// Creates a temporary file for an upload. It has no name until ``finish(_:isForced:)`` is called.
  func beginFile(_ attributes: Attributes, isForced: Bool) throws -> OpenFile {
    guard !path.isTop else { throw SystemError("create", errno: EISDIR) }
    var parentAttributes = attributes
    parentAttributes.mode = nil
    if isForced { try makeFolder(path.parent, parentAttributes, isForced: true) }
    let parent = try openFolder(path.parent)
    if !isForced, (try? openEntry(path, in: parent)) != nil { throw SystemError("create", errno: EEXIST) }
    let file = try OpenFile(
      openat(parent.descriptor.raw, ".", Self.temporaryFileFlag | O_WRONLY | O_CLOEXEC, 0o600), "create")
    withExtendedLifetime(parent) {}
    try apply(attributes, to: file, defaultMode: 0o644)
    return file
  }

  /// Links an uploaded file to its path and returns its metadata. With `isForced`, it atomically replaces an existing
  /// file.
  func finish(_ file: OpenFile, isForced: Bool) throws -> JSON {
    try sync(file)
    let parent = try openFolder(path.parent)
    let parentDescriptor = parent.descriptor.raw
    let name = String(decoding: path.name, as: UTF8.self)
    let linkName = isForced ? "." + holder : name
    if linkat(AT_FDCWD, file.path, parentDescriptor, linkName, AT_SYMLINK_FOLLOW) != 0 {
      throw SystemError("link", errno: errno)
    }
    withExtendedLifetime(file) {}
    if isForced, renameat(parentDescriptor, linkName, parentDescriptor, name) != 0 {
      let error = SystemError("rename", errno: errno)
      unlinkat(parentDescriptor, linkName, 0)
      throw error
    }
    try sync(parent)
    return try status()
  }
}
