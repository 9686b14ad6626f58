import Archive
import Model
import Synchronization
import System

/// An image whose layers are in the store, and that is to be added to it.
struct ImportedImage: Sendable {
  /// Of the manifest.
  var digest: String
  /// Whole references, each with the digest that the registry gave for it.
  var names: [String: String]
  var configurationDigest: String
  var configurationBytes: [UInt8]
  var document: ImageDocument
}

extension ImageStore {
  /// Runs a pull, load or push, whose layers are safe from deletion meanwhile.
  ///
  /// - Parameter work: gets the number of the import.
  func importing<Value: Sendable>(
    _ owner: String, _ work: (Int) async throws(ImageError) -> Value
  ) async throws(ImageError) -> Value {
    let id = store.state.withLock { $0.beginImport(owner: ExactString(owner)) }
    let result: Result<Value, ImageError>
    do throws(ImageError) { result = .success(try await work(id)) } catch { result = .failure(error) }
    store.state.withLock { $0.endImport(id) }
    // Layers of a failed import, or those that others hide.
    _ = await sweep()
    return try result.get()
  }

  /// Brings a layer into the store, unless its owner has it. One owner's imports of a layer share the work.
  ///
  /// - Parameters:
  ///   - digest: of the uncompressed contents.
  ///   - blob: digest of what `feed` gives, if it is known.
  /// - Returns: whether `feed` was needed.
  func obtain(
    _ digest: String, blob: String?, _ id: Int, feed: (StreamFeeder) async throws(ImageError) -> Void
  ) async throws(ImageError) -> Bool {
    let name = StoreFolder.digits(digest)
    while true {
      if Task.isCancelled { throw .cancelled }
      switch store.state.withLock({ $0.claim(name, id) }) {
      case .none: return false
      case .wait(let end): for await _ in end {}
      case .verify:
        try await store.reserve(0, id)
        _ = try await receive(digest, blob, feed, into: nil, id)
        store.state.withLock { $0.show(name, id) }
        return true
      case .unpack:
        defer { store.state.withLock { $0.finish(name, id) } }
        let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
        do throws(ImageError) {
          let contents = try await receive(digest, blob, feed, into: folder, id)
          try await writer.adopt(folder, as: name, contents, id)
          return true
        } catch {
          await delete([folder])
          throw error
        }
      }
    }
  }

  /// Receives a layer and verifies both of its digests.
  private func receive(
    _ digest: String, _ blob: String?, _ feed: (StreamFeeder) async throws(ImageError) -> Void,
    into folder: String?, _ id: Int
  ) async throws(ImageError) -> LayerContents {
    do throws(ImageError) {
      let loaded = try await StreamFeeder.run(Unpacker(.layer, into: folder, store, id), feed: feed)
      guard let contents = loaded.layers.first(where: { $0.folder == folder })?.contents else {
        throw LoadedArchive.invalidResult
      }
      let received = loaded.compressedDigest ?? contents.digest
      guard blob == nil || received == blob else {
        throw ImageError(.refused, "the received data has the digest \(received)")
      }
      guard contents.digest == digest else {
        throw ImageError(
          .refused, "its contents have the digest \(contents.digest), but the configuration names \(digest)")
      }
      return contents
    } catch {
      throw error.about("layer \(blob ?? digest)")
    }
  }

  /// Adds an image whose layers an import has brought.
  func register(_ image: ImportedImage, _ owner: String, _ id: Int) async throws(ImageError) -> StoredImage {
    let layers = image.document.layers.map(StoreFolder.digits)
    let known = store.state.withLock(\.catalog)
    let folder = store.folder
    // The layers below must be on the disk before the index names them.
    let stack = await Thread.run(name: "image-stack") { [store] () -> Result<LayerStack, ImageError> in
      do throws(ImageError) {
        let stack = try LayerStack(layers, known, in: folder) { name in store.state.withLock { $0.keep(name, id) } }
        try withDisk { () throws(SystemError) in try folder.sync() }
        return .success(stack)
      } catch { return .failure(error) }
    }
    let (names, added) = (try stack.get().layers, try stack.get().added)
    if let added {
      try await writer.adopt(added.folder, as: added.name, added.contents, id)
      if added.contents.byteCount > 0 { try await store.reserve(0, id) }
    }
    let entry = ImageCatalog.Image(
      digest: image.digest, names: image.names, configurationDigest: image.configurationDigest,
      configuration: image.document.configuration, layers: names, createdAt: .now())
    let owner = ExactString(owner)
    let registered = try await writer.add(entry, owner: owner, configuration: image.configurationBytes)
    return stored(registered, owner, store.state.withLock(\.catalog))
  }
}

/// Adds up how far the layers of an image are.
final class ProgressTally: Sendable {
  private static let step = 1 << 20

  private struct State {
    var progress: ImageProgress
    var reported = 0
  }
  private let state: Mutex<State>
  private let report: @Sendable (ImageProgress) -> Void

  init(layers: Int, bytesTotal: Int?, _ report: @escaping @Sendable (ImageProgress) -> Void) {
    state = Mutex(State(progress: ImageProgress(layersDone: 0, layers: layers, bytes: 0, bytesTotal: bytesTotal)))
    self.report = report
  }

  /// Counts received bytes.
  func add(_ count: Int) { change { $0.bytes += count } }

  /// Counts a layer that is complete.
  ///
  /// - Parameter skipped: bytes that were not needed, since the layer was there.
  func finishLayer(skipped: Int = 0) {
    change {
      $0.layersDone += 1
      $0.bytes += skipped
    }
  }

  private func change(_ change: (inout ImageProgress) -> Void) {
    let due = state.withLock { state -> ImageProgress? in
      let done = state.progress.layersDone
      change(&state.progress)
      guard state.progress.layersDone > done || state.progress.bytes - state.reported >= Self.step else { return nil }
      state.reported = state.progress.bytes
      return state.progress
    }
    if let due { report(due) }
  }
}
