import Archive
import Bytes
import JSON
import Model
import Synchronization
import System

/// An image as the store of one node describes it to that of another. Its layers travel as the folders that they are.
public struct SharedImage: Sendable {
  public let owner: String
  public let json: JSON

  public init(owner: String, _ json: JSON) { (self.owner, self.json) = (owner, json) }

  public var digest: String { json["digest"].text }
  public var isForThisMachine: Bool { ["", Platform.current.architecture].contains(json["architecture"].text) }
}

/// Where a node of a cluster looks for an image before it asks a registry.
public protocol ImageOrigin: Sendable {
  /// - Returns: the image, which is in this node's store now; else the owner's login for its registry, if there is one.
  func find(_ name: String, owner: String, pull: PullPolicy) async throws(ImageError) -> (
    image: StoredImage?, credentials: PullOptions.Credentials?
  )
}

/// A service with images that can be given an origin.
public protocol ImageKeeper: ImageLibrary {
  func setOrigin(_ origin: any ImageOrigin)
}

extension ImageStore {
  /// Fills the empty folder for a layer.
  public typealias LayerSource = @Sendable (_ layer: String, _ folder: String) async throws -> Void

  /// - Parameter name: as for ``image(_:owner:)``. If it is one of the image's names, the description has that.
  public func share(_ name: String, owner: String) throws(ImageError) -> SharedImage {
    let catalog = store.state.withLock(\.catalog)
    let image = try catalog.image(name, owner: ExactString(owner))
    let file = "\(store.folder.configurations)/\(StoreFolder.digits(image.configurationDigest))"
    let bytes = try withDisk { () throws(SystemError) in try Files.read(file, limit: Limits.configurationBytesMax) }
    let layers = image.layers.map { name -> JSON in
      let layer = catalog.layer(name)
      return [
        "name": .string(name), "bytes": .integer(Int64(layer?.byteCount ?? 0)),
        "entries": .integer(Int64(layer?.entryCount ?? 0)), "hidesLower": .bool(layer?.hidesLower ?? false),
      ]
    }
    var json: JSONObject = [
      "digest": .string(image.digest), "configuration": .string(Base64.encode(bytes)), "layers": .array(layers),
      "architecture": .string(image.configuration.architecture), "createdAt": .integer(image.createdAt.milliseconds),
    ]
    if let whole = (try? ImageReference(name))?.description, let source = image.names[whole] {
      (json["name"], json["source"]) = (.string(whole), .string(source))
    }
    return SharedImage(owner: owner, .object(json))
  }

  /// Runs `body` with the folder of one layer of an image, which stays meanwhile.
  public func withLayer(
    _ layer: String, of image: SharedImage, _ body: (String) async throws -> Void
  ) async throws {
    let owner = ExactString(image.owner)
    let id = store.state.withLock { $0.beginImport(owner: owner) }
    defer { store.state.withLock { $0.endImport(id) } }
    guard
      store.state.withLock({
        $0.catalog[owner, image.digest]?.layers.contains(layer) == true && $0.keepOwn(layer, id)
      })
    else { throw ImageError(.notFound, "the image \(image.digest) was removed") }
    try await body("\(store.folder.layers)/\(layer)")
  }

  /// Adds an image of a store that is trusted. Imports of the same layer share the work.
  public func add(_ shared: SharedImage, layers source: LayerSource) async throws(ImageError) -> StoredImage {
    let (json, owner) = (shared.json, ExactString(shared.owner))
    let names = json["name"]?.stringValue.map { [$0: json["source"].text] } ?? [:]
    if let known = try? image(shared.digest, owner: shared.owner), names.keys.allSatisfy(known.names.contains) {
      return known
    }
    let layers = json["layers"].items
    guard ImageReference.isDigest(shared.digest), let bytes = try? Base64.decode(json["configuration"].text.utf8),
      layers.allSatisfy({ ImageReference.isDigest("sha256:" + $0["name"].text.trimmingPrefix("folders-")) })
    else { throw ImageError(.refused, "the description of the image is not valid") }
    let entry = ImageCatalog.Image(
      digest: shared.digest, names: names, configurationDigest: JSON.digest(bytes),
      configuration: try ImageConfiguration(image: JSON.document(bytes, "configuration", sizeMax: bytes.count)),
      layers: layers.map { $0["name"].text }, createdAt: Timestamp(milliseconds: json["createdAt"].whole))
    return try await importing(shared.owner) { id throws(ImageError) in
      for layer in layers { try await self.obtain(layer, id, from: source) }
      try await Thread.run(name: "image-sync") { [folder = store.folder] in
        Result { () throws(SystemError) in try folder.sync() }
      }.mapError(ImageError.init).get()
      let added = try await self.writer.add(entry, owner: owner, configuration: bytes)
      return self.stored(added, owner, self.store.state.withLock(\.catalog))
    }
  }

  private func obtain(_ layer: JSON, _ id: Int, from source: LayerSource) async throws(ImageError) {
    let name = layer["name"].text
    while true {
      if Task.isCancelled { throw .cancelled }
      switch store.state.withLock({ $0.claim(name, id) }) {
      // The other store has seen to it that the owner has these contents.
      case .none, .verify: return
      case .wait(let end): for await _ in end {}
      case .unpack:
        defer { store.state.withLock { $0.finish(name) } }
        let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
        let contents = LayerContents(
          entryCount: Int(layer["entries"].whole), byteCount: Int(layer["bytes"].whole),
          hidesLower: layer["hidesLower"] == true)
        do {
          try await source(name, folder)
          return try await writer.adopt(folder, as: name, contents, id)
        } catch {
          await delete([folder])
          throw error as? ImageError ?? ImageError(.unavailable, (error as? APIError)?.message ?? "\(error)")
        }
      }
    }
  }
}
