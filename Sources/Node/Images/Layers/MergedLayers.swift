import Archive
import System

/// Finds files in layers as overlayfs would show them, without mounting anything. Paths must not contain symbolic
/// links.
final class MergedLayers {
  /// The names of the visible layers, topmost first.
  let layers: [String]
  private let store: StoreFolder
  /// The cached results of ``parts(of:)``.
  private var parts: [TreePath: [Int]] = [:]
  private(set) var lookUpCount = 0

  /// - Parameters:
  ///   - names: The names of the layers, lowest first.
  ///   - catalog: The catalog that describes the layers.
  init(_ names: ArraySlice<String>, _ catalog: ImageCatalog, in store: StoreFolder) {
    var layers: [String] = []
    for name in names.reversed() {
      // Overlayfs refuses a layer that occurs twice. The lower occurrence is never visible.
      if catalog.layer(name)?.entryCount != 0, !layers.contains(name) { layers.append(name) }
      if catalog.layer(name)?.hidesLower == true { break }
    }
    self.layers = layers
    self.store = store
    parts[.top] = Array(layers.indices)
  }

  /// Opens the files of a layer, and counts that in ``lookUpCount``.
  func tree(_ layer: String) throws(SystemError) -> FileTree {
    lookUpCount += 1
    return try FileTree(store.files(of: layer))
  }

  /// Returns the paths in a list that ``LayerWriter`` has left beside the files of a layer.
  func list(_ name: String, of layer: String) throws(SystemError) -> [TreePath] {
    let list = try Files.readIfPresent("\(store.layers)/\(layer)/\(name)", limit: .max) ?? []
    return list.split(separator: 0, omittingEmptySubsequences: false).dropLast().compactMap { TreePath(Array($0)) }
  }

  /// Returns the indices of the layers that a folder is merged from, topmost first.
  func parts(of folder: TreePath) throws(SystemError) -> [Int] {
    if let cached = parts[folder] { return cached }
    var found: [Int] = []
    search: for layer in try parts(of: folder.parent) {
      let tree = try tree(layers[layer])
      switch try tree.kind(of: folder) {
      case nil: continue
      case .folder:
        found.append(layer)
        if try tree.isOpaque(folder) { break search }
      // Anything else hides the folder in the layers below.
      case .whiteout, .symbolicLink, .other: break search
      }
    }
    parts[folder] = found
    return found
  }

  /// Returns the topmost layer that has an entry at a path. The entry may be a whiteout.
  func find(_ path: TreePath) throws(SystemError) -> (layer: String, kind: FileTree.Kind)? {
    for layer in try parts(of: path.parent) {
      if let kind = try tree(layers[layer]).kind(of: path) { return (layers[layer], kind) }
    }
    return nil
  }
}
