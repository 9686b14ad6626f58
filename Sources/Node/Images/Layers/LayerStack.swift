import Archive
import Bytes
import Crypto
import Glibc
import System

/// Which layers overlayfs stacks for an image.
///
/// Overlayfs shows a folder with the attributes that it has in the topmost layer. Some build tools leave out the folders
/// above their files: a layer with `tmp/cache` but without `tmp` would take away the right of all users to write to `/tmp`.
/// An additional layer on top then has such folders as the layers below describe them.
struct LayerStack: Sendable {
  /// Names, topmost first.
  private(set) var layers: [String] = []
  /// The additional layer, and where it is until it is put in place.
  private(set) var added: (name: String, folder: String)?

  /// - Parameters:
  ///   - names: of the layers, the lowest first.
  ///   - known: what is known of each.
  init(_ names: [String], _ known: [String: ImageCatalog.Layer], in store: StoreFolder) throws(ImageError) {
    for name in names.reversed() {
      // Overlayfs refuses a layer that occurs twice. The lower one never shows.
      if known[name]?.entryCount != 0, !layers.contains(name) { layers.append(name) }
      if known[name]?.hidesLower == true { break }
    }
    let folders = try withDisk { () throws(SystemError) in
      var merge = try FolderMerge(layers, store)
      return try merge.changed()
    }
    if folders.isEmpty { return }
    var description: [UInt8] = []
    for (path, attributes) in folders {
      description += path.bytes
      description += "\0\(attributes)\0".utf8
    }
    let name = "folders-" + Hex.encode(Digest.sha256(description))
    if known[name] == nil { added = (name, try Self.write(folders, store)) }
    layers.insert(name, at: 0)
  }

  private static func write(
    _ folders: [(TreePath, FileAttributes)], _ store: StoreFolder
  ) throws(ImageError) -> String {
    try withDisk { () throws(SystemError) in
      let temporary = try store.makeTemporary()
      let files = "\(temporary)/\(LayerWriter.filesName)"
      try Files.makeDirectory(files, mode: 0o700)
      let tree = try FileTree(files)
      for (path, _) in folders where !path.isTop { try tree.makeFolder(path, mode: 0o700) }
      for (path, attributes) in folders.reversed() {
        try tree.apply(attributes, to: try tree.open(path), path, createdMode: .max)
      }
      return temporary
    }
  }
}

/// Finds folders that the layers of an image would show with other attributes than they should have.
private struct FolderMerge {
  private let layers: [String]
  private let store: StoreFolder
  /// Of each layer, the folders that its archive did not describe.
  private var implied: [Set<TreePath>] = []
  /// Which layers a folder is merged from, topmost first.
  private var parts: [TreePath: [Int]] = [:]
  private var lookUpCount = 0

  /// Some seconds of work. An image that needs more was made for that, and has to do with plain folders.
  private static let lookUpsMax = 1_000_000

  init(_ layers: [String], _ store: StoreFolder) throws(SystemError) {
    self.layers = layers
    self.store = store
    parts[.top] = Array(layers.indices)
    for layer in layers {
      let file = "\(store.layers)/\(layer)/\(LayerWriter.impliedName)"
      let list = try Files.readIfPresent(file, limit: .max) ?? []
      implied.append(
        Set(list.split(separator: 0, omittingEmptySubsequences: false).dropLast().compactMap { TreePath(Array($0)) }))
    }
  }

  /// The folders that need an additional layer, and those above them, from the top down.
  mutating func changed() throws(SystemError) -> [(TreePath, FileAttributes)] {
    // Something must be mounted, also for an image without layers.
    if layers.isEmpty { return [(.top, FileAttributes(mode: 0o755))] }
    var needed: Set<TreePath> = []
    for path in implied.reduce(Set(), { $0.union($1) }) {
      let parts = try parts(of: path)
      guard lookUpCount < Self.lookUpsMax else { return [] }
      guard let shown = parts.first, let described = describing(path, parts), shown != described else { continue }
      let (present, wanted) = (try attributes(of: path, shown), try attributes(of: path, described))
      if present.mode != wanted.mode || present.user != wanted.user || present.group != wanted.group
        || present.extended != wanted.extended
      {
        needed.formUnion(path.lineage + [.top])
      }
    }
    var folders: [(TreePath, FileAttributes)] = []
    for path in needed.sorted(by: {
      $0.depth < $1.depth || ($0.depth == $1.depth && $0.bytes.lexicographicallyPrecedes($1.bytes))
    }) {
      let parts = try parts(of: path)
      if let layer = describing(path, parts) ?? parts.first { folders.append((path, try attributes(of: path, layer))) }
    }
    return folders
  }

  /// The topmost layer whose archive describes the folder.
  private func describing(_ path: TreePath, _ parts: [Int]) -> Int? { parts.first { !implied[$0].contains(path) } }

  private mutating func parts(of path: TreePath) throws(SystemError) -> [Int] {
    if let known = parts[path] { return known }
    var found: [Int] = []
    search: for layer in try parts(of: path.parent) {
      lookUpCount += 1
      let tree = try FileTree(store.files(of: layers[layer]))
      switch try tree.kind(of: path) {
      case nil: continue
      case .folder:
        found.append(layer)
        if try tree.isOpaque(path) { break search }
      // Hides the folder in the layers below.
      case .whiteout, .symbolicLink, .other: break search
      }
    }
    parts[path] = found
    return found
  }

  private func attributes(of path: TreePath, _ layer: Int) throws(SystemError) -> FileAttributes {
    var attributes = try FileAttributes(of: try FileTree(store.files(of: layers[layer])).open(path))
    // Marks of overlayfs concern the layer itself.
    attributes.extended.removeAll { $0.name.hasPrefix("trusted.") || $0.name.hasPrefix("user.overlay.") }
    return attributes
  }
}
