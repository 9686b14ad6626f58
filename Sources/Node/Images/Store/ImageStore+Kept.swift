import Model
import System

/// Keeps snapshots across a reboot, and images in the trash.
extension ImageStore {
  /// The file with which a holder marks its snapshot as data. The store never removes such a snapshot as a leftover.
  public static let snapshotRecord = "record"
  /// The prefix of the holders that keep an image for the trash. The ID of the trash entry follows it.
  public static let trashPrefix = "trash-"
  /// The prefix of those holders when the image itself was deleted.
  public static let deletedPrefix = trashPrefix + "image-"

  /// Returns the path of a holder's snapshot, which need not exist.
  public static func snapshot(of holder: String, in directory: String) -> String {
    StoreFolder(path: directory).snapshot(of: holder)
  }

  /// Returns the digest of the image that a holder holds.
  public func heldImage(of holder: String) -> String? { hold(of: holder)?.digest }

  private func hold(of holder: String) -> Hold? { store.state.withLock { $0.holds.holds(of: holder).first } }

  /// Flushes the hold of a holder that has one image, and the folder of its snapshot, so that they survive a power cut.
  /// It blocks.
  public func sync(holder: String) throws(SystemError) {
    if let hold = hold(of: holder) { try store.folder.add(hold, isDurable: true) }
    try Files.sync(directory: store.folder.snapshots)
  }

  /// Whether the image exists only because the trash holds it.
  public func isDeleted(_ image: StoredImage) -> Bool {
    guard image.names.isEmpty else { return false }
    return store.state.withLock {
      let holders = $0.holds.holders(of: image.digest, owner: ExactString(image.owner))
      return !holders.isEmpty && holders.allSatisfy { $0.text.hasPrefix(Self.trashPrefix) }
    }
  }

  /// Adds names to an image, and removes them from any other image.
  public func name(_ digest: String, as names: [ImageReference], owner: String) async throws(ImageError) {
    try await writer.remove { state throws(ImageError) in
      var image = try state.catalog.image(digest, owner: ExactString(owner))
      for name in names { image.names[name.description] = digest }
      state.catalog.add(image, owner: ExactString(owner))
    }
  }
}
