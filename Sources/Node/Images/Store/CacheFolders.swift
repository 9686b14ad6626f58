import Bytes
import Crypto
import Glibc
import System

/// A folder of `RUN --mount=type=cache`, which is not deleted while this object lives.
public final class CacheFolder: Sendable {
  /// What is mounted. The lock is on the folder above, which a step cannot reach.
  public let path: String
  private let lock: FileDescriptor

  fileprivate init(path: String, lock: consuming FileDescriptor) {
    self.path = path
    self.lock = lock
  }
}

extension ImageStore {
  private var caches: String { "\(store.folder.path)/caches" }
  private func digits(_ text: String) -> String { Hex.encode(Digest.sha256(text.utf8)) }
  func cacheFolders(of owner: String) -> String { "\(caches)/\(digits(owner))" }

  /// Finds or creates a folder, in which each owner has their own files.
  ///
  /// - Returns: `nil` while another step excludes this one.
  public func cacheFolder(
    _ id: String, owner: String, isExclusive: Bool, mode: UInt32, user: UInt32, group: UInt32
  ) throws(ImageError) -> CacheFolder? {
    let folder = "\(cacheFolders(of: owner))/\(digits("\(mode) \(user) \(group) \(id)"))"
    return try withDisk { () throws(SystemError) in
      try Files.makeDirectories(folder, mode: 0o700)
      let lock = try FileDescriptor.directory(folder)
      var (locked, present) = (stat(), stat())
      // It may have been moved away for deletion meanwhile.
      guard flock(lock.raw, (isExclusive ? LOCK_EX : LOCK_SH) | LOCK_NB) == 0, fstat(lock.raw, &locked) == 0,
        stat(folder, &present) == 0, locked.st_ino == present.st_ino
      else { return nil }
      futimens(lock.raw, nil)
      let files = "\(folder)/files"
      if try Files.makeDirectory(files, mode: 0o700) {
        guard geteuid() != 0 || chown(files, user, group) == 0, chmod(files, mode) == 0 else {
          throw SystemError("chown", files, errno: errno)
        }
      }
      return CacheFolder(path: files, lock: lock)
    }
  }

  /// Deletes such folders, except those in use.
  ///
  /// - Parameters:
  ///   - owner: `nil`: of all.
  ///   - keeps: is asked for each, the last used first, on a thread that may wait.
  /// - Returns: whether it has deleted any.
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
        defer { withExtendedLifetime(lock) {} }
        return !keeps("\(path)/files") && rename(path, trash) == 0 ? trash : nil
      }
    }
    await delete(unused)
    return !unused.isEmpty
  }
}
