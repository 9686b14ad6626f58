/// The images themselves, for a system that lists, pulls and removes them for its own clients.
public protocol ImageLibrary: ImageProvider {
  var store: ImageStore { get }
  /// With the daemon's settings for registries, and an administrator's rights.
  ///
  /// - Parameter credentials: `nil`: those that the owner has declared.
  func pull(_ reference: ImageReference, owner: String, credentials: PullOptions.Credentials?) async throws(ImageError)
    -> StoredImage
}

public enum ImageHolder {
  /// Begins the holders for containers of a kubelet, which outlive their cells.
  public static let kubernetesPrefix = "kubernetes-"
}

extension ImageStore {
  /// Its folder.
  public var path: String { store.folder.path }

  /// Of the layers of all owners.
  public var size: (bytes: Int, files: Int) {
    store.state.withLock(\.catalog).layers.reduce((0, 0)) { ($0.0 + $1.byteCount, $0.1 + $1.entryCount) }
  }

  /// Where ``snapshot(for:)`` would create it.
  public func snapshotPath(of holder: String) -> String { store.folder.snapshot(of: holder) }
}
