import JSON
import Model
import Synchronization
import System

/// The state of a store, for reading from everywhere.
final class StoreReader: Sendable {
  let folder: StoreFolder
  let state: Mutex<StoreState>
  let quota = Mutex<(any ImageQuota)?>(nil)

  init(_ folder: StoreFolder, _ state: StoreState) {
    self.folder = folder
    self.state = Mutex(state)
  }

  /// Keeps the layers of an image until an import of its owner ends.
  ///
  /// - Returns: its configuration, and the names of its layers, topmost first.
  func keep(_ image: StoredImage, _ id: Int) throws(ImageError) -> (configuration: JSON, layers: [String]) {
    let entry = state.withLock { state in
      let entry = state.owner(of: id).flatMap { state.catalog[ExactString($0), image.digest] }
      for layer in entry?.layers ?? [] { state.show(layer, id) }
      return entry
    }
    guard let entry else { throw ImageError(.notFound, "the image \(image.digest) was removed") }
    return (try folder.document(entry.configurationDigest), entry.layers)
  }
}

/// Changes images and layers, one change after the other, on a queue of its own that may wait for the disk.
actor StoreWriter {
  private let store: StoreReader
  private var index: ImageIndex
  private nonisolated let executor = QueueExecutor("aether.images")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  /// Whether the folder may have configurations that the catalog has never known, after a kill or a failed write.
  private var mayHaveStrays = true

  init(_ store: StoreReader, _ index: ImageIndex) {
    self.store = store
    self.index = index
  }

  /// Puts an unpacked layer in place, or removes it if another import was faster.
  ///
  /// - Parameters:
  ///   - temporary: its folder so far.
  ///   - id: of the import that brought it.
  func adopt(_ temporary: String, as name: String, _ contents: LayerContents, _ id: Int) throws(ImageError) {
    let isKnown = store.state.withLock { $0.catalog.layer(name) != nil }
    try withDisk { () throws(SystemError) in
      if isKnown { return try Files.removeTree(temporary) }
      try store.folder.move(temporary, to: "\(store.folder.layers)/\(name)")
    }
    let layer = ImageCatalog.Layer(
      byteCount: contents.byteCount, entryCount: contents.entryCount, hidesLower: contents.hidesLower)
    store.state.withLock {
      $0.catalog.add(layer, as: name)
      $0.show(name, id)
      $0.reserve(-layer.diskBytes, id)
    }
  }

  /// Adds an image whose layers are in place and synced.
  func add(
    _ image: ImageCatalog.Image, owner: ExactString, configuration: [UInt8]
  ) throws(ImageError) -> ImageCatalog.Image {
    var catalog = store.state.withLock(\.catalog)
    // A configuration without an index means that the index is lost.
    if !Files.exists(store.folder.index) { try index.write(&catalog) }
    catalog.add(image, owner: owner)
    let hadStrays = exchange(&mayHaveStrays, with: true)
    try withDisk { () throws(SystemError) in
      try store.folder.write(configuration: configuration, image.configurationDigest)
    }
    try index.write(&catalog)
    mayHaveStrays = hadStrays
    store.state.withLock { [catalog] in $0.catalog = catalog }
    return try catalog.image(image.digest, owner: owner)
  }

  /// Adds to the cache of builds.
  ///
  /// - Parameter writes: false if only times of use change, which can wait for the next change of the index.
  func remember(_ steps: [String: BuiltLayer], owner: ExactString, bytesMax: Int, writes: Bool) throws(ImageError) {
    var catalog = store.state.withLock(\.catalog)
    catalog.steps.use(steps, owner: owner, at: .now(), bytesMax: bytesMax, store.state.withLock(\.catalog).layer)
    if writes { try index.write(&catalog) }
    store.state.withLock { [catalog] in $0.catalog = catalog }
  }

  /// Removes images or names. What is removed cannot be held any more from the first moment on.
  func remove<Result: Sendable>(
    _ change: @Sendable (inout StoreState) throws(ImageError) -> Result
  ) throws(ImageError) -> Result {
    let before = store.state.withLock(\.catalog)
    let outcome = store.state.withLock { state -> Swift.Result<Result, ImageError> in
      do throws(ImageError) { return .success(try change(&state)) } catch { return .failure(error) }
    }
    let result = try outcome.get()
    var after = store.state.withLock(\.catalog)
    if after == before { return result }
    do throws(ImageError) { try index.write(&after) } catch {
      store.state.withLock { $0.catalog = before }
      throw error
    }
    store.state.withLock { [after] in $0.catalog = after }
    return result
  }

  /// Takes away layers and configurations that nothing needs.
  ///
  /// - Returns: the layers, and where they are now, to be deleted there.
  func sweep() -> [(folder: String, byteCount: Int)] {
    let (unused, configurations) = store.state.withLock {
      ($0.forgetUnusedLayers(), $0.catalog.takeUnusedConfigurations())
    }
    for digest in configurations { store.folder.removeConfiguration(digest) }
    if exchange(&mayHaveStrays, with: false) {
      store.folder.removeConfigurations(except: store.state.withLock(\.catalog).configurations)
    }
    return unused.map { name, layer in
      let trash = store.folder.temporaryName()
      // Otherwise the next start deletes it, where no image names it.
      try? store.folder.move("\(store.folder.layers)/\(name)", to: trash)
      return (trash, layer.byteCount)
    }
  }
}
