import Archive
import Glibc
import JSON
import Model
import System

extension ImageStore {
  /// Loads images from a file or folder of this machine: what `docker save` writes, an OCI image layout, or a root file
  /// system. Files are tar archives, also compressed with gzip or zstd.
  ///
  /// - Parameter name: which image to return; if the archive does not have it, the first one gets this name. `nil`: the
  ///   first one. Images get the names that the archive states, otherwise that of the file.
  public func load(
    from path: String, name: String? = nil, owner: String,
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in }
  ) async throws(ImageError) -> StoredImage {
    let wanted = try name.map { name throws(ImageError) in try ImageReference(name) }
    let file = ImageLayout.name(fromFile: path)
    do throws(ImageError) {
      if Files.isDirectory(path) { return try await load(folder: path, wanted, file, owner, progress) }
      return try await load(wanted, file, owner) { feeder throws(ImageError) in
        try await feeder.write(file: path, ProgressTally(layers: 0, bytesTotal: Files.size(path), progress))
      }
    } catch { throw error.about(path) }
  }

  /// The same for an archive that arrives piece by piece. It is unpacked meanwhile, and not kept.
  ///
  /// - Parameters:
  ///   - fileName: of the archive, for images without a name.
  ///   - next: gives the next bytes; `nil` at the end.
  public func load(
    name: String? = nil, fileName: String? = nil, owner: String,
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in },
    next: @escaping @Sendable () async throws -> [UInt8]?
  ) async throws(ImageError) -> StoredImage {
    let wanted = try name.map { name throws(ImageError) in try ImageReference(name) }
    let tally = ProgressTally(layers: 0, bytesTotal: nil, progress)
    return try await load(wanted, fileName.flatMap(ImageLayout.name), owner) { feeder throws(ImageError) in
      while true {
        let bytes: [UInt8]?
        do { bytes = try await next() } catch {
          throw Task.isCancelled ? .cancelled : ImageError(.unavailable, "the upload was interrupted: \(error)")
        }
        guard let bytes else { return }
        tally.add(bytes.count)
        try await feeder.write(bytes[...])
      }
    }
  }

  // MARK: Archives

  private func load(
    _ wanted: ImageReference?, _ file: ImageReference?, _ owner: String,
    _ feed: (StreamFeeder) async throws(ImageError) -> Void
  ) async throws(ImageError) -> StoredImage {
    let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
    let result: Result<StoredImage, ImageError>
    do throws(ImageError) {
      let image = try await importing(owner) { id throws(ImageError) in
        let archive = try await StreamFeeder.run(Unpacker(.archive, into: folder, store, id), feed: feed)
        var images = try archive.images.map { image throws(ImageError) in try image.checked(among: archive.layers) }
        for layer in archive.layers {
          let name = StoreFolder.digits(layer.contents.digest)
          if let folder = layer.folder, !name.isEmpty {
            try await self.writer.adopt(folder, as: name, layer.contents, id)
          } else if !store.state.withLock({ $0.keepOwn(name, id) }) {
            throw LoadedArchive.invalidResult
          }
        }
        if images.isEmpty { images = archive.layers.map { .init(rootFileSystem: $0.contents.digest) } }
        return try await self.register(images, wanted, file, owner, id)
      }
      result = .success(image)
    } catch { result = .failure(error) }
    await delete([folder])
    return try result.get()
  }

  /// Adds images whose layers are in place. Returns the wanted or first one.
  private func register(
    _ images: [ImageLayout.Image], _ wanted: ImageReference?, _ file: ImageReference?, _ owner: String, _ id: Int
  ) async throws(ImageError) -> StoredImage {
    var references = images.map { ImageLayout.references($0.names, file: file) }
    var chosen = 0
    if let wanted {
      chosen = references.firstIndex { $0.contains(wanted) } ?? 0
      if !references[chosen].contains(wanted) { references[chosen] = [wanted] }
    } else if references[0].isEmpty, let file {
      references[0] = [file]
    }
    var stored: [StoredImage] = []
    for (image, names) in zip(images, references) {
      let entry = ImportedImage(
        digest: image.digest, names: Dictionary(names.map { ($0.description, image.digest) }) { first, _ in first },
        configurationDigest: image.configurationDigest, configurationBytes: image.configurationBytes,
        document: image.document)
      stored.append(try await register(entry, owner, id))
    }
    return stored[chosen]
  }

  // MARK: Folders

  private func load(
    folder: String, _ wanted: ImageReference?, _ file: ImageReference?, _ owner: String,
    _ progress: @escaping @Sendable (ImageProgress) -> Void
  ) async throws(ImageError) -> StoredImage {
    guard ["index.json", "manifest.json"].contains(where: { Files.exists("\(folder)/\($0)") }) else {
      return try await load(rootFileSystem: folder, wanted, file, owner)
    }
    let images = try ImageLayout.images { name throws(ImageError) in
      let path = "\(folder)/\(name)"
      // Names come from documents.
      guard TreePath(Array(name.utf8)) != nil, Files.exists(path) else { return nil }
      return try withDisk { () throws(SystemError) in try Files.read(path, limit: Limits.configurationBytesMax + 1) }
    }
    let files = images.flatMap { image in Array(zip(image.files, image.document.layers)) }
    let sizes = files.map { Files.size("\(folder)/\($0.0)") ?? 0 }
    let tally = ProgressTally(layers: files.count, bytesTotal: sizes.reduce(0, +), progress)
    return try await importing(owner) { id throws(ImageError) in
      for ((file, digest), size) in zip(files, sizes) {
        let path = "\(folder)/\(file)"
        guard TreePath(Array(file.utf8)) != nil, Files.exists(path) else {
          throw ImageError(.refused, "the layer \(String(showing: file.utf8)) is missing")
        }
        let blob = file.hasPrefix("blobs/sha256/") ? "sha256:\(file.dropFirst("blobs/sha256/".count))" : nil
        let isNew = try await self.obtain(digest, blob: blob, id) { feeder throws(ImageError) in
          try await feeder.write(file: path, tally)
        }
        tally.finishLayer(skipped: isNew ? 0 : size)
      }
      return try await self.register(images, wanted, file, owner, id)
    }
  }

  /// Makes a layer of a folder, through an archive that is never stored.
  private func load(
    rootFileSystem path: String, _ wanted: ImageReference?, _ file: ImageReference?, _ owner: String
  ) async throws(ImageError) -> StoredImage {
    let folder = try withDisk { () throws(SystemError) in try store.folder.makeTemporary() }
    let result = await Thread.run(name: "image-folder") { () -> Result<LayerContents, ImageError> in
      do throws(ImageError) {
        let stream = try DecodingStream("image-layer", isHashed: false) { content throws(ImageError) in
          try LayerWriter.unpack(content, into: LayerPlace(folder: folder) { _ in })
        }
        defer { stream.cancel() }
        try stream.write(archiveOf: path)
        return .success(try stream.finish().output)
      } catch { return .failure(error) }
    }
    do throws(ImageError) {
      let contents = try result.get()
      return try await importing(owner) { id throws(ImageError) in
        try await self.writer.adopt(folder, as: StoreFolder.digits(contents.digest), contents, id)
        try await store.reserve(0, id)
        return try await self.register([ImageLayout.Image(rootFileSystem: contents.digest)], wanted, file, owner, id)
      }
    } catch {
      await delete([folder])
      throw error
    }
  }
}

extension DecodingStream {
  /// Writes a folder as a tar archive.
  fileprivate func write(archiveOf folder: String) throws(ImageError) {
    var failure: ImageError?
    do throws(TarError) {
      try FolderArchive.write(folder) { bytes in
        do throws(ImageError) { try self.write(bytes) } catch { failure = error }
        return failure == nil
      }
    } catch {
      throw failure ?? ImageError(.storage, "\(error)")
    }
  }
}

extension ImageLayout.Image {
  /// An image of one layer that says nothing but for which machine it is.
  fileprivate init(rootFileSystem digest: String) {
    let platform = Platform.current
    let json: JSON = [
      "architecture": .string(platform.architecture), "os": .string(platform.os),
      "rootfs": ["type": "layers", "diff_ids": [.string(digest)]],
    ]
    var configuration = ImageConfiguration()
    (configuration.architecture, configuration.os) = (platform.architecture, platform.os)
    let bytes = json.bytes()
    self.init(
      names: [], digest: JSON.digest(bytes), configurationDigest: JSON.digest(bytes), configurationBytes: bytes,
      document: ImageDocument(configuration: configuration, layers: [digest]), files: [])
  }
}

extension Files {
  /// `nil` if there is no such file.
  fileprivate static func size(_ path: String) -> Int? {
    var status = stat()
    return stat(path, &status) == 0 ? Int(status.st_size) : nil
  }
}
