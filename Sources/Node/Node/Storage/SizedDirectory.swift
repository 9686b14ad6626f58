import Glibc
import System

/// A directory whose size the kernel limits, on any file system of the node: a sparse ext4 image, mounted through a loop
/// device that disappears with the mount.
///
/// It needs root. Every call blocks, and can be repeated after the daemon was killed in it. The new file system has a
/// `lost+found`, so cells should get a directory inside of it.
public struct SizedDirectory: Sendable {
  /// The journal alone takes 4 MiB.
  public static let bytesMin: Int64 = 16 << 20
  /// A file in ext4 cannot be much larger.
  public static let bytesMax: Int64 = 15 << 40

  /// Why this daemon cannot have any; `nil`: it can.
  public static var obstacle: String? {
    if geteuid() != 0 { return "it needs a daemon that runs as root" }
    if !Files.exists(LoopDevice.control) { return "this host has no loop devices" }
    return SystemProgram.path("mke2fs") == nil ? "the package e2fsprogs is missing" : nil
  }

  public let image: String
  /// The mount point.
  public let path: String

  /// - Parameter image: the file that holds the contents. It and `path` lie in the same directory.
  public init(image: String, path: String) {
    self.image = image
    self.path = path
  }

  public var isMounted: Bool {
    var (inner, outer) = (stat(), stat())
    return lstat(path, &inner) == 0 && stat(path + "/..", &outer) == 0 && inner.st_dev != outer.st_dev
  }

  /// Bytes in use, and those that can still be written; `nil` unless it is mounted.
  public var usage: (usedBytes: Int64, freeBytes: Int64)? {
    var status = statvfs()
    guard isMounted, statvfs(path, &status) == 0 else { return nil }
    let block = Int64(status.f_frsize)
    return (Int64(status.f_blocks - status.f_bfree) * block, Int64(status.f_bavail) * block)
  }

  /// Mounts it, unless it is mounted.
  ///
  /// - Parameter bytes: the size of the image, if there is none yet; the file system's own tables are part of it.
  public func mount(bytes: Int64) throws(SystemError) {
    if isMounted { return }
    if !Files.exists(image) { try format(bytes: max(bytes, Self.bytesMin)) }
    try Files.makeDirectory(path, mode: 0o755)
    let device = try LoopDevice(image: image)
    // The inode tables of a sparse file are zeros already.
    guard Glibc.mount(device.path, path, "ext4", UInt(MS_NOSUID | MS_NODEV), "discard,noinit_itable") == 0 else {
      throw SystemError("mount", image, errno: errno)
    }
    // It would be cleared if it were closed before the mount.
    _ = consume device
  }

  private func format(bytes: Int64) throws(SystemError) {
    let temporary = image + ".new"
    // The formatter of a daemon that was killed may still write to the earlier file, but not to this one.
    unlink(temporary)
    let file = try FileDescriptor.open(temporary, O_RDWR | O_CREAT | O_EXCL, mode: 0o600)
    defer { unlink(temporary) }
    guard ftruncate(file.raw, off_t(bytes)) == 0 else { throw SystemError("resize", image, errno: errno) }
    try SystemProgram.run(
      [
        "mke2fs", "-qF", "-t", "ext4", "-b", "4096", "-I", "256", "-i", "8192", "-m", "0", "-E",
        "lazy_itable_init=1,lazy_journal_init=1,nodiscard", "/proc/self/fd/0",
      ], input: file)
    guard fsync(file.raw) == 0, rename(temporary, image) == 0 else { throw SystemError("write", image, errno: errno) }
    try Files.sync(directory: String(image[..<(image.lastIndex(of: "/") ?? image.endIndex)]))
  }

  /// Makes it larger while it is mounted.
  ///
  /// - Throws: `EPERM` without `CAP_SYS_RESOURCE`; ``growUnmounted(to:)`` does not need that.
  public func grow(to bytes: Int64) throws(SystemError) {
    try extendImage(to: bytes)
    try LoopDevice(image: image).takeSizeOfImage()
    let top = try FileDescriptor.directory(path)
    var blocks = UInt64(bytes / 4096)
    // EXT4_IOC_RESIZE_FS of <linux/ext4.h>.
    guard ioctl(top.raw, 0x4008_6610, &blocks) == 0 else { throw SystemError("resize", image, errno: errno) }
  }

  /// Makes it larger while nothing uses it, and mounts it again.
  public func growUnmounted(to bytes: Int64) throws(SystemError) {
    try unmount()
    var failure: SystemError?
    do throws(SystemError) {
      try extendImage(to: bytes)
      // The programs inherit the lock, so that no later daemon mounts the image while they work.
      let file = try LoopDevice.lock(image)
      // 1: errors were corrected.
      try SystemProgram.run(["e2fsck", "-fp", image], input: file, accepting: [0, 1])
      try SystemProgram.run(["resize2fs", image, "\(bytes / 4096)"], input: file)
    } catch { failure = error }
    try mount(bytes: bytes)
    if let failure { throw failure }
  }

  private func extendImage(to bytes: Int64) throws(SystemError) {
    var status = stat()
    guard stat(image, &status) == 0, status.st_size >= bytes || truncate(image, off_t(bytes)) == 0 else {
      throw SystemError("resize", image, errno: errno)
    }
  }

  /// Unmounts it, if it is mounted. A supervisor that is starting has a copy of every
  /// mount for a moment, and the loop device stays until the last copy is gone.
  public func unmount() throws(SystemError) {
    guard isMounted else { return }
    guard umount2(path, Int32(MNT_DETACH | UMOUNT_NOFOLLOW)) == 0 else {
      throw SystemError("unmount", path, errno: errno)
    }
    // This removes the copies in other mount namespaces, such as of cells that mount a parent directory.
    rmdir(path)
  }

  /// Unmounts it and deletes its contents.
  public func remove() throws(SystemError) {
    try unmount()
    rmdir(path)
    for file in [image, image + ".new"] { try Files.removeTree(file) }
  }
}
