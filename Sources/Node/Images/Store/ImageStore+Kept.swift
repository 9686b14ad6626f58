import Model
import System

/// Snapshots that outlast a reboot, and images in the trash.
extension ImageStore {
  /// The file by which a holder marks its snapshot as data: the store never takes such a snapshot for a leftover.
  public static let snapshotRecord = "record"
  /// Of the holders that keep an image for the trash, before the id of its entry.
  public static let trashPrefix = "trash-"
  /// Likewise, where the image itself was deleted.
  public static let deletedPrefix = trashPrefix + "image-"

  /// It need not exist.
  public static func snapshot(of holder: String, in directory: String) -> String {
    StoreFolder(path: directory).snapshot(of: holder)
  }

  public func heldImage(of holder: String) -> String? { hold(of: holder)?.digest }

  private func hold(of holder: String) -> Hold? { store.state.withLock { $0.holds.holds(of: holder).first } }

  /// Makes the hold of a holder of one image, and the folder of its snapshot, outlast a power cut. Blocks.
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

  /// Gives an image further names, which other images lose.
  public func name(_ digest: String, as names: [ImageReference], owner: String) async throws(ImageError) {
    try await writer.remove { state throws(ImageError) in
      var image = try state.catalog.image(digest, owner: ExactString(owner))
      for name in names { image.names[name.description] = digest }
      state.catalog.add(image, owner: ExactString(owner))
    }
  }
}
