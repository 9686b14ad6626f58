import HTTPClient
import JSON
import Synchronization
import TarStreams

extension ImageStore {
  /// Writes a folder of the store as the tar archive of a layer. It blocks, and must write the same bytes each time.
  public typealias Packer = @Sendable (_ folder: String, _ sink: @escaping Workspace.Sink) throws -> Void

  /// The maximum number of packed layers whose digests are cached. They take about a megabyte of memory.
  private static let packedLayersMax = 4096

  /// Sends an image to a registry, never to a mirror.
  ///
  /// The store keeps the files of layers, not the archives that they came in. So the image gets new digests, which
  /// depend on its contents only.
  ///
  /// - Parameters:
  ///   - destination: The image's name in the registry, including its tag.
  ///   - progress: Is called about once for each megabyte.
  /// - Returns: The digest of the manifest in the registry.
  public func push(
    _ image: StoredImage, to destination: ImageReference, options: PullOptions, pack: @escaping Packer,
    progress: @escaping @Sendable (ImageProgress) -> Void
  ) async throws(ImageError) -> String {
    let repository = Repository(destination, isForPush: true, options: options, client: try sharedClient())
    return try await importing(image.owner) { id throws(ImageError) in
      let (configuration, names) = try store.keep(image, id)
      do throws(ImageError) {
        try await repository.requirePushAccess()
        let tally = ProgressTally(layers: names.count, bytesTotal: nil, progress)
        progress(ImageProgress(layersDone: 0, layers: names.count, bytes: 0, bytesTotal: nil))
        let layers = try await Self.transfer(Array(names.reversed())) { name throws(ImageError) in
          let folder = self.store.folder.files(of: name)
          return try await self.push(layer: name, { try pack(folder, $0) }, repository, tally)
        }
        let document = ImageHistory(configuration, layers: names).configuration(with: layers.map(\.contentDigest))
          .bytes(.canonical)
        try await repository.upload(blob: JSON.digest(document), .bytes(document))
        let manifest = Self.manifest(document, layers)
        try await repository.upload(manifest: manifest, tag: destination.tag ?? "latest")
        return JSON.digest(manifest)
      } catch { throw error.about(repository.name) }
    }
  }

  /// The most bytes that any attempt to upload a layer has sent. Bytes that are sent again do not count as progress.
  private final class HighWaterMark: Sendable {
    let bytes = Atomic(0)

    /// Raises the mark to `position`, and returns by how much it has risen.
    func advance(to position: Int) -> Int { max(0, position - bytes.max(position, ordering: .relaxed).oldValue) }
  }

  /// Uploads one layer unless the registry has it, and caches its digests and size.
  private func push(
    layer name: String, _ source: @escaping PackedLayer.Source, _ repository: Repository, _ tally: ProgressTally
  ) async throws(ImageError) -> PackedLayer {
    let layer =
      if let cached = packedLayers.withLock({ $0[name] }) { cached } else { try await PackedLayer.measure(source) }
    let highWaterMark = HighWaterMark()
    let body = HTTPClient.RequestBody.stream(length: layer.size) { writer in
      let sent = Atomic(0)
      try await TarStream.write({ try PackedLayer.write(source, to: $0) }) { piece in
        try await writer.write(piece)
        tally.add(highWaterMark.advance(to: sent.add(piece.count, ordering: .relaxed).newValue))
      }
      // If the layer were shorter than announced, the registry would wait for the rest.
      guard sent.load(ordering: .relaxed) == layer.size else { throw ImageError(.unavailable, "the layer has changed") }
    }
    do throws(ImageError) {
      try await repository.upload(blob: layer.digest, body) { highWaterMark.bytes.load(ordering: .relaxed) }
    } catch {
      packedLayers.withLock { $0[name] = nil }
      throw error.about("layer \(layer.digest)")
    }
    packedLayers.withLock { cache in
      if cache.count >= Self.packedLayersMax { cache = [:] }
      cache[name] = layer
    }
    tally.finishLayer(skipped: highWaterMark.advance(to: layer.size))
    return layer
  }

  private static func manifest(_ configuration: [UInt8], _ layers: [PackedLayer]) -> [UInt8] {
    func descriptor(_ type: String, _ digest: String, _ size: Int) -> JSON {
      [
        "mediaType": .string("application/vnd.oci.image.\(type)"), "digest": .string(digest),
        "size": .integer(Int64(size)),
      ]
    }
    let manifest: JSON = [
      "schemaVersion": 2, "mediaType": .string(Manifest.imageType),
      "config": descriptor("config.v1+json", JSON.digest(configuration), configuration.count),
      "layers": .array(layers.map { descriptor("layer.v1.tar+gzip", $0.digest, $0.size) }),
    ]
    return manifest.bytes(.canonical)
  }
}
