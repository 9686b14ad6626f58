import Glibc
import Images
import Synchronization

/// Archives that were loaded from this machine, so that an unchanged one is not read again.
final class LoadedFiles: Sendable {
  private struct Request: Hashable { var owner, path: String, name: String? }
  /// What changes when a file is written.
  private struct Stamp: Equatable {
    var device: UInt64, node: UInt64, size: Int64, seconds: Int, nanoseconds: Int

    /// - Returns: `nil` for a root file system, which has no file that tells of every change.
    init?(_ path: String) {
      var status = stat()
      guard stat(path, &status) == 0 else { return nil }
      if status.st_mode & S_IFMT == S_IFDIR {
        guard stat("\(path)/index.json", &status) == 0 else { return nil }
      }
      (device, node, size) = (UInt64(status.st_dev), UInt64(status.st_ino), Int64(status.st_size))
      (seconds, nanoseconds) = (status.st_ctim.tv_sec, status.st_ctim.tv_nsec)
    }
  }
  private let digests = Mutex<[Request: (stamp: Stamp, digest: String, names: [String])]>([:])

  func load(
    _ path: String, name: String?, owner: String, into store: ImageStore
  ) async throws(ImageError) -> StoredImage {
    let request = Request(owner: owner, path: path, name: name)
    let stamp = Stamp(path)
    if let stamp, let known = digests.withLock({ $0[request] }), known.stamp == stamp,
      let image = try? store.image(known.digest, owner: owner), image.names == known.names
    {
      return image
    }
    let image = try await store.load(from: path, name: name, owner: owner)
    if let stamp { digests.withLock { $0[request] = (stamp, image.digest, image.names) } }
    return image
  }
}
