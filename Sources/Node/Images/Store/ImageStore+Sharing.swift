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

extension SharedImage {
  /// The decoded description of an image.
  fileprivate struct Contents {
    let digest: String
    /// The source of the image by its name. It is empty if the image was asked for by digest.
    let names: [String: String]
    let configuration: [UInt8]
    let layers: [Layer]
    let createdAt: Timestamp

    /// Returns `nil` if a field is missing or not valid.
    init?(_ json: JSON) {
      guard let digest = json["digest"]?.stringValue, ImageReference.isDigest(digest),
        let encoded = json["configuration"]?.stringValue, let configuration = try? Base64.decode(encoded.utf8),
        let layers = json["layers"]?.arrayValue, let createdAt = json["createdAt"]?.integerValue
      else { return nil }
      self.digest = digest
      self.configuration = configuration
      self.createdAt = Timestamp(milliseconds: createdAt)
      self.layers = layers.compactMap(Layer.init)
      guard self.layers.count == layers.count else { return nil }
      if let name = json["name"]?.stringValue {
        guard let source = json["source"]?.stringValue else { return nil }
        names = [name: source]
      } else {
        names = [:]
      }
    }
  }

  /// The decoded description of one layer.
  fileprivate struct Layer {
    let name: String
    let contents: LayerContents

    /// Returns `nil` if a field is missing, or if the name is not that of a layer's folder.
    init?(_ json: JSON) {
      guard let name = json["name"]?.stringValue, ImageReference.isDigest("sha256:" + name.trimmingPrefix("folders-")),
        let entries = json["entries"]?.integerValue, let bytes = json["bytes"]?.integerValue
      else { return nil }
      self.name = name
      contents = LayerContents(entryCount: Int(entries), byteCount: Int(bytes), hidesLower: json["hidesLower"] == true)
    }
  }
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

  /// Adds an image of a store that is trusted. One owner's imports of a layer share the work.
  public func add(_ shared: SharedImage, layers source: LayerSource) async throws(ImageError) -> StoredImage {
    let owner = ExactString(shared.owner)
    guard let contents = SharedImage.Contents(shared.json) else {
      throw ImageError(.refused, "the description of the image is not valid")
    }
    let names = contents.names
    if let known = try? image(shared.digest, owner: shared.owner), names.keys.allSatisfy(known.names.contains) {
      return known
    }
    let layers = contents.layers
    let bytes = contents.configuration
    let entry = ImageCatalog.Image(
      digest: contents.digest, names: names, configurationDigest: JSON.digest(bytes),
      configuration: try ImageConfiguration(image: JSON.document(bytes, "configuration", sizeMax: bytes.count)),
      layers: layers.map(\.name), createdAt: contents.createdAt)
    return try await importing(shared.owner) { id throws(ImageError) in
      for layer in layers { try await self.obtain(layer, id, from: source) }
      try await Thread.run(name: "image-sync") { [folder = store.folder] in
        Result { () throws(SystemError) in try folder.sync() }
      }.mapError(ImageError.init).get()
      let added = try await self.writer.add(entry, owner: owner, configuration: bytes)
      return self.stored(added, owner, self.store.state.withLock(\.catalog))
    }
  }

  private func obtain(_ layer: SharedImage.Layer, _ id: Int, from source: LayerSource) async throws(ImageError) {
    let name = layer.name
    while true {
      if Task.isCancelled { throw .cancelled }
      switch store.state.withLock({ $0.claim(name, id) }) {
      // The other store has seen to it that the owner has these contents.
      case .none, .verify: return
      case .wait(let end): for await _ in end {}
      case .unpack:
        defer { store.state.withLock { $0.finish(name, id) } }
        let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
        do {
          try await source(name, folder)
          return try await writer.adopt(folder, as: name, layer.contents, id)
        } catch {
          await delete([folder])
          throw error as? ImageError ?? ImageError(.unavailable, (error as? APIError)?.message ?? "\(error)")
        }
      }
    }
  }
}
