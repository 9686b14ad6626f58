import Archive
import System

/// Finds the files for the hard links of an image that point into lower layers.
struct LowerLinks {
  struct Link {
    var path: TreePath
    /// As the archive names it.
    var target: TreePath
    /// `nil`: the layers below have no such file.
    var file: (layer: String, path: TreePath)?
  }

  /// By the name of their layer, and by path.
  private var links: [String: [TreePath: Link]] = [:]
  /// In the stacks that are done with.
  private var lookUpCount = 0

  /// The links that no higher layer hides, ordered by path. Each has a file.
  ///
  /// - Parameters:
  ///   - image: all layers.
  ///   - names: of the same, the lowest first, also those that never show.
  static func shown(
    in image: MergedLayers, _ names: [String], _ known: ImageCatalog, _ store: StoreFolder
  ) throws(ImageError) -> [Link] {
    var all = LowerLinks()
    for (index, name) in names.enumerated() {
      let list = try withDisk { () throws(SystemError) in try image.list(LayerWriter.linksName, of: name) }
      if !list.isEmpty { try all.add(list, of: name, over: MergedLayers(names[..<index], known, in: store)) }
    }
    var shown: [Link] = []
    for layer in image.layers {
      for (path, link) in all.links[layer] ?? [:] where try all.find(path, in: image)?.layer == layer {
        guard link.file != nil else {
          throw ImageError(.refused, "the hard link \(path) points to \(link.target), which is not a file of the image")
        }
        shown.append(link)
      }
    }
    return shown.sorted { $0.path.bytes.lexicographicallyPrecedes($1.path.bytes) }
  }

  /// - Parameter list: paths, each followed by its target.
  private mutating func add(_ list: [TreePath], of layer: String, over lower: MergedLayers) throws(ImageError) {
    var found: [TreePath: Link] = [:]
    for index in stride(from: 1, to: list.count, by: 2) {
      let (path, target) = (list[index - 1], list[index])
      found[path] = Link(path: path, target: target, file: try file(at: target, in: lower))
    }
    links[layer] = found
    lookUpCount += lower.lookUpCount
  }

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

  private func find(_ path: TreePath, in layers: MergedLayers) throws(ImageError) -> (
    layer: String, kind: FileTree.Kind
  )? {
    guard path.depth <= Limits.depthMax, lookUpCount + layers.lookUpCount < Limits.lookUpsMax else {
      throw ImageError(.refused, "the image has too many hard links into lower layers")
    }
    return try LayerWriter.onDisk { () throws(SystemError) in try layers.find(path) }
  }
}
