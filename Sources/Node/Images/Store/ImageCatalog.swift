import Archive
import JSON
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

  /// A value with its part of the index, so that a change encodes and copies only itself.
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

  /// What differs from the index.
  struct Changes: Sendable, Equatable {
    var images: Set<Key> = []
    var layers: Set<String> = []
    var hasSteps = false
  }

  var changes = Changes()
  /// By owner and digest. Whoever looks for an image sees those of one owner only.
  private(set) var imageEntries: [ExactString: [String: Entry<Image>]] = [:]
  /// By owner and whole reference.
  private var names: [ExactString: [String: String]] = [:]
  /// By name of their folder.
  private(set) var layerEntries: [String: Entry<Layer>] = [:]
  private(set) var stepEntry = Entry(StepCache(), [])
  /// How many images need each.
  private var layerUses = Uses()
  private var configurationUses = Uses()

  private struct Uses: Equatable {
    private(set) var counts: [String: Int] = [:]
    var unused: Set<String> = []

    mutating func count(_ name: String, _ change: Int) {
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
  /// The digests of those that images need.
  var configurations: Set<String> { Set(configurationUses.counts.keys) }

  func images(of owner: ExactString) -> [Image] { imageEntries[owner]?.values.map(\.value) ?? [] }

  private(set) subscript(owner: ExactString, digest: String) -> Image? {
    get { imageEntries[owner]?[digest]?.value }
    set {
      for (image, change) in [(newValue, 1), (self[owner, digest], -1)] {
        guard let image else { continue }
        for layer in image.layers { layerUses.count(layer, change) }
        configurationUses.count(image.configurationDigest, change)
      }
      changes.images.insert(Key(owner: owner, digest: digest))
      imageEntries[owner, default: [:]][digest] = newValue.map { Entry($0, $0.json(owner: owner)) }
    }
  }

  func layer(_ name: String) -> Layer? { layerEntries[name]?.value }

  // MARK: Find

  /// - Parameter text: a name, a digest, or the start of one that fits no other image.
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

  /// Digits that tell digests apart in practice.
  private static let prefixMin = 4

  /// Whether an owner has an image with this layer. Without that he has to show that he has its contents: digests of
  /// somebody else's layers are no secret.
  func hasLayer(_ layer: String, owner: ExactString) -> Bool {
    guard layerUses.counts[layer] != nil else { return false }
    return imageEntries[owner]?.values.contains { $0.value.layers.contains(layer) } ?? false
  }

  // MARK: Change

  /// Adds an image, or names to one that is there. The names are taken from other images.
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
    layerUses.count(name, 0)
    changes.layers.insert(name)
  }

  /// Takes away a name, or for a digest all names. The image goes with its last name, unless it is held.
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

  /// Forgets the layers that neither an image nor the cache of builds needs.
  mutating func removeUnusedLayers(except kept: [String]) -> [(name: String, layer: Layer)] {
    guard !layerUses.unused.isEmpty else { return [] }
    let unused = layerUses.unused.subtracting(kept).subtracting(steps.layers)
    layerUses.unused.subtract(unused)
    return unused.compactMap { name in layerEntries.removeValue(forKey: name).map { (name, $0.value) } }
  }

  /// The digests of those that have lost their last image since the last call.
  mutating func takeUnusedConfigurations() -> Set<String> { exchange(&configurationUses.unused, with: []) }
}
