import Archive
import System

/// Resolves the hard links of an image that point into lower layers.
struct LowerLinks {
  struct Link {
    var path: TreePath
    /// The target as the archive names it.
    var target: TreePath
    /// The file that the link refers to, or `nil` if the lower layers have no such file.
    var file: (layer: String, path: TreePath)?
  }

  /// The links, by the name of their layer and by path.
  private var links: [String: [TreePath: Link]] = [:]
  /// The number of lookups in the stacks of layers that have already been searched.
  private var lookUpCount = 0

  /// Returns the links that no higher layer hides, ordered by path. It throws if one of them has no file.
  ///
  /// - Parameters:
  ///   - image: All layers of the image.
  ///   - names: The names of those layers, lowest first, including the ones that are never visible.
  static func visible(
    in image: MergedLayers, _ names: [String], _ catalog: ImageCatalog, _ store: StoreFolder
  ) throws(ImageError) -> [Link] {
    var resolver = LowerLinks()
    for (index, name) in names.enumerated() {
      let list = try withDisk { () throws(SystemError) in try image.list(LayerWriter.linksName, of: name) }
      if !list.isEmpty { try resolver.add(list, of: name, over: MergedLayers(names[..<index], catalog, in: store)) }
    }
    var visibleLinks: [Link] = []
    for layer in image.layers {
      for (path, link) in resolver.links[layer] ?? [:] where try resolver.find(path, in: image)?.layer == layer {
        guard link.file != nil else {
          throw ImageError(.refused, "the hard link \(path) points to \(link.target), which is not a file of the image")
        }
        visibleLinks.append(link)
      }
    }
    return visibleLinks.sorted { $0.path.bytes.lexicographicallyPrecedes($1.path.bytes) }
  }

  /// Resolves and records the links of one layer.
  ///
  /// - Parameter list: The paths of the links, each followed by its target.
  private mutating func add(_ list: [TreePath], of layer: String, over lower: MergedLayers) throws(ImageError) {
    var found: [TreePath: Link] = [:]
    for index in stride(from: 1, to: list.count, by: 2) {
      let path = list[index - 1]
      let target = list[index]
      found[path] = Link(path: path, target: target, file: try file(at: target, in: lower))
    }
    links[layer] = found
    lookUpCount += lower.lookUpCount
  }

  /// Returns the file that a target refers to in the lower layers, following any hard link that is already known.
  private func file(at target: TreePath, in lower: MergedLayers) throws(ImageError) -> (layer: String, path: TreePath)?
  {
    let path = try target.withoutLinks { path throws(ImageError) in
      guard let (layer, kind) = try find(path, in: lower), kind == .symbolicLink else { return nil }
      return try LayerWriter.onDisk { () throws(SystemError) in try lower.tree(layer).target(of: path) }
    }
    guard let (layer, kind) = try find(path, in: lower), kind == .other || kind == .symbolicLink else { return nil }
    if let link = links[layer]?[path] { return link.file }
    return (layer, path)
  }

  /// Returns the topmost layer with an entry at a path. It throws once the limit of depth or of lookups is exceeded.
  private func find(_ path: TreePath, in layers: MergedLayers) throws(ImageError) -> (
    layer: String, kind: FileTree.Kind
  )? {
    guard path.depth <= Limits.depthMax, lookUpCount + layers.lookUpCount < Limits.lookUpsMax else {
      throw ImageError(.refused, "the image has too many hard links into lower layers")
    }
    return try LayerWriter.onDisk { () throws(SystemError) in try layers.find(path) }
  }
}
