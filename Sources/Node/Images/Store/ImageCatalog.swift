import Archive
import Model

/// The images of all owners, and the layers on the disk. A value without I/O.
struct ImageCatalog: Sendable, Equatable {
  struct Image: Sendable, Equatable {
    /// Of the manifest.
    var digest: String
    /// Whole references, each with the digest that the registry gave for it: that of an index or of the manifest.
    var names: [String: String] = [:]
    var configurationDigest: String
    var configuration: ImageConfiguration
    /// Names of the layers to mount, topmost first.
    var layers: [String]
    var createdAt: Timestamp
  }

  struct Layer: Sendable, Equatable {
    var byteCount: Int
    var entryCount: Int
    var hidesLower: Bool

    var diskBytes: Int { byteCount + entryCount * Limits.entryBytes }
  }

  /// By owner and digest. Whoever looks for an image sees those of one owner only.
  private(set) var images: [ExactString: [String: Image]] = [:]
  /// By owner and whole reference.
  private var names: [ExactString: [String: String]] = [:]
  /// By name of their folder.
  var layers: [String: Layer] = [:]
  var steps = StepCache()

  // MARK: Find

  /// - Parameter text: a name, a digest, or the start of one that fits no other image.
  func image(_ text: String, owner: ExactString) throws(ImageError) -> Image {
    let (images, names) = (images[owner] ?? [:], names[owner] ?? [:])
    if let image = images[text] { return image }
    let reference = try? ImageReference(text)
    if let digest = reference.flatMap({ names[$0.description] ?? $0.digest }), let image = images[digest] {
      return image
    }
    let start = text.hasPrefix("sha256:") ? text : "sha256:\(text)"
    if start.utf8.count >= "sha256:".utf8.count + Self.prefixMin {
      let fitting = images.values.filter { $0.digest.hasPrefix(start) }
      if fitting.count == 1 { return fitting[0] }
      if fitting.count > 1 {
        throw ImageError(
          .invalidName, "\(fitting.count) images have a digest that starts with \(text); give more digits")
      }
    }
    throw ImageError(.notFound, "there is no image \(String(showing: text.utf8)); pull or load it first")
  }

  /// Digits that tell digests apart in practice.
  private static let prefixMin = 4

  /// Whether an owner has an image with this layer. Without that he has to show that he has its contents: digests of
  /// somebody else's layers are no secret.
  func hasLayer(_ layer: String, owner: ExactString) -> Bool {
    images[owner]?.values.contains { $0.layers.contains(layer) } ?? false
  }

  // MARK: Change

  /// Adds an image, or names to one that is there. The names are taken from other images.
  mutating func add(_ image: Image, owner: ExactString) {
    for name in image.names.keys {
      if let other = names[owner]?[name] { images[owner]?[other]?.names[name] = nil }
      names[owner, default: [:]][name] = image.digest
    }
    var image = image
    if let known = images[owner]?[image.digest] {
      image.names.merge(known.names) { new, _ in new }
      image.createdAt = known.createdAt
    }
    images[owner, default: [:]][image.digest] = image
  }

  /// Takes away a name, or for a digest all names. The image goes with its last name, unless it is held.
  mutating func remove(_ text: String, owner: ExactString, held: Set<String>) throws(ImageError) {
    var image = try image(text, owner: owner)
    let name = (try? ImageReference(text))?.description ?? ""
    let removed = image.names[name] != nil ? [name] : Array(image.names.keys)
    for name in removed {
      names[owner]?[name] = nil
      image.names[name] = nil
    }
    images[owner]?[image.digest] = image.names.isEmpty && !held.contains(image.digest) ? nil : image
  }

  /// Removes images without names that nobody holds. Returns their number.
  mutating func removeUnnamed(except held: [ExactString: Set<String>]) -> Int {
    var count = 0
    for (owner, all) in images {
      let kept = all.filter { !$0.value.names.isEmpty || held[owner]?.contains($0.key) == true }
      count += all.count - kept.count
      images[owner] = kept
    }
    return count
  }

  /// Layers that neither an image nor the cache of builds needs.
  func unusedLayers() -> Set<String> {
    var unused = Set(layers.keys).subtracting(steps.layers)
    for image in images.values.lazy.flatMap(\.values) { unused.subtract(image.layers) }
    return unused
  }
}
