import CMachines
import Crypto
import Glibc
import Hypervisors
import System

/// Disks and memory files, of which only the written parts take space and time.
enum SparseFile {
  /// Replaces what is at `path`, without changing other links to that.
  @discardableResult
  static func create(_ path: String, bytes: Int64, mode: mode_t) throws -> FileDescriptor {
    unlink(path)
    let file = try FileDescriptor.open(path, O_RDWR | O_CREAT | O_EXCL)
    // ext4 starts to write a file to the disk when it is closed, if it has been truncated to nothing (auto_da_alloc).
    guard fchmod(file.raw, mode) == 0, bytes == 0 || ftruncate(file.raw, Int(bytes)) == 0 else {
      throw SystemError("create", path, errno: errno)
    }
    return file
  }

  /// A hypervisor may have put a link or a pipe in the place of what it saves.
  static func open(_ path: String) throws -> FileDescriptor {
    let file = try FileDescriptor.open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
    var status = stat()
    guard fstat(file.raw, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
      throw MachineError("\(path) is not a regular file")
    }
    return file
  }

  static func copy(_ source: String, to target: String, mode: mode_t) throws {
    let from = try open(source)
    let to = try create(target, bytes: Int64(lseek(from.raw, 0, SEEK_END)), mode: mode)
    for range in try extents(from) {
      let status = cmachines_copy(from.raw, to.raw, Int64(range.lowerBound), Int64(range.count))
      if status < 0 { throw SystemError("write", target, errno: -status) }
    }
  }

  /// For a file that is mapped: with a full disk, writing to a hole would kill the process.
  static func reserve(_ path: String) throws {
    let file = try FileDescriptor.open(path, O_RDWR)
    let error = posix_fallocate(file.raw, 0, status(path).st_size)
    if error != 0 { throw SystemError("reserve space for", path, errno: error) }
  }

  static func link(_ source: String, to target: String) throws {
    unlink(target)
    if Glibc.link(source, target) != 0 { throw SystemError("link", source, errno: errno) }
  }

  /// - Parameter evicts: whether to drop it from the page cache afterwards.
  static func sync(_ path: String, evicts: Bool = false) throws {
    let file = try open(path)
    if fsync(file.raw) != 0 { throw SystemError("write", path, errno: errno) }
    if evicts { posix_fadvise(file.raw, 0, 0, POSIX_FADV_DONTNEED) }
  }

  /// Starts to read a file into the page cache.
  static func prefetch(_ path: String) throws {
    let file = try open(path)
    // One call reads no more than the disk's readahead window, which has this size by default.
    let stepBytes = 128 << 10
    for offset in stride(from: 0, to: lseek(file.raw, 0, SEEK_END), by: stepBytes) {
      posix_fadvise(file.raw, offset, stepBytes, POSIX_FADV_WILLNEED)
    }
  }

  /// Of the size and of the blocks that are not all zero, so that it is the same wherever a copy has its holes.
  static func digest(_ path: String) throws -> [UInt8] {
    let file = try open(path)
    let zeros = [UInt8](repeating: 0, count: 65_536)
    var digest = Digest()
    var next = 0
    digest.update("\(lseek(file.raw, 0, SEEK_END))".utf8)
    for range in try extents(file) {
      for offset in stride(
        from: max(next, range.lowerBound / zeros.count * zeros.count), to: range.upperBound, by: zeros.count)
      {
        var block = zeros
        if pread(file.raw, &block, zeros.count, offset) < 0 { throw SystemError("read", path, errno: errno) }
        next = offset + zeros.count
        if memcmp(block, zeros, zeros.count) != 0 { digest.update(Array(" \(offset) ".utf8) + block) }
      }
    }
    return digest.finish()
  }

  /// All zero if there is no such file.
  static func status(_ path: String) -> stat {
    var status = stat()
    lstat(path, &status)
    return status
  }

  static func usedBytes(_ path: String) -> Int64 { Int64(status(path).st_blocks) * 512 }

  private static func extents(_ file: borrowing FileDescriptor) throws -> [Range<Int>] {
    let (seekData, seekHole): (Int32, Int32) = (3, 4)
    var found: [Range<Int>] = []
    while case let start = lseek(file.raw, found.last?.upperBound ?? 0, seekData), start >= 0 {
      found.append(start..<max(start + 1, lseek(file.raw, start, seekHole)))
    }
    guard errno == ENXIO else { throw SystemError("seek", errno: errno) }
    return found
  }
}
