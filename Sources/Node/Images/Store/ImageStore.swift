import Async
import Glibc
import HTTPClient
import Logging
import Model
import Records
import Synchronization
import System

/// An image that lies on this machine.
public struct StoredImage: Sendable, Equatable {
  public var owner: String
  /// Whole references; empty when other images have taken them all.
  public var names: [String]
  /// Of the manifest: `sha256:` and 64 digits.
  public var digest: String
  public var configuration: ImageConfiguration
  /// Absolute paths of the folders that overlayfs stacks, topmost first. They must not be written to.
  public var layers: [String]
  /// Of the files in all layers.
  public var byteCount: Int
  /// When it was pulled or loaded first.
  public var createdAt: Timestamp
}

/// Container images of all owners.
///
/// Owners do not see each other's images. Equal layers are on the disk once, whoever has them.
public final class ImageStore: Sendable {
  let store: StoreReader
  let writer: StoreWriter
  /// Created by the first pull or push.
  let client = Mutex<HTTPClient?>(nil)
  /// What layers were packed to, by their names, so that one that a registry has is not packed again to find that out.
  let packedLayers = Mutex<[String: PackedLayer]>([:])
  /// Steps lock their cache folders inside it, and wait on it for a release.
  let cacheLocks = Monitor(())
  private let lock: FileDescriptor
  static let logger = Logger("images")

  private init(_ store: StoreReader, _ index: ImageIndex, lock: consuming FileDescriptor) {
    self.store = store
    self.lock = lock
    writer = StoreWriter(store, index)
  }

  /// Opens the store in a folder, which is created if it is missing. What a killed daemon left unfinished is deleted.
  public static func open(_ directory: String) throws(ImageError) -> ImageStore {
    try withDisk { () throws(SystemError) in try Files.makeDirectories(directory, mode: 0o700) }
    let folder = StoreFolder(path: Files.resolved(directory))
    let lock: FileDescriptor
    do throws(SystemError) { lock = try folder.prepare() } catch {
      if error.call == "lock" { throw ImageError(.storage, "another process uses the image store \(directory)") }
      throw ImageError(error)
    }
    let present = try withDisk { () throws(SystemError) in Set(try Files.names(in: folder.layers)) }
    var state = StoreState()
    var index = ImageIndex(folder)
    state.catalog = try readCatalog(folder, &index, layersPresent: present)
    _ = state.forgetUnusedLayers()
    let unknown = present.filter { state.catalog.layer($0) == nil }
    try index.refuseOlderCopy(&state.catalog, unknownLayers: unknown.count)
    if !unknown.isEmpty {
      logger.warning("deleting layers that no image of the index needs", ["layers": .init(unknown.count)])
    }
    try withDisk { () throws(SystemError) in
      state.holds = try folder.holds()
      let held = Set(state.holds.holders.map { folder.snapshot(of: $0.text) })
      for path in try Files.names(in: folder.snapshots).map({ "\(folder.snapshots)/\($0)" })
      where !held.contains(path) && (try? Files.names(in: path))?.contains(snapshotRecord) == false {
        try Files.removeTree(path)
      }
      for name in unknown { try Files.removeTree("\(folder.layers)/\(name)") }
    }
    return ImageStore(StoreReader(folder, state), index, lock: lock)
  }

  private static func readCatalog(
    _ folder: StoreFolder, _ index: inout ImageIndex, layersPresent: Set<String>
  ) throws(ImageError) -> ImageCatalog {
    guard Files.exists(folder.index) else {
      // Without configurations, the layers are those of a first import that was interrupted.
      guard layersPresent.isEmpty || (try? Files.names(in: folder.configurations)) == [] else {
        throw folder.indexFailure(folder.index, "is missing")
      }
      return ImageCatalog()
    }
    let (record, changes) = try index.read()
    // An image whose configuration cannot be read must not count as lost, since its layers would be deleted.
    var configurations: [String: ImageConfiguration] = [:]
    try withDisk { () throws(SystemError) in
      for name in try Files.names(in: folder.configurations) {
        configurations["sha256:" + name] = try folder.configuration("sha256:" + name)
      }
    }
    do throws(RecordError) {
      let (catalog, lost) = try ImageCatalog.decode(
        record, changes: changes, layersPresent: layersPresent, configuration: { configurations[$0] })
      for name in lost {
        logger.error("files of an image are missing; pull or load it again", ["image": .string(name)])
      }
      return catalog
    } catch {
      throw folder.indexFailure(folder.index, "is damaged: \(error)")
    }
  }

  // MARK: Find

  /// An image by name, by digest, or by the start of a digest that no other has. Does not use the disk.
  public func image(_ name: String, owner: String) throws(ImageError) -> StoredImage {
    let (catalog, owner) = (store.state.withLock(\.catalog), ExactString(owner))
    return stored(try catalog.image(name, owner: owner), owner, catalog)
  }

  /// The images of an owner, or of all, by owner and name.
  public func images(owner: String? = nil) -> [StoredImage] {
    let catalog = store.state.withLock(\.catalog)
    let owners = owner.map { [ExactString($0)] } ?? catalog.owners.sorted()
    return owners.flatMap { owner in
      catalog.images(of: owner).map { stored($0, owner, catalog) }
        .sorted { ($0.names.first ?? "~", $0.digest) < ($1.names.first ?? "~", $1.digest) }
    }
  }

  func stored(_ image: ImageCatalog.Image, _ owner: ExactString, _ catalog: ImageCatalog) -> StoredImage {
    StoredImage(
      owner: owner.text, names: image.names.keys.sorted(), digest: image.digest, configuration: image.configuration,
      layers: image.layers.map(store.folder.files),
      byteCount: image.layers.reduce(0) { $0 + (catalog.layer($1)?.byteCount ?? 0) }, createdAt: image.createdAt)
  }

  // MARK: Hold

  /// Keeps the layers of an image until ``release(_:)``, also if its names are removed, and after a restart of the daemon. A
  /// holder may have several images.
  public func hold(_ image: StoredImage, by holder: String) throws(ImageError) {
    let hold = Hold(holder: holder, owner: image.owner, digest: image.digest)
    let isThere = store.state.withLock { state in
      guard state.catalog[hold.owner, hold.digest] != nil else { return false }
      state.holds.insert(hold)
      return true
    }
    guard isThere else { throw ImageError(.notFound, "the image \(image.digest) was removed") }
    do throws(SystemError) { try store.folder.add(hold) } catch {
      store.state.withLock { $0.holds.remove(hold) }
      throw ImageError(error)
    }
  }

  /// A folder for what a holder writes over its image.
  public func snapshot(for holder: String) throws(ImageError) -> String {
    let folder = store.folder.snapshot(of: holder)
    try withDisk { () throws(SystemError) in _ = try Files.makeDirectory(folder, mode: 0o700) }
    return folder
  }

  /// Gives up all images of a holder, and deletes its snapshot. ``prune()`` then deletes images that nothing else needs.
  public func release(_ holder: String) {
    let unused = store.folder.temporaryName()
    if rename(store.folder.snapshot(of: holder), unused) == 0 { Task { await delete([unused]) } }
    let released = store.state.withLock { state in
      let released = state.holds.holds(of: holder)
      for hold in released { state.holds.remove(hold) }
      return released
    }
    for hold in released { store.folder.remove(hold) }
  }

  /// Everybody who holds an image.
  public var holders: Set<String> { Set(store.state.withLock(\.holds).holders.map(\.text)) }

  // MARK: Remove

  /// Removes a name, or for a digest all names of that image. With its last name the image goes, unless it is held; then
  /// ``prune()`` deletes it later.
  public func remove(_ name: String, owner: String) async throws(ImageError) {
    let owner = ExactString(owner)
    try await writer.remove { state throws(ImageError) in
      let holds = state.holds
      try state.catalog.remove(name, owner: owner) { !holds.holders(of: $0, owner: owner).isEmpty }
    }
    _ = await sweep()
  }

  /// Deletes images that have neither a name nor a holder, the caches of builds, and layers that no image needs.
  ///
  /// - Returns: what was deleted; `bytes` of files.
  public func prune() async throws(ImageError) -> (images: Int, layers: Int, bytes: Int) {
    let images = try await writer.remove { state throws(ImageError) in
      state.catalog.steps = StepCache()
      let holds = state.holds
      return state.catalog.removeUnnamed { !holds.holders(of: $0, owner: $1).isEmpty }
    }
    await removeCacheFolders(owner: nil)
    let layers = await sweep()
    return (images, layers.count, layers.reduce(0) { $0 + $1.byteCount })
  }

  /// Deletes layers that nothing needs.
  func sweep() async -> [(folder: String, byteCount: Int)] {
    let unused = await writer.sweep()
    if !unused.isEmpty { await delete(unused.map(\.folder)) }
    return unused
  }

  /// Deletes folders on a thread of its own, since large ones take seconds.
  func delete(_ folders: [String]) async {
    await Thread.run(name: "image-delete") {
      for folder in folders {
        do throws(SystemError) { try Files.removeTree(folder) } catch {
          Self.logger.warning("cannot delete what images no longer need", ["error": LogValue(error)])
        }
      }
    }
  }
}
