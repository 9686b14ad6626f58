import Archive
import HTTPClient
import Model
import System

extension ImageStore {
  /// Fetches an image from its registry. If a tag still stands for the same image, that costs one small request.
  ///
  /// - Parameter progress: called about once for each megabyte.
  public func pull(
    _ reference: ImageReference, owner: String, options: PullOptions = PullOptions(),
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in }
  ) async throws(ImageError) -> StoredImage {
    if let digest = reference.bareDigest {
      if let known = try? image(digest, owner: owner) { return known }
      throw ImageError(
        .notFound,
        "there is no image \(digest), and a digest alone names no registry; to pull it, write NAME@sha256:DIGEST")
    }
    // A digest never stands for something else.
    if reference.digest != nil, options.platform == nil, let known = try? image(reference.description, owner: owner) {
      return known
    }
    let client = try sharedClient()
    let mirrors = options.mirrors[reference.registry] ?? []
    var failures: [String] = []
    for mirror in mirrors {
      let repository = Repository(reference, mirror: mirror, options: options, client: client)
      do throws(ImageError) { return try await pull(reference, owner, repository, options.platform, progress) } catch {
        // The disk is full for all of them.
        if error.kind == .cancelled || error.kind == .storage { throw error }
        failures.append("mirror \(error.about(repository.name))")
      }
    }
    let repository = Repository(reference, options: options, client: client)
    do throws(ImageError) { return try await pull(reference, owner, repository, options.platform, progress) } catch {
      let messages = [error.about(repository.name).message] + failures
      throw ImageError(error.kind, messages.joined(separator: "; "))
    }
  }

  func sharedClient() throws(ImageError) -> HTTPClient {
    let made = client.withLock { client -> Result<HTTPClient, HTTPClientError> in
      if let client { return .success(client) }
      do throws(HTTPClientError) {
        let new = try HTTPClient()
        client = new
        return .success(new)
      } catch { return .failure(error) }
    }
    do throws(HTTPClientError) { return try made.get() } catch { throw ImageError(error) }
  }

  private func pull(
    _ reference: ImageReference, _ owner: String, _ repository: Repository, _ platform: Platform?,
    _ progress: @escaping @Sendable (ImageProgress) -> Void
  ) async throws(ImageError) -> StoredImage {
    var name = reference.description
    if reference.digest == nil, platform == nil, let tag = reference.tag, let known = known(name, owner),
      try await repository.digest(of: tag) == known.source
    {
      return known.image
    }
    var (bytes, digest) = try await repository.manifest(reference.digest ?? reference.tag ?? "latest")
    var source = digest
    var manifest = try Manifest(bytes)
    var search = IndexSearch()
    while case .index(let entries) = manifest {
      (bytes, digest) = try await repository.manifest(try search.next(after: entries, for: platform ?? .current).digest)
      manifest = try Manifest(bytes)
    }
    guard case .image(let configuration, let layers) = manifest else { preconditionFailure("it is an index") }
    if platform != nil {
      name = "\(reference.registry)/\(reference.repository)@\(digest)"
      source = digest
    }
    let document = try await repository.document(configuration)
    let image = ImportedImage(
      digest: digest, names: [name: source], configurationDigest: configuration.digest, configurationBytes: document,
      document: try ImageDocument(document, layerCount: layers.count))
    let tally = ProgressTally(layers: layers.count, bytesTotal: layers.reduce(0) { $0 + $1.size }, progress)
    return try await importing(owner) { id throws(ImageError) in
      _ = try await Self.transfer(Array(zip(layers, image.document.layers))) { layer throws(ImageError) in
        try await self.fetch(layer, repository, id, tally)
      }
      return try await self.register(image, owner, id)
    }
  }

  /// An image by one of its names, and the digest that the registry gave for that name.
  func known(_ name: String, _ owner: String) -> (image: StoredImage, source: String)? {
    let (catalog, owner) = (store.state.withLock(\.catalog), ExactString(owner))
    guard let image = try? catalog.image(name, owner: owner), let source = image.names[name] else { return nil }
    return (stored(image, owner, catalog), source)
  }

  // MARK: Layers

  private static let parallelMax = 3

  private typealias RemoteLayer = (blob: Descriptor, digest: String)

  /// Runs `work` for a few layers at a time, until one fails.
  ///
  /// - Returns: the results in the order of the layers.
  static func transfer<Layer: Sendable, Value: Sendable>(
    _ layers: [Layer], _ work: @escaping @Sendable (Layer) async throws(ImageError) -> Value
  ) async throws(ImageError) -> [Value] {
    let outcome = await withTaskGroup(of: (Int, Result<Value, ImageError>).self) {
      group -> Result<[Value], ImageError> in
      var waiting = layers.indices[...]
      func startNext() {
        guard let index = waiting.popFirst() else { return }
        group.addTask {
          do throws(ImageError) { return (index, .success(try await work(layers[index]))) } catch {
            return (index, .failure(error))
          }
        }
      }
      for _ in 0..<parallelMax { startNext() }
      var values: [Int: Value] = [:]
      for await (index, result) in group {
        switch result {
        case .success(let value): values[index] = value
        case .failure(let error):
          group.cancelAll()
          return .failure(error)
        }
        startNext()
      }
      return .success(layers.indices.compactMap { values[$0] })
    }
    return try outcome.get()
  }

  private func fetch(
    _ layer: RemoteLayer, _ repository: Repository, _ id: Int, _ tally: ProgressTally
  ) async throws(ImageError) {
    let isNew = try await obtain(layer.digest, blob: layer.blob.digest, id) { feeder throws(ImageError) in
      try await repository.download(layer.blob) { bytes throws(ImageError) in
        tally.add(bytes.count)
        try await feeder.write(bytes)
      }
    }
    tally.finishLayer(skipped: isNew ? 0 : layer.blob.size)
  }
}
