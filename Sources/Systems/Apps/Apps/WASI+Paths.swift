import AppABI
import AppFormat
import Glibc
import Wasmtime

extension NativeLibrary {
  mutating func addWASIPaths() {
    wasi("path_open") { (call) throws(NativeError) in try call.openPath() }
    wasi("path_create_directory") { (call) throws(NativeError) in
      try call.atPath(0, 1, .createFolder) { (files, folder, path) throws(NativeError) in
        try files.makeFolder(path, from: folder)
      }
    }
    wasi("path_remove_directory") { (call) throws(NativeError) in
      try call.atPath(0, 1, .removeFolder) { (files, folder, path) throws(NativeError) in
        try files.remove(path, from: folder, .folder)
      }
    }
    wasi("path_unlink_file") { (call) throws(NativeError) in
      try call.atPath(0, 1, .removeFile) { (files, folder, path) throws(NativeError) in
        try files.remove(path, from: folder, .file)
      }
    }
    wasi("path_rename") { (call) throws(NativeError) in
      let newFolder = try call.folder(3, .renameTo)
      let (newPath, namesFolder) = try call.path(4, in: newFolder)
      return try call.atPath(0, 1, .renameFrom) { (files, folder, path) throws(NativeError) in
        if namesFolder, try !files.status(of: path, from: folder).isFolder { throw .notDirectory }
        try files.rename(path, from: folder, to: newPath, in: newFolder)
      }
    }
    wasi("path_filestat_get") { (call) throws(NativeError) in
      var record: [UInt8] = []
      _ = try call.atPath(0, 2, .pathStatus) { (files, folder, path) throws(NativeError) in
        let status = try files.status(of: path, from: folder)
        record = FileStatus.record(status, kind: status.isFolder ? 3 : 4)
      }
      try call.write(record, to: 4)
      return WASIErrno.success
    }
    wasi("path_filestat_set_times") { (call) throws(NativeError) in
      let times = try call.times(4)
      return try call.atPath(0, 2, .pathTimes) { (files, folder, path) throws(NativeError) in
        try files.setTimes(times, of: path, from: folder)
      }
    }
    wasi("path_readlink") { (call) throws(NativeError) in
      try call.atPath(0, 1, .readLink) { (files, folder, path) throws(NativeError) in
        // Whatever exists is a file or a folder, not a link.
        _ = try files.status(of: path, from: folder)
        throw .invalid
      }
    }
  }
}

extension HostCall where Host == AppHost {
  /// The path whose address and length are the arguments `index` and `index + 1`, without `..`. An app has no links, so `..`
  /// undoes the name before it.
  fileprivate borrowing func path(_ index: Int, in folder: Int32?) throws(NativeError) -> (
    text: String, namesFolder: Bool
  ) {
    if uint(index + 1) > NativeLibrary.textBytesMax { throw .nameTooLong }
    guard let written = String(validating: try bytes(index), as: UTF8.self) else { throw .notText }
    if written.isEmpty { throw .notFound }
    if written.utf8.first == UInt8(ascii: "/") { throw .notCapable }
    let names = written.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map {
      String(Substring($0))
    }
    var parts = ["."]
    // What stands before a slash must be a folder, which the kernel checks unless the rest is dropped.
    func requireFolder() throws(NativeError) {
      let text = parts.joined(separator: "/")
      guard try withFiles({ (files) throws(NativeError) in try files.status(of: text, from: folder) }).isFolder else {
        throw .notDirectory
      }
    }
    for name in names where !name.isEmpty && name != "." {
      guard name == ".." else {
        parts.append(name)
        continue
      }
      guard parts.count > 1 else { throw .notCapable }
      try requireFolder()
      parts.removeLast()
    }
    let namesFolder = names.last == "" || names.last == "."
    do throws(NativeError) { if namesFolder, parts.count > 1 { try requireFolder() } } catch {
      guard case .errno(ENOENT) = error else { throw error }
    }
    return (parts.count == 1 ? "." : parts.dropFirst().joined(separator: "/"), namesFolder)
  }

  /// Runs an operation on the path in argument `path`, relative to the folder in argument `folder`.
  fileprivate borrowing func atPath(
    _ folder: Int, _ path: Int, _ right: WASIRights,
    _ body: (AppFiles, Int32?, String) throws(NativeError) -> Void
  ) throws(NativeError) -> Int32 {
    let base = try self.folder(folder, right)
    let text = try self.path(path, in: base).text
    try withFiles { (files) throws(NativeError) in try body(files, base, text) }
    return WASIErrno.success
  }

  /// `path_open`. The requested rights decide whether a file is opened for reading, writing or both; the other rights
  /// depend on its type.
  fileprivate borrowing func openPath() throws(NativeError) -> Int32 {
    let ways = uint(4)
    var needed: WASIRights = .open
    if ways & 1 != 0 { needed.insert(.createFile) }
    if ways & 8 != 0 { needed.insert(.pathSize) }
    let base = try descriptor(0, needed)
    guard case .folder(let folder) = base.target else { throw .notDirectory }
    let (path, namesFolder) = try path(2, in: folder)
    if namesFolder, ways & 3 == 1 { throw .isDirectory }
    let wanted = WASIRights(rawValue: UInt64(bitPattern: long(5)))
    guard ways <= 15, let bits = UInt16(exactly: uint(7)), WASIFlags(rawValue: bits).isSubset(of: .all) else {
      throw .invalid
    }
    let flags = WASIFlags(rawValue: bits)
    let access = Self.access(ways: ways, wanted, flags)
    // OFLAGS_DIRECTORY; folders are never opened for writing.
    let isFolder = ways & 2 != 0
    if isFolder, ways & 9 != 0 { throw .invalid }
    let changes = !isFolder && !access.isDisjoint(with: .changes)
    if access.contains(.read) || isFolder { try require(NativeLibrary.wasiReading) }
    if changes { try require(NativeLibrary.wasiWriting) }
    if !wanted.intersection([.read, .write]).isSubset(of: base.inheriting) { return WASIErrno.notCapable }
    var opensFolder = isFolder
    let handle = try takeHandle { (files) throws(NativeError) in
      if isFolder { return try files.openFolder(path, from: folder, .wasi) }
      // Truncating is a right of the folder, and gives the descriptor none to write.
      let opening = access.contains(.truncate) ? access.union(.write) : access
      do throws(NativeError) { return try files.open(path, from: folder, opening, .wasi) } catch {
        // A folder can be opened without that flag to list it.
        guard case .errno(EISDIR) = error, !changes else { throw error }
        opensFolder = true
        return try files.openFolder(path, from: folder, .wasi)
      }
    }
    var descriptor = WASIDescriptor(target: opensFolder ? .folder(handle) : .file(handle), rights: .ofFolder)
    if !opensFolder {
      descriptor.rights = .ofFile
      if access.contains(.read) { descriptor.rights.insert(.read) }
      if access.contains(.write) { descriptor.rights.formUnion(.ofWriting) }
    } else {
      descriptor.inheriting = base.inheriting
    }
    descriptor.rights.formIntersection(base.inheriting)
    descriptor.flags = flags
    try store(host.wasi.add(descriptor), to: 8)
    return WASIErrno.success
  }

  /// - Parameter ways: `oflags` (witx/typenames.witx).
  private static func access(ways: UInt32, _ wanted: WASIRights, _ flags: WASIFlags) -> AppFiles.Access {
    var access: AppFiles.Access = []
    if wanted.contains(.read) { access.insert(.read) }
    if wanted.contains(.write) {
      access.insert(.write)
      if flags.contains(.append) { access.insert(.append) }
    }
    if ways & 1 != 0 { access.insert(.create) }
    if ways & 4 != 0 { access.insert(.exclusive) }
    if ways & 8 != 0 { access.insert(.truncate) }
    if flags.contains(.dataSync) { access.insert(.dataSynced) }
    if !flags.isDisjoint(with: [.sync, .readSync]) { access.insert(.synced) }
    return access
  }
}
