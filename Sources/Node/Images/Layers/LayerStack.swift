import Archive
import Bytes
import Crypto
import Glibc
import System

/// The layers that overlayfs stacks for an image.
///
/// Each layer is unpacked by itself, and shared by all images that have it. What depends on the layers below goes into an
/// additional layer on top:
///
/// - Overlayfs shows a folder with the attributes that it has in the topmost layer. Some build tools leave out the folders
///   above their files: a layer with `tmp/cache` but without `tmp` would take away the right of all users to write to
///   `/tmp`. The additional layer has such folders as the layers below describe them.
/// - It has the hard links to files of lower layers.
struct LayerStack: Sendable {
  /// The names of the layers, topmost first.
  private(set) var layers: [String]
  /// The additional layer and its temporary folder, if it was newly written.
  private(set) var added: (name: String, folder: String, contents: LayerContents)?

  /// Selects the visible layers, and writes the additional layer to a temporary folder if it is needed and missing.
  ///
  /// - Parameters:
  ///   - names: The names of the image's layers, lowest first.
  ///   - known: The catalog that describes the layers.
  ///   - keep: Returns whether the additional layer with this name exists already, and if so protects it from removal.
  init(_ names: [String], _ known: ImageCatalog, in store: StoreFolder, keep: (String) -> Bool) throws(ImageError) {
    let merged = MergedLayers(names[...], known, in: store)
    layers = merged.layers
    let links = try LowerLinks.visible(in: merged, names, known, store)
    let folders = try withDisk { () throws(SystemError) in try FolderMerge(merged).changed(besides: links.map(\.path)) }
    if folders.isEmpty { return }
    var description: [UInt8] = []
    for (path, attributes) in folders {
      description += path.bytes
      description += "\0\(attributes)\0".utf8
    }
    for link in links {
      description += link.path.bytes
      description += "\0\(link.file?.layer ?? "")/".utf8
      description += (link.file?.path.bytes ?? []) + [0]
    }
    let name = "folders-" + Hex.encode(Digest.sha256(description))
    if !keep(name) {
      let temporary = try withDisk { () throws(SystemError) in try store.makeTemporary() }
      do throws(SystemError) { added = (name, temporary, try Self.write(folders, links, to: temporary, merged)) } catch
      {
        try? Files.removeTree(temporary)
        throw LayerWriter.fault(error)
      }
    }
    layers.insert(name, at: 0)
  }

  /// Creates the folders and hard links of the additional layer in `temporary`.
  private static func write(
    _ folders: [(TreePath, FileAttributes)], _ links: [LowerLinks.Link], to temporary: String, _ merged: MergedLayers
  ) throws(SystemError) -> LayerContents {
    let files = "\(temporary)/\(LayerWriter.filesName)"
    try Files.makeDirectory(files, mode: 0o700)
    let tree = try FileTree(files)
    for (path, _) in folders where !path.isTop { try tree.makeFolder(path, mode: 0o700) }
    // The files count again, since they are copies on other nodes and in archives.
    var sizes: [ino_t: Int] = [:]
    for link in links {
      guard let file = link.file else { continue }
      let source = try merged.tree(file.layer).open(file.path.parent)
      let folder = try tree.open(link.path.parent)
      var status = stat()
      let isLinked = file.path.withName { old in
        link.path.withName { new in
          linkat(source.raw, old, folder.raw, new, 0) == 0
            && fstatat(folder.raw, new, &status, AT_SYMLINK_NOFOLLOW) == 0
        }
      }
      guard isLinked else { throw SystemError("link", link.path.description, errno: errno) }
      sizes[status.st_ino] = min(Int(status.st_size), Int(status.st_blocks) * 512)
    }
    for (path, attributes) in folders.reversed() {
      try tree.apply(attributes, to: try tree.open(path), path, createdMode: .max)
    }
    return LayerContents(entryCount: 1 + links.count, byteCount: sizes.values.reduce(0, +))
  }
}

/// Finds folders that the layers of an image would show with other attributes than they should have.
private struct FolderMerge {
  private let merged: MergedLayers
  /// For each layer, the folders that its archive did not describe.
  private var implied: [Set<TreePath>] = []

  init(_ merged: MergedLayers) throws(SystemError) {
    self.merged = merged
    for layer in merged.layers { implied.append(Set(try merged.list(LayerWriter.impliedName, of: layer))) }
  }

  /// Returns the folders that the additional layer needs, and their parents, from the top down.
  ///
  /// - Parameter files: The other entries of that layer, whose parent folders it needs too.
  func changed(besides files: [TreePath]) throws(SystemError) -> [(TreePath, FileAttributes)] {
    // Something must be mounted, also for an image without layers.
    if merged.layers.isEmpty { return [(.top, FileAttributes(mode: 0o755))] }
    var needed: Set<TreePath> = []
    for path in Set(files.map(\.parent)).union(try foldersWithWrongAttributes()) {
      needed.formUnion(path.lineage + [.top])
    }
    var folders: [(TreePath, FileAttributes)] = []
    for path in needed.sorted(by: {
      $0.depth < $1.depth || ($0.depth == $1.depth && $0.bytes.lexicographicallyPrecedes($1.bytes))
    }) {
      let parts = try merged.parts(of: path)
      if let layer = describingLayer(path, parts) ?? parts.first {
        folders.append((path, try attributes(of: path, layer)))
      }
    }
    return folders
  }

  /// Returns the folders whose visible mode, owner or extended attributes differ from those that an archive describes.
  private func foldersWithWrongAttributes() throws(SystemError) -> [TreePath] {
    var found: [TreePath] = []
    for path in implied.reduce(Set(), { $0.union($1) }) {
      let parts = try merged.parts(of: path)
      // An image that needs more lookups was crafted to do so. Its folders keep their default attributes.
      guard merged.lookUpCount < Limits.lookUpsMax else { return [] }
      guard let shown = parts.first, let described = describingLayer(path, parts), shown != described else { continue }
      let present = try attributes(of: path, shown)
      let wanted = try attributes(of: path, described)
      if present.mode != wanted.mode || present.user != wanted.user || present.group != wanted.group
        || present.extended != wanted.extended
      {
        found.append(path)
      }
    }
    return found
  }

  /// Returns the index of the topmost layer among `parts` whose archive describes the folder.
  private func describingLayer(_ path: TreePath, _ parts: [Int]) -> Int? { parts.first { !implied[$0].contains(path) } }

  private func attributes(of path: TreePath, _ layer: Int) throws(SystemError) -> FileAttributes {
    var attributes = try FileAttributes(of: try merged.tree(merged.layers[layer]).open(path))
    // Marks of overlayfs concern the layer itself.
    attributes.extended.removeAll { $0.name.hasPrefix("trusted.") || $0.name.hasPrefix("user.overlay.") }
    return attributes
  }
}
