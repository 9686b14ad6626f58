import Model

/// Asks registries what tags name now, without pulling.
extension ImageStore {
  /// Returns whether an image was built or imported. Such an image has no manifest that a registry could have.
  ///
  /// - Parameter name: A tag or a digest. The result is `nil` if the owner has no such image.
  public func isLocal(_ name: String, owner: String) -> Bool? {
    let catalog = store.state.withLock(\.catalog)
    guard let image = try? catalog.image(name, owner: ExactString(owner)) else { return nil }
    return image.digest == image.configurationDigest
  }

  /// Returns the digest of the image that a pull of a tag would give. For an index, that is the image for this platform.
  ///
  /// If the tag has not moved since the owner pulled it, this costs one `HEAD` request, which registries do not count as
  /// a pull.
  public func latestDigest(of reference: ImageReference, owner: String, options: PullOptions) async throws(ImageError)
    -> String
  {
    let client = try sharedClient()
    for mirror in options.mirrors[reference.registry] ?? [] {
      let repository = Repository(reference, mirror: mirror, options: options, client: client)
      if let digest = try? await latestDigest(of: reference, owner, repository) { return digest }
    }
    let repository = Repository(reference, options: options, client: client)
    do throws(ImageError) { return try await latestDigest(of: reference, owner, repository) } catch {
      throw error.about(repository.name)
    }
  }

  private func latestDigest(of reference: ImageReference, _ owner: String, _ repository: Repository)
    async throws(ImageError) -> String
  {
    let tag = reference.tag ?? "latest"
    if let known = known(reference.description, owner), try await repository.digest(of: tag) == known.source {
      return known.image.digest
    }
    var document = try await repository.manifest(tag)
    var search = IndexSearch()
    while case .index(let entries) = try Manifest(document.bytes) {
      let entry = try search.next(after: entries)
      guard entry.isNestedIndex else { return entry.digest }
      document = try await repository.manifest(entry.digest)
    }
    return document.digest
  }
}
