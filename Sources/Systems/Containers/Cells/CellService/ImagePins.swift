import ContainersSchema
import Images
import Logging
import Model
import Store
import Synchronization

/// Remembers which image a tag named when a resource first used it, and keeps that image in the store even after the
/// tag has moved. Each pin is a holder in the image store, so it survives a restart of the daemon.
final class ImagePins: Sendable {
  static let holderPrefix = "pin/"
  /// The annotation on a replica's cell that holds `NAME@DIGEST` of its revision's image.
  static let annotation = "aether/image"

  let images: ImageStore
  private let kind: String
  /// The keys of each resource's pins, by its uid.
  private let keys: Mutex<[String: Set<String>]>
  private let logger = Logger("cells")

  init(_ images: ImageStore, kind: String) {
    self.images = images
    self.kind = kind
    var found: [String: Set<String>] = [:]
    for holder in images.holders where holder.hasPrefix("\(Self.holderPrefix)\(kind)/") {
      let parts = holder.split(separator: "/", maxSplits: 3).map(String.init)
      if parts.count == 4 { found[parts[2], default: []].insert(parts[3]) }
    }
    keys = Mutex(found)
  }

  /// Returns the name under which a pin holds its image in the store.
  func holder(_ key: String, of uid: String) -> String { "\(Self.holderPrefix)\(kind)/\(uid)/\(key)" }

  func has(_ key: String, of uid: String) -> Bool { keys.withLock { $0[uid]?.contains(key) == true } }

  func keys(of uid: String) -> Set<String> { keys.withLock { $0[uid] ?? [] } }

  func digest(_ key: String, of uid: String) -> String? {
    has(key, of: uid) ? images.heldImage(of: holder(key, of: uid)) : nil
  }

  /// Pins an image under a key. It does nothing if the key already has an image, or if this node lacks the image.
  ///
  /// - Parameter name: A tag or a digest.
  func pin(_ name: String, owner: String, as key: String, of uid: String) {
    guard let image = try? images.image(name, owner: owner) else { return }
    keys.withLock { keys in
      guard keys[uid]?.contains(key) != true else { return }
      do {
        try images.hold(image, by: holder(key, of: uid))
        keys[uid, default: []].insert(key)
      } catch { logger.warning("cannot pin an image", ["image": .string(name), "error": .init(error)]) }
    }
  }

  func release(of uid: String, except isNeeded: (_ key: String) -> Bool = { _ in false }) {
    keys.withLock { keys in
      for key in keys[uid] ?? [] where !isNeeded(key) {
        images.release(holder(key, of: uid))
        keys[uid]?.remove(key)
      }
      if keys[uid]?.isEmpty == true { keys[uid] = nil }
    }
  }

  /// Releases the pins of deleted resources, and the pins that other resources no longer need, until the task is
  /// cancelled.
  ///
  /// - Parameter onChange: Receives each changed resource before its pins are released.
  func follow(
    _ store: ResourceStore, needs: (Resource, _ key: String) -> Bool = { _, _ in true },
    onChange: (Resource) -> Void = { _ in }
  ) async {
    await store.follow(ChangeFilter(kind: kind), logger: logger) {
      var gone = keys.withLock { Set($0.keys) }
      if gone.isEmpty { return }
      for resource in try await store.all(kind: kind) {
        gone.remove(resource.metadata.uid)
        release(of: resource.metadata.uid) { needs(resource, $0) }
      }
      for uid in gone { release(of: uid) }
    } take: { changes in
      for change in changes {
        if change.type != .deleted { onChange(change.resource) }
        release(of: change.resource.metadata.uid) { change.type != .deleted && needs(change.resource, $0) }
      }
    }
  }
}

extension Typed<V1.Cell> {
  /// The name of the cell's image, or `nil` if it has none or names it by digest.
  var imageTag: String? {
    spec.root.image.flatMap {
      $0.contains("@") || $0.hasPrefix("sha256:") || $0.allSatisfy(\.isHexDigit) ? nil : $0
    }
  }

  /// The digest of the image that a replica's cell was given by its revision.
  var pinnedImage: String? {
    guard let pin = metadata.annotations[ImagePins.annotation], untyped.replicated != nil, let tag = imageTag,
      pin.hasPrefix(tag + "@sha256:")
    else { return nil }
    return String(pin.dropFirst(tag.count + 1))
  }
}
