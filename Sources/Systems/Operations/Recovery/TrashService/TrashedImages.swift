import Images
import JSON
import Model
import System

/// The images that entries of the trash need. They stay in the image store, since they share their layers.
struct TrashedImages: Sendable {
  /// The kind of an entry that consists only of an image.
  static let kind = "Image"

  let store: ImageStore

  /// Returns the name under which an entry holds its image in the store.
  static func holder(_ entry: TrashEntry) -> String {
    (entry.isImage ? ImageStore.deletedPrefix : ImageStore.trashPrefix) + entry.uid
  }

  /// Returns the entry's image, or `nil` if it has none or the image was pruned.
  func image(of entry: TrashEntry) -> StoredImage? {
    store.heldImage(of: Self.holder(entry)).flatMap { try? store.image($0, owner: entry.resource.metadata.owner) }
  }

  /// Keeps an image for an entry. If the image is lost this does nothing, since the files written over it are still
  /// worth keeping. It blocks.
  func hold(_ digest: String, for entry: TrashEntry) throws {
    guard let image = try? store.image(digest, owner: entry.resource.metadata.owner) else { return }
    try store.hold(image, by: Self.holder(entry))
    try store.sync(holder: Self.holder(entry))
  }

  /// Releases an entry's image, and removes a deleted image that has no names.
  func release(_ entry: TrashEntry) async throws {
    guard let image = image(of: entry) else { return }
    store.release(Self.holder(entry))
    if entry.isImage, image.names.isEmpty { try await store.remove(image.digest, owner: image.owner) }
  }

  /// Releases the holds that have no entry. They remain after a crash, or after a restore of the node, which brings
  /// back no trash.
  func releaseAll(except uids: Set<String>) {
    for holder in store.holders where holder.hasPrefix(ImageStore.trashPrefix) {
      let uid = holder.trimmingPrefix(ImageStore.deletedPrefix).trimmingPrefix(ImageStore.trashPrefix)
      if !uids.contains(String(uid)) { store.release(holder) }
    }
  }

  /// Gives a deleted image its names back.
  ///
  /// - Parameter name: The new name, or `nil` for the names that the image had.
  func restore(_ entry: TrashEntry, as name: String?) async throws {
    guard let image = image(of: entry) else { throw APIError(.notFound, "the image has been pruned") }
    let names = try (name.map { [$0] } ?? entry.resource.spec["names"].words).map { text in
      guard let reference = try? ImageReference(text) else {
        throw APIError.invalid("name", "is not a valid image name", accepted: "such as web:1.2")
      }
      if let other = try? store.image(text, owner: image.owner), other.digest != image.digest {
        throw APIError(.alreadyExists, "another image is called \(reference.familiar); remove it, or use --as NAME")
      }
      return reference
    }
    try await store.name(image.digest, as: names, owner: image.owner)
    store.release(Self.holder(entry))
  }
}
