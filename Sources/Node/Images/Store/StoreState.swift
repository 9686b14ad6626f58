import Model

/// What a store knows, and who works on what. A value without I/O.
struct StoreState: Sendable {
  /// Changed by ``StoreWriter`` only.
  var catalog = ImageCatalog()
  var holds = Holds()
  /// Pulls and loads that are running.
  private var imports: [Int: Import] = [:]
  private var importCount = 0
  /// Layers that are being unpacked, with those who wait for them.
  private var unpacking: [OwnedLayer: [AsyncStream<Never>.Continuation]] = [:]

  /// Only imports of one owner wait for each other, since another owner's source may be as slow as they like.
  private struct OwnedLayer: Hashable {
    var owner: ExactString
    var layer: String
  }

  private struct Import {
    var owner: ExactString
    var workspace: String?
    /// For layers that are being unpacked.
    var reservedBytes = 0
    /// Must not be deleted.
    var layers: Set<String> = []
    /// The owner has shown that he has their contents.
    var shown: Set<String> = []
  }

  // MARK: Imports

  mutating func beginImport(owner: ExactString, workspace: String? = nil) -> Int {
    importCount += 1
    imports[importCount] = Import(owner: owner, workspace: workspace)
    return importCount
  }

  mutating func endImport(_ id: Int) { imports[id] = nil }

  func owner(of id: Int) -> String? { imports[id]?.owner.text }
  func workspaces(of owner: ExactString) -> [String] {
    imports.values.filter { $0.owner == owner }.compactMap(\.workspace)
  }

  /// - Parameter bytes: negative once they are counted in another way.
  mutating func reserve(_ bytes: Int, _ id: Int) {
    let reserved = imports[id]?.reservedBytes ?? 0
    imports[id]?.reservedBytes = max(0, reserved + bytes)
  }

  func bytes(of owner: ExactString) -> Int {
    let running = imports.values.filter { $0.owner == owner }
    let layers = Set(catalog.images(of: owner).flatMap(\.layers))
      .union(catalog.steps.layers(of: owner)).union(running.flatMap(\.layers))
    return layers.reduce(0) { $0 + (catalog.layer($1)?.diskBytes ?? 0) } + running.reduce(0) { $0 + $1.reservedBytes }
  }

  /// What a pull has to do for a layer.
  enum Claim {
    /// Nothing: its owner has it.
    case none
    /// Download it to show that its owner has access. It is on the disk already.
    case verify
    /// Download and unpack it, then call ``finish(_:_:)``.
    case unpack
    /// Another import of the same owner does that. Claim it again when the stream ends.
    case wait(AsyncStream<Never>)
  }

  mutating func claim(_ layer: String, _ id: Int) -> Claim {
    guard let owner = imports[id]?.owner else { return .unpack }
    if catalog.layer(layer) != nil {
      imports[id]?.layers.insert(layer)
      let isShown = imports.values.contains { $0.owner == owner && $0.shown.contains(layer) }
      return isShown || catalog.hasLayer(layer, owner: owner) ? .none : .verify
    }
    let key = OwnedLayer(owner: owner, layer: layer)
    if unpacking[key] != nil {
      let (stream, continuation) = AsyncStream.makeStream(of: Never.self)
      unpacking[key]?.append(continuation)
      return .wait(stream)
    }
    unpacking[key] = []
    return .unpack
  }

  /// Whether the owner of an import has a layer, which then stays until the import ends.
  mutating func keepOwn(_ layer: String, _ id: Int) -> Bool {
    guard let owner = imports[id]?.owner, catalog.hasLayer(layer, owner: owner) else { return false }
    imports[id]?.layers.insert(layer)
    return true
  }

  /// Whether a layer is on the disk. It then stays until the import ends.
  mutating func keep(_ layer: String, _ id: Int) -> Bool {
    guard catalog.layer(layer) != nil else { return false }
    imports[id]?.layers.insert(layer)
    return true
  }

  /// Ends the work on a layer, whether it is there now or not.
  mutating func finish(_ layer: String, _ id: Int) {
    guard let owner = imports[id]?.owner else { return }
    for waiting in unpacking.removeValue(forKey: OwnedLayer(owner: owner, layer: layer)) ?? [] { waiting.finish() }
  }

  /// Notes that an import has brought the contents of a layer, which is on the disk.
  mutating func show(_ layer: String, _ id: Int) {
    imports[id]?.layers.insert(layer)
    imports[id]?.shown.insert(layer)
  }

  /// Forgets layers that neither an image nor an import needs. Returns their names.
  mutating func forgetUnusedLayers() -> [(name: String, layer: ImageCatalog.Layer)] {
    catalog.removeUnusedLayers(except: imports.values.flatMap(\.layers))
  }
}
