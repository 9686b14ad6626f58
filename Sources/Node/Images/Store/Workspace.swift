import Archive
import Async
import Glibc
import JSON
import Model
import Synchronization
import System

/// What a build or an export has in the store: layers that must not be deleted meanwhile, and a folder of its own.
/// Both are given up with this object, or at the next start.
public final class Workspace: Sendable {
  /// Takes the next bytes of a tar archive; false after an error.
  public typealias Sink = (UnsafeRawBufferPointer) -> Bool

  public static let architecture = Platform.current.architecture
  public static let layersMax = Limits.layersMax

  public let images: ImageStore
  public let owner: String
  private let id: Int
  private let folder: String
  /// Steps by their keys, for the cache.
  private let steps = Mutex<[String: BuiltLayer]>([:])
  private let hasEnded = Atomic(false)

  private var store: StoreReader { images.store }

  public init(in images: ImageStore, owner: String) throws(ImageError) {
    folder = try withDisk { () throws(SystemError) in try images.store.folder.makeTemporary() }
    id = images.store.state.withLock { [folder] in $0.beginImport(owner: ExactString(owner), workspace: folder) }
    self.images = images
    self.owner = owner
  }

  deinit {
    if hasEnded.load(ordering: .acquiring) { return }
    Task { [images, id, folder] in await Self.end(images, id, folder) }
  }

  /// Gives everything up now.
  public func end() async {
    if !hasEnded.exchange(true, ordering: .acquiringAndReleasing) { await Self.end(images, id, folder) }
  }

  private static func end(_ images: ImageStore, _ id: Int, _ folder: String) async {
    images.store.state.withLock { $0.endImport(id) }
    _ = await images.sweep()
    await images.delete([folder])
  }

  /// A new empty folder.
  public func makeFolder() throws(ImageError) -> String {
    let path = folder + store.folder.temporaryName().dropFirst(store.folder.unfinished.count)
    try withDisk { () throws(SystemError) in _ = try Files.makeDirectory(path, mode: 0o700) }
    return path
  }

  /// Deletes one that is no longer needed.
  public func remove(_ folder: String) async { await images.delete([folder]) }

  /// The folder that overlayfs stacks.
  public func files(of layer: String) -> String { store.folder.files(of: layer) }

  /// Keeps the layers of an image of the owner.
  ///
  /// - Returns: its configuration, and the names of its layers, topmost first.
  public func keep(_ image: StoredImage) throws(ImageError) -> (configuration: JSON, layers: [String]) {
    try store.keep(image, id)
  }

  // MARK: Archives

  /// Unpacks an archive as it arrives, with the checks of a layer.
  ///
  /// - Returns: the folder with its files.
  public func unpack(_ next: () async throws -> [UInt8]?) async throws(ImageError) -> String {
    let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
    do throws(ImageError) {
      return try keep(await receive(into: folder, next), from: folder) + "/" + LayerWriter.filesName
    } catch {
      await remove(folder)
      throw error
    }
  }

  private func receive(into folder: String, _ next: () async throws -> [UInt8]?) async throws(ImageError)
    -> LoadedArchive
  {
    try await StreamFeeder.run(Unpacker(.context, into: folder, store, id)) { feeder throws(ImageError) in
      while true {
        let bytes: [UInt8]?
        do { bytes = try await next() } catch {
          throw Task.isCancelled ? .cancelled : ImageError(.unavailable, "the upload was interrupted: \(error)")
        }
        guard let bytes else { return }
        try await feeder.write(bytes[...])
      }
    }
  }

  /// Moves what was unpacked into the workspace, which is measured for the quota instead.
  private func keep(_ loaded: LoadedArchive, from source: String) throws(ImageError) -> String {
    guard let contents = loaded.layers.first(where: { $0.folder == source })?.contents else {
      throw LoadedArchive.invalidResult
    }
    let folder = try makeFolder()
    try withDisk { () throws(SystemError) in try store.folder.move(source, to: folder) }
    store.state.withLock { $0.reserve(-contents.byteCount - contents.entryCount * Limits.entryBytes, id) }
    return folder
  }

  /// Runs a step that writes here, and cancels it when the owner's disk quota is used up.
  public func withinQuota<Value: Sendable>(_ step: @escaping @Sendable () async throws -> Value) async throws -> Value {
    guard store.isMetered(id) else { return try await step() }
    return try await race(step) { [store, id] in
      while true {
        try await Task.sleep(for: .seconds(1))
        try await store.reserve(0, id)
      }
    }
  }

  /// The same for a file, which may be compressed. Blocks, and needs a thread of its own.
  ///
  /// - Parameter proceeds: false gives up.
  /// - Returns: also the folders that the archive does not describe; `nil` if the file is not an archive.
  public func unpack(
    _ file: borrowing FileDescriptor, size: Int, proceeds: @escaping () -> Bool
  ) throws(ImageError) -> (files: String, implied: Set<TreePath>)? {
    let temporary = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
    // What stays there is deleted at the next start.
    defer { try? Files.removeTree(temporary) }
    let unpacker = try Unpacker(.file(size: size), into: temporary, store, id)
    defer { unpacker.end() }
    try unpacker.write(file: file) { _ in proceeds() }
    let loaded = try unpacker.finish()
    guard !loaded.layers.isEmpty else { return nil }
    let folder = try keep(loaded, from: temporary)
    let list = try withDisk { () throws(SystemError) in
      try Files.read("\(folder)/\(LayerWriter.impliedName)", limit: .max)
    }
    return ("\(folder)/\(LayerWriter.filesName)", Set(list.split(separator: 0).compactMap { TreePath(Array($0)) }))
  }

  /// Files that came from an archive that `write` made.
  public struct Unpacked: Sendable {
    fileprivate var folder: String
    fileprivate var contents: LayerContents

    public var files: String { "\(folder)/\(LayerWriter.filesName)" }
  }

  /// Unpacks the archive that `write` makes, so that what is on the disk is what its digest says. Blocks.
  public func unpack(write: (@escaping Sink) throws -> Void) throws -> Unpacked {
    let folder = try makeFolder()
    let stream = try DecodingStream("build-layer", isHashed: false) { content throws(ImageError) in
      try LayerWriter.unpack(content, into: LayerPlace(folder: folder) { _ in })
    }
    defer { stream.cancel() }
    var failure: ImageError?
    do {
      try write { bytes in
        do throws(ImageError) { try stream.write(bytes) } catch { failure = error }
        return failure == nil
      }
    } catch { throw failure ?? error }
    return Unpacked(folder: folder, contents: try stream.finish().output)
  }

  // MARK: Steps

  /// What a step with this key has made before.
  public func cached(_ key: String) -> BuiltLayer? {
    let layer = store.state.withLock { state in
      let layer = state.catalog.steps.layer(key, owner: ExactString(owner))
      if let name = layer?.name { state.show(name, id) }
      return layer
    }
    return steps.withLock { steps in
      steps[key] = steps[key] ?? layer
      return steps[key]
    }
  }

  /// Makes a layer of the result of a step.
  public func add(_ unpacked: Unpacked, key: String) async throws(ImageError) -> BuiltLayer {
    let name = unpacked.contents.entryCount == 0 ? nil : StoreFolder.digits(unpacked.contents.digest)
    if let name { try await images.writer.adopt(unpacked.folder, as: name, unpacked.contents, id) }
    try await store.reserve(0, id)
    let layer = BuiltLayer(name: name, createdAt: .now())
    steps.withLock { $0[key] = layer }
    return layer
  }

  /// Puts the steps so far into the owner's cache, whose layers then have at most `bytesMax`.
  public func remember(bytesMax: Int) async throws(ImageError) {
    let (steps, owner, folder) = (steps.withLock { $0 }, ExactString(owner), store.folder)
    let cache = store.state.withLock(\.catalog.steps)
    let isNew = steps.contains { cache.layer($0, owner: owner) != $1 }
    if isNew {
      // The layers must be on the disk before the index names them.
      let synced = await Thread.run(name: "image-sync") { Result { () throws(SystemError) in try folder.sync() } }
      try withDisk { () throws(SystemError) in try synced.get() }
    }
    try await images.writer.remember(steps, owner: owner, bytesMax: bytesMax, writes: isNew)
  }

  /// Adds an image, whose digest is that of its configuration.
  ///
  /// - Parameter layers: names, topmost first.
  public func register(
    _ configuration: JSON, layers: [String], names: [ImageReference]
  ) async throws(ImageError) -> StoredImage {
    let bytes = configuration.bytes(.canonical)
    let digest = JSON.digest(bytes)
    if let known = try? images.image(digest, owner: owner), names.allSatisfy({ known.names.contains($0.description) }) {
      return known
    }
    // As the next start will read it.
    let json = try JSON.document(bytes, "configuration", sizeMax: Limits.configurationBytesMax)
    let image = ImportedImage(
      digest: digest, names: Dictionary(names.map { ($0.description, digest) }) { first, _ in first },
      configurationDigest: digest, configurationBytes: bytes,
      document: ImageDocument(
        configuration: try ImageConfiguration(image: json), layers: layers.reversed().map { "sha256:" + $0 }))
    return try await images.register(image, owner, id)
  }
}
