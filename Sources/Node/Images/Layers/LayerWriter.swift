import Archive
import Glibc
import System

/// What is known of a layer that lies on the disk.
struct LayerContents: Codable, Sendable, Equatable {
  /// SHA-256 of the uncompressed archive, which configurations call `diff_id`.
  var digest = ""
  var entryCount = 0
  /// Bytes of file contents.
  var byteCount = 0
  /// Whether the layer hides everything below it.
  var hidesLower = false
  /// Folders that hide those below, and still lack the mark that only root can set.
  var unmarkedFolders: [[UInt8]] = []
}

/// Where a layer is unpacked.
struct LayerPlace: Sendable {
  /// An empty one. After an error the caller removes it.
  var folder: String
  /// Whether it is one of several layers, whose hard links may point to files of those below. As in containerd,
  /// `..` in its names ends at the root, and a file that would replace the root is left out.
  var isStacked = false
  /// Asked before bytes are written.
  var reserve: @Sendable (Int) throws(ImageError) -> Void
}

/// Unpacks a layer into a folder that overlayfs can stack on others.
///
/// - Layers: https://github.com/opencontainers/image-spec/blob/main/layer.md
/// - What overlayfs reads: https://docs.kernel.org/filesystems/overlayfs.html
final class LayerWriter {
  /// The folder for the files, in that of the layer.
  static let filesName = "files"
  /// The list of folders that the archive needs but does not describe, each ending with a zero byte.
  static let impliedName = "implied"
  /// The list of hard links to files of lower layers, if there are any: path and target, each ending with a zero byte.
  static let linksName = "links"

  struct Folder {
    var attributes: FileAttributes
    /// The mode it has until the end; `max` if that is not known.
    var createdMode: UInt32
    var isImplied = false
    /// Hides the contents of the same folder in the layers below.
    var isOpaque = false
  }

  let tree: FileTree
  /// Folders get their attributes at the end: until then their time changes, and files would inherit their group.
  var folders: [TreePath: Folder]
  var foldersInOrder: [TreePath]
  /// What Docker's former storage driver (AUFS) kept in layers. Hard links may lead there.
  var foreignMetadata: Set<TreePath> = []
  /// Left out, since cells have devices of their own.
  var devices: Set<TreePath> = []
  /// Hard links to files of lower layers, with their targets. Images that share this layer may have different files
  /// there, so an empty file keeps the place, and ``LayerStack`` covers it.
  var lowerLinks: [TreePath: TreePath] = [:]
  /// For ``ImageUsers``.
  var highOwners: Set<UInt32> = []
  var contents = LayerContents()
  let destination: LayerPlace
  private var reservedBytes = 0

  private init(_ place: LayerPlace) throws(SystemError) {
    destination = place
    tree = try FileTree("\(place.folder)/\(Self.filesName)", clearsUmask: true)
    folders = [.top: Folder(attributes: FileAttributes(mode: 0o755), createdMode: 0o700, isImplied: true)]
    foldersInOrder = [.top]
  }

  /// Unpacks a whole layer. Must run on a thread that was started for it, whose umask is cleared.
  ///
  /// - Parameters:
  ///   - archive: read up to `first`.
  ///   - first: entries that were read before.
  static func unpack(
    _ archive: TarReader, first: [TarEntry] = [], into place: LayerPlace
  ) throws(ImageError) -> LayerContents {
    let writer = try onDisk { () throws(SystemError) in
      try Files.makeDirectory("\(place.folder)/\(filesName)", mode: 0o700)
      return try LayerWriter(place)
    }
    for entry in first { try writer.add(entry, archive) }
    while let entry = try reading({ () throws(TarError) in try archive.nextEntry() }) { try writer.add(entry, archive) }
    try writer.finish(place.folder)
    return writer.contents
  }

  /// Unpacks a layer from its uncompressed bytes.
  static func unpack(_ content: ContentReader, into place: LayerPlace) throws(ImageError) -> LayerContents {
    let archive = try reading { () throws(TarError) in try TarReader { content.next() } }
    var contents = try unpack(archive, into: place)
    contents.digest = content.finish()
    return contents
  }

  /// Keeps the reservation ahead of ``contents``, in steps that are small beside it.
  func reserve() throws(ImageError) {
    let missing = contents.byteCount + contents.entryCount * Limits.entryBytes - reservedBytes
    guard missing > 0 else { return }
    let step = missing + max(64 << 10, reservedBytes / 32)
    try destination.reserve(step)
    reservedBytes += step
  }

  private func finish(_ folder: String) throws(ImageError) {
    try Self.onDisk { () throws(SystemError) in
      for path in foreignMetadata { try tree.remove(path) }
      var implied: [UInt8] = []
      // From the bottom up: without root, a folder that its owner cannot enter must come last.
      for path in foldersInOrder.reversed() {
        guard let entry = folders.removeValue(forKey: path), try apply(entry, path) else { continue }
        if entry.isImplied { implied += path.bytes + [0] }
      }
      try Self.write(implied, to: "\(folder)/\(Self.impliedName)")
      var links: [UInt8] = []
      for (path, target) in lowerLinks {
        links += path.bytes + [0]
        links += target.bytes + [0]
      }
      if !links.isEmpty { try Self.write(links, to: "\(folder)/\(Self.linksName)") }
      if !highOwners.isEmpty { try Self.write(ImageUsers.bytes(highOwners), to: "\(folder)/\(ImageUsers.fileName)") }
    }
  }

  private static func write(_ list: [UInt8], to path: String) throws(SystemError) {
    try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600).writeAll(list)
  }

  /// - Returns: false if something else took the folder's place.
  private func apply(_ folder: Folder, _ path: TreePath) throws(SystemError) -> Bool {
    let descriptor: FileDescriptor
    do throws(SystemError) {
      descriptor = try tree.open(path)
    } catch {
      if [ENOENT, ENOTDIR, ELOOP].contains(error.errno) { return false }
      throw error
    }
    if folder.isOpaque, tree.keepsOwners, geteuid() != 0 {
      contents.unmarkedFolders.append(Array(path.bytes))
    } else if folder.isOpaque {
      try tree.hideLower(descriptor, path)
    }
    try tree.apply(folder.attributes, to: descriptor, path, createdMode: folder.createdMode)
    return true
  }

  /// Removes a file, or a folder with its contents.
  func remove(_ path: TreePath) throws(SystemError) {
    try tree.remove(path)
    lowerLinks[path] = nil
    guard folders[path] != nil else { return }
    folders = folders.filter { !$0.key.isWithin(path) }
    lowerLinks = lowerLinks.filter { !$0.key.isWithin(path) }
  }

  // MARK: Errors

  static func reading<Value>(_ body: () throws(TarError) -> Value) throws(ImageError) -> Value {
    do throws(TarError) { return try body() } catch { throw ImageError(error) }
  }

  static func onDisk<Value: ~Copyable>(_ body: () throws(SystemError) -> Value) throws(ImageError) -> Value {
    do throws(SystemError) { return try body() } catch { throw fault(error) }
  }

  /// A fault of the layer, or of the disk.
  static func fault(_ error: SystemError) -> ImageError {
    switch error.errno {
    case ENAMETOOLONG, ELOOP, ENOTDIR, EXDEV, EINVAL, ERANGE, E2BIG, EMLINK, EPERM: ImageError(.refused, "\(error)")
    default: ImageError(error)
    }
  }
}
