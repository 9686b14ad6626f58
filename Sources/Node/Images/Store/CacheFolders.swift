import Async
import Bytes
import Crypto
import Glibc
import Synchronization
import System

/// A folder of `RUN --mount=type=cache`, which is not deleted while this object lives.
public final class CacheFolder: Sendable {
  /// The cache folder that a build step asks for. Each combination of ID, mode, user and group has its own folder.
  public struct Request: Sendable {
    let name: String
    let isExclusive: Bool
    let mode: UInt32
    let user: UInt32
    let group: UInt32

    public init(_ id: String, isExclusive: Bool, mode: UInt32, user: UInt32, group: UInt32) {
      name = "\(mode) \(user) \(group) \(id)"
      self.isExclusive = isExclusive
      self.mode = mode
      self.user = user
      self.group = group
    }
  }

  /// The folder to mount. The lock is on its parent, which a step cannot reach.
  public let path: String
  private let lock: FileDescriptor
  /// The monitor to notify when the lock is released. It is set once the step has all of its folders; until then, no
  /// other step has seen the lock.
  fileprivate let waiters = Mutex<Monitor<Void>?>(nil)

  fileprivate init(path: String, lock: consuming FileDescriptor) {
    self.path = path
    self.lock = lock
  }

  deinit {
    // Not left to `close`: a child that is being started may have a copy of the descriptor.
    flock(lock.raw, LOCK_UN)
    waiters.withLock { $0 }?.update { _ in }
  }
}

extension ImageStore {
  private var caches: String { "\(store.folder.path)/caches" }
  /// Returns the SHA-256 digest of a text in hexadecimal, for use as the name of a folder.
  private func digits(_ text: String) -> String { Hex.encode(Digest.sha256(text.utf8)) }
  /// Returns the directory that holds the cache folders of an owner.
  func cacheFolders(of owner: String) -> String { "\(caches)/\(digits(owner))" }

  /// Finds or creates folders, in which each owner has their own files. Locks all at once or none, so that two steps
  /// cannot wait for each other.
  ///
  /// - Parameter beforeWaiting: called if another step excludes this one.
  public func lockCacheFolders(
    _ wanted: [String: CacheFolder.Request], owner: String, isolation: isolated (any Actor)? = #isolation,
    beforeWaiting: () async throws -> Void
  ) async throws -> [String: CacheFolder] {
    @Sendable func attempt(_: inout Void) throws -> [String: CacheFolder]? {
      let folders = try wanted.compactMapValues { try cacheFolder($0, owner: owner) }
      guard folders.count == wanted.count else { return nil }
      for folder in folders.values { folder.waiters.withLock { $0 = cacheLocks } }
      return folders
    }
    if wanted.isEmpty { return [:] }
    if let folders = try cacheLocks.update(attempt) { return folders }
    try await beforeWaiting()
    return try await cacheLocks.when(attempt)
  }

  /// Creates a cache folder if needed, and locks it. Returns `nil` while another step excludes this one.
  private func cacheFolder(_ wanted: CacheFolder.Request, owner: String) throws(ImageError) -> CacheFolder? {
    let folder = "\(cacheFolders(of: owner))/\(digits(wanted.name))"
    return try withDisk { () throws(SystemError) in
      try Files.makeDirectories(folder, mode: 0o700)
      let lock = try FileDescriptor.directory(folder)
      var locked = stat()
      var present = stat()
      // It may have been moved away for deletion meanwhile.
      guard flock(lock.raw, (wanted.isExclusive ? LOCK_EX : LOCK_SH) | LOCK_NB) == 0, fstat(lock.raw, &locked) == 0,
        stat(folder, &present) == 0, locked.st_ino == present.st_ino
      else { return nil }
      futimens(lock.raw, nil)
      let files = "\(folder)/files"
      if try Files.makeDirectory(files, mode: 0o700) {
        guard geteuid() != 0 || chown(files, wanted.user, wanted.group) == 0, chmod(files, wanted.mode) == 0 else {
          throw SystemError("chown", files, errno: errno)
        }
      }
      return CacheFolder(path: files, lock: lock)
    }
  }

  /// Deletes cache folders, except those in use.
  ///
  /// - Parameters:
  ///   - owner: The owner of the folders, or `nil` for all owners.
  ///   - keeps: Returns whether to keep a folder. It is called for the most recently used first, and may block.
  /// - Returns: Whether any folder was deleted.
  @discardableResult
  public func removeCacheFolders(owner: String?, keeps: @escaping @Sendable (String) -> Bool = { _ in false }) async
    -> Bool
  {
    let unused = await Thread.run(name: "image-caches") { [self] () -> [String] in
      // Before the first build there is no folder.
      let owners = owner.map { [digits($0)] } ?? (try? Files.names(in: caches)) ?? []
      let folders = owners.flatMap { owner in
        ((try? Files.names(in: "\(caches)/\(owner)")) ?? []).map { name -> (usedAt: Int, path: String) in
          var status = stat()
          stat("\(caches)/\(owner)/\(name)", &status)
          return (status.st_mtim.tv_sec, "\(caches)/\(owner)/\(name)")
        }
      }
      return folders.sorted(by: >).compactMap { _, path in
        let trash = store.folder.temporaryName()
        guard let lock = try? FileDescriptor.directory(path), flock(lock.raw, LOCK_EX | LOCK_NB) == 0 else {
          return nil
        }
        defer {
          flock(lock.raw, LOCK_UN)
          withExtendedLifetime(lock) {}
          cacheLocks.update { _ in }
        }
        return !keeps("\(path)/files") && rename(path, trash) == 0 ? trash : nil
      }
    }
    await delete(unused)
    return !unused.isEmpty
  }
}
