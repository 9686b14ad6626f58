import Archive
import JSON
import Model

/// The images of all owners, and the layers on the disk. A value without I/O.
struct ImageCatalog: Sendable, Equatable {
  struct Image: Sendable, Equatable {
    /// The digest of the manifest.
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

  /// A value together with its encoded JSON, so that a change encodes and copies only what has changed.
  final class Entry<Value: Sendable & Equatable>: Sendable, Equatable {
    let value: Value
    let bytes: [UInt8]

    init(_ value: Value, _ json: JSON) {
      self.value = value
      bytes = json.bytes()
    }

    static func == (left: Entry, right: Entry) -> Bool { left === right || left.value == right.value }
  }

  struct Key: Sendable, Hashable {
    var owner: ExactString
    var digest: String
  }

  /// The parts of the catalog that differ from the index on the disk.
  struct Changes: Sendable, Equatable {
    var images: Set<Key> = []
    var layers: Set<String> = []
    var hasSteps = false
  }

  var changes = Changes()
  /// The images, by owner and digest. A lookup sees only the images of one owner.
  private(set) var imageEntries: [ExactString: [String: Entry<Image>]] = [:]
  /// The digests of images, by owner and full reference.
  private var names: [ExactString: [String: String]] = [:]
  /// The layers, by the name of their folder.
  private(set) var layerEntries: [String: Entry<Layer>] = [:]
  private(set) var stepEntry = Entry(StepCache(), [])
  /// The number of images that use each layer and each configuration.
  private var layerUses = ReferenceCounts()
  private var configurationUses = ReferenceCounts()

  private struct ReferenceCounts: Equatable {
    private(set) var counts: [String: Int] = [:]
    var unused: Set<String> = []

    mutating func adjust(_ name: String, _ change: Int) {
      let count = counts[name, default: 0] + change
      counts[name] = count > 0 ? count : nil
      if count > 0 { unused.remove(name) } else { unused.insert(name) }
    }
  }

  var steps: StepCache {
    get { stepEntry.value }
    set {
      changes.hasSteps = changes.hasSteps || newValue != steps
      stepEntry = Entry(newValue, newValue.json)
    }
  }

  var owners: [ExactString] { Array(imageEntries.keys) }
  var layers: [Layer] { layerEntries.values.map(\.value) }
  /// The digests of the configurations that images use.
  var configurations: Set<String> { Set(configurationUses.counts.keys) }

  func images(of owner: ExactString) -> [Image] { imageEntries[owner]?.values.map(\.value) ?? [] }

  private(set) subscript(owner: ExactString, digest: String) -> Image? {
    get { imageEntries[owner]?[digest]?.value }
    set {
      for (image, change) in [(newValue, 1), (self[owner, digest], -1)] {
        guard let image else { continue }
        for layer in image.layers { layerUses.adjust(layer, change) }
        configurationUses.adjust(image.configurationDigest, change)
      }
      changes.images.insert(Key(owner: owner, digest: digest))
      imageEntries[owner, default: [:]][digest] = newValue.map { Entry($0, $0.json(owner: owner)) }
    }
  }

  func layer(_ name: String) -> Layer? { layerEntries[name]?.value }

  // MARK: Find

  /// Returns an owner's image, or throws if there is none.
  ///
  /// - Parameter text: A name, a digest, or a prefix that matches the digest of only one image.
  func image(_ text: String, owner: ExactString) throws(ImageError) -> Image {
    if let image = self[owner, text] { return image }
    let reference = try? ImageReference(text)
    if let digest = reference.flatMap({ names[owner]?[$0.description] ?? $0.digest }), let image = self[owner, digest] {
      return image
    }
    let start = text.hasPrefix("sha256:") ? text : "sha256:\(text)"
    if start.utf8.count >= "sha256:".utf8.count + Self.prefixMin {
      let fitting = images(of: owner).filter { $0.digest.hasPrefix(start) }
      if fitting.count == 1 { return fitting[0] }
      if fitting.count > 1 {
        throw ImageError(
          .invalidName, "\(fitting.count) images have a digest that starts with \(text); give more digits")
      }
    }
    throw ImageError(.notFound, "there is no image \(String(showing: text.utf8)); pull or load it first")
  }

  /// The minimum number of digits in a prefix of a digest, which tells digests apart in practice.
  private static let prefixMin = 4

  /// Returns whether an owner has an image with this layer. Other owners must prove that they have its contents, since
  /// the digests of layers are not secret.
  func hasLayer(_ layer: String, owner: ExactString) -> Bool {
    guard layerUses.counts[layer] != nil else { return false }
    return imageEntries[owner]?.values.contains { $0.value.layers.contains(layer) } ?? false
  }

  // MARK: Change

  /// Adds an image, or adds names to an existing one. The names are removed from any other image.
  mutating func add(_ image: Image, owner: ExactString) {
    for name in image.names.keys {
      if let other = names[owner]?[name] { self[owner, other]?.names[name] = nil }
      names[owner, default: [:]][name] = image.digest
    }
    var image = image
    if let known = self[owner, image.digest] {
      image.names.merge(known.names) { new, _ in new }
      image.createdAt = known.createdAt
    }
    self[owner, image.digest] = image
  }

  mutating func add(_ layer: Layer, as name: String) {
    layerEntries[name] = Entry(layer, layer.json(name: name))
    layerUses.adjust(name, 0)
    changes.layers.insert(name)
  }

  /// Removes a name, or all names if `text` is a digest. The image is removed with its last name, unless it is held.
  mutating func remove(_ text: String, owner: ExactString, isHeld: (_ digest: String) -> Bool) throws(ImageError) {
    var image = try image(text, owner: owner)
    let name = (try? ImageReference(text))?.description ?? ""
    let removed = image.names[name] != nil ? [name] : Array(image.names.keys)
    for name in removed {
      names[owner]?[name] = nil
      image.names[name] = nil
    }
    self[owner, image.digest] = image.names.isEmpty && !isHeld(image.digest) ? nil : image
  }

  /// Removes images without names that nobody holds. Returns their number.
  mutating func removeUnnamed(isHeld: (_ digest: String, _ owner: ExactString) -> Bool) -> Int {
    var count = 0
    for owner in owners {
      for image in images(of: owner) where image.names.isEmpty && !isHeld(image.digest, owner) {
        self[owner, image.digest] = nil
        count += 1
      }
    }
    return count
  }

  /// Removes and returns the layers that neither an image nor the build cache needs. Their files are not deleted.
  mutating func removeUnusedLayers(except kept: [String]) -> [(name: String, layer: Layer)] {
    guard !layerUses.unused.isEmpty else { return [] }
    let unused = layerUses.unused.subtracting(kept).subtracting(steps.layers)
    layerUses.unused.subtract(unused)
    return unused.compactMap { name in layerEntries.removeValue(forKey: name).map { (name, $0.value) } }
  }

  /// Returns the digests of the configurations that have lost their last image since the previous call.
  mutating func takeUnusedConfigurations() -> Set<String> { exchange(&configurationUses.unused, with: []) }
}
