import Archive
import Glibc
import System

extension LayerWriter {
  private static let whiteoutPrefix = Array(".wh.".utf8)[...]
  private static let opaqueMarker = Array(".wh..wh..opq".utf8)[...]
  private static let metadataPrefix = Array(".wh..wh.".utf8)[...]
  private static let deviceFolder = Array("dev".utf8)[...]

  func add(_ entry: TarEntry, _ archive: TarReader) throws(ImageError) {
    guard let path = TreePath(cleaning: entry.name, staysAtTop: destination.isStacked) else {
      throw refused("\(String(showing: entry.name)) points outside the layer")
    }
    guard path.depth <= Limits.depthMax else {
      throw refused("a path has \(path.depth) parts; the limit is \(Limits.depthMax)")
    }
    ImageUsers.note(entry.attributes, in: &highOwners)
    if path.isTop {
      guard entry.kind == .folder || destination.isStacked else { throw refused("its root is not a directory") }
      if entry.kind == .folder { folders[.top] = Folder(attributes: kept(entry.attributes), createdMode: 0o700) }
      return
    }
    contents.entryCount += 1
    guard contents.entryCount <= Limits.entriesMax else {
      throw refused("it has more than \(Limits.entriesMax) entries")
    }
    try reserve()
    if path.name == Self.opaqueMarker { return try hideLower(withoutLinks(path).parent) }
    if path.firstPart.starts(with: Self.metadataPrefix) {
      if let top = TreePath.top.appending(path.firstPart) { foreignMetadata.insert(top) }
    } else if path.name.starts(with: Self.whiteoutPrefix) {
      return try addWhiteout(path)
    }
    try create(path, entry, archive)
  }

  private func create(_ path: TreePath, _ entry: TarEntry, _ archive: TarReader) throws(ImageError) {
    let attributes = kept(entry.attributes)
    switch entry.kind {
    case .folder: try addFolder(path, attributes)
    case .file: try addFile(path, entry.size, attributes, archive)
    case .hardLink(let target): try addHardLink(path, target)
    case .symbolicLink(let target):
      guard !target.isEmpty else { throw refused("the link \(path) is empty") }
      try place(path) { path throws(SystemError) in try tree.makeSymbolicLink(path, to: target, attributes) }
    case .fifo: try place(path) { path throws(SystemError) in try tree.makeFIFO(path, attributes) }
    case .device: devices.insert(try withoutLinks(path))
    }
  }

  /// Without the extended attributes that mean something on this machine only: labels, and marks of overlayfs.
  private func kept(_ attributes: FileAttributes) -> FileAttributes {
    guard !attributes.extended.isEmpty else { return attributes }
    var attributes = attributes
    attributes.extended.removeAll {
      $0.name != "security.capability" && (!$0.name.hasPrefix("user.") || $0.name.hasPrefix("user.overlay."))
    }
    return attributes
  }

  private func refused(_ message: String) -> ImageError { ImageError(.refused, message) }

  // MARK: Kinds of entries

  private func addFile(
    _ path: TreePath, _ size: Int64, _ attributes: FileAttributes, _ archive: TarReader
  ) throws(ImageError) {
    let mode = attributes.mode & 0o777
    let file = try place(path) { path throws(SystemError) in try tree.makeFile(path, mode: mode) }
    var end: Int64 = 0
    while let block = try Self.reading({ () throws(TarError) in try archive.nextBlock() }) {
      contents.byteCount += block.bytes.count
      try reserve()
      try Self.onDisk { () throws(SystemError) in
        if block.offset != end, lseek(file.raw, off_t(block.offset), SEEK_SET) < 0 {
          throw SystemError("seek", path.description, errno: errno)
        }
        try file.writeAll(block.bytes)
      }
      end = block.offset + Int64(block.bytes.count)
    }
    try Self.onDisk { () throws(SystemError) in
      if end < size, ftruncate(file.raw, off_t(size)) != 0 {
        throw SystemError("truncate", path.description, errno: errno)
      }
      try tree.apply(attributes, to: file, path, createdMode: mode)
    }
  }

  private func addHardLink(_ path: TreePath, _ name: [UInt8]) throws(ImageError) {
    guard let named = TreePath(cleaning: name, staysAtTop: destination.isStacked), !named.isTop else {
      throw refused("the hard link \(path) points outside the layer, to \(String(showing: name))")
    }
    let (path, target) = (try withoutLinks(path), try withoutLinks(named))
    if target == path { return }
    switch try kind(of: target) {
    case .other, .symbolicLink:
      try place(path) { path throws(SystemError) in try tree.makeHardLink(path, to: target) }
      lowerLinks[path] = lowerLinks[target]
    case .folder: throw refused("the hard link \(path) points to the folder \(target)")
    case nil where devices.contains(target) || path.firstPart == Self.deviceFolder: devices.insert(path)
    case nil, .whiteout:
      guard destination.isStacked else {
        throw refused("the hard link \(path) points to \(target), which is not in the layer")
      }
      _ = try place(path) { path throws(SystemError) in try tree.makeFile(path, mode: 0o600) }
      lowerLinks[path] = target
    }
  }

  private func addFolder(_ path: TreePath, _ attributes: FileAttributes, isImplied: Bool = false) throws(ImageError) {
    // Its owner, this daemon, must be able to fill it.
    let mode = attributes.mode & 0o777 | 0o700
    var folder = Folder(attributes: attributes, createdMode: mode, isImplied: isImplied)
    var placed = path
    try place(path) { path throws(SystemError) in
      placed = path
      do throws(SystemError) { return try tree.makeFolder(path, mode: mode) } catch {
        guard error.errno == EEXIST else { throw error }
      }
      switch try tree.kind(of: path) {
      case .folder:
        if isImplied, let known = folders[path] { folder = known }
        (folder.createdMode, folder.isOpaque) = (.max, folders[path]?.isOpaque ?? false)
        return
      // Both the whiteout and the new folder count.
      case .whiteout: folder.isOpaque = true
      case .other, .symbolicLink, nil:
        if isImplied { throw SystemError("mkdir", path.description, errno: ENOTDIR) }
      }
      try remove(path)
      try tree.makeFolder(path, mode: mode)
    }
    if folders.updateValue(folder, forKey: placed) == nil { foldersInOrder.append(placed) }
  }

  // MARK: Whiteouts

  private func addWhiteout(_ path: TreePath) throws(ImageError) {
    guard let hidden = path.parent.appending(path.name.dropFirst(Self.whiteoutPrefix.count)) else {
      throw refused("the whiteout \(path) names no file")
    }
    // umoci lists what a folder contained also when a file has replaced it, which hides all that anyway.
    if let outermost = hidden.parent.lineage.first(where: { folders[$0] == nil }),
      try Self.onDisk({ () throws(SystemError) in try tree.kind(of: outermost) }) == .other
    {
      return
    }
    try place(hidden) { hidden throws(SystemError) in
      do throws(SystemError) { return try tree.makeWhiteout(hidden) } catch {
        guard error.errno == EEXIST else { throw error }
      }
      // A whiteout hides files of the layers below, never those of its own. Any file of this layer does that, too, but a
      // folder would be merged.
      if try tree.kind(of: hidden) == .folder { folders[hidden]?.isOpaque = true }
    }
  }

  /// - Parameter folder: without links.
  private func hideLower(_ folder: TreePath) throws(ImageError) {
    if folder.isTop {
      // overlayfs has no mark for this: the layers below are not mounted.
      contents.hidesLower = true
      return
    }
    if folders[folder] == nil { try addFolder(folder, FileAttributes(mode: 0o755), isImplied: true) }
    folders[folder]?.isOpaque = true
  }

  // MARK: Places

  /// Creates something at `path`, after the folders above it. What is there gives way.
  private func place<Value: ~Copyable>(
    _ path: TreePath, _ create: (TreePath) throws(SystemError) -> Value
  ) throws(ImageError) -> Value {
    var path = path
    var error: SystemError
    var triesLeft = 4
    repeat {
      do throws(SystemError) { return try create(path) } catch let failure { error = failure }
      switch error.errno {
      case ELOOP: path = try withoutLinks(path)
      // A folder above it is missing, or hidden by a whiteout that came first.
      case ENOENT, ENOTDIR:
        for folder in path.parent.lineage where folders[folder] == nil {
          try addFolder(folder, FileAttributes(mode: 0o755), isImplied: true)
        }
      case EEXIST: try Self.onDisk { () throws(SystemError) in try remove(path) }
      default: throw Self.fault(error)
      }
      triesLeft -= 1
    } while triesLeft > 0
    throw Self.fault(error)
  }

  /// What this layer has at a path without links.
  private func kind(of path: TreePath) throws(ImageError) -> FileTree.Kind? {
    if folders[path] != nil { return .folder }
    guard folders[path.parent] != nil else { return nil }
    return try Self.onDisk { () throws(SystemError) in try tree.kind(of: path) }
  }

  /// The same place without symbolic links above it, so that the kernel accepts it. Some tools put the files of `lib`
  /// behind a link from `lib` to `usr/lib`. As in Docker, links of lower layers are not followed, but covered by a folder.
  private func withoutLinks(_ path: TreePath) throws(ImageError) -> TreePath {
    if folders[path.parent] != nil { return path }
    return try path.withoutLinks { path throws(ImageError) in
      guard try kind(of: path) == .symbolicLink else { return nil }
      return try Self.onDisk { () throws(SystemError) in try tree.target(of: path) }
    }
  }
}
