import Archive
import System

/// Finds files in layers as overlayfs would show them, without mounting anything. Paths must be without links.
final class MergedLayers {
  /// Names, topmost first.
  let layers: [String]
  private let store: StoreFolder
  private var parts: [TreePath: [Int]] = [:]
  private(set) var lookUpCount = 0

  /// - Parameters:
  ///   - names: of the layers, the lowest first.
  ///   - known: what is known of each.
  init(_ names: ArraySlice<String>, _ known: ImageCatalog, in store: StoreFolder) {
    var layers: [String] = []
    for name in names.reversed() {
      // Overlayfs refuses a layer that occurs twice. The lower one never shows.
      if known.layer(name)?.entryCount != 0, !layers.contains(name) { layers.append(name) }
      if known.layer(name)?.hidesLower == true { break }
    }
    self.layers = layers
    self.store = store
    parts[.top] = Array(layers.indices)
  }

  func tree(_ layer: String) throws(SystemError) -> FileTree {
    lookUpCount += 1
    return try FileTree(store.files(of: layer))
  }

  /// The paths in a list that ``LayerWriter`` has left beside the files of a layer.
  func list(_ name: String, of layer: String) throws(SystemError) -> [TreePath] {
    let list = try Files.readIfPresent("\(store.layers)/\(layer)/\(name)", limit: .max) ?? []
    return list.split(separator: 0, omittingEmptySubsequences: false).dropLast().compactMap { TreePath(Array($0)) }
  }

  /// The positions of the layers that a folder is merged from, topmost first.
  func parts(of folder: TreePath) throws(SystemError) -> [Int] {
    if let known = parts[folder] { return known }
    var found: [Int] = []
    search: for layer in try parts(of: folder.parent) {
      let tree = try tree(layers[layer])
      switch try tree.kind(of: folder) {
      case nil: continue
      case .folder:
        found.append(layer)
        if try tree.isOpaque(folder) { break search }
      // Hides the folder in the layers below.
      case .whiteout, .symbolicLink, .other: break search
      }
    }
    parts[folder] = found
    return found
  }

  /// The topmost layer that has something at a path, which may be a whiteout.
  func find(_ path: TreePath) throws(SystemError) -> (layer: String, kind: FileTree.Kind)? {
    for layer in try parts(of: path.parent) {
      if let kind = try tree(layers[layer]).kind(of: path) { return (layers[layer], kind) }
    }
    return nil
  }
}
