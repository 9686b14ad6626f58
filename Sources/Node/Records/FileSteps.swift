import System
import Glibc

/// A change to the file system that is about to happen.
public struct FileStep: Sendable, Equatable {
  public enum Operation: String, Sendable {
    case makeDirectory, create, write, append, sync, rename, remove
  }

  public var operation: Operation
  public var path: String
  /// For a rename: the previous name.
  public var origin: String?
}

/// Called before each change to the file system, by tests that kill the process there.
public typealias FaultPoint = @Sendable (FileStep) -> Void

/// The registry's changes to the file system, each made of single system calls.
package struct FileSteps: Sendable {
  let before: FaultPoint?

  package init(before: FaultPoint?) { self.before = before }

  package func announce(_ operation: FileStep.Operation, _ path: String, from origin: String? = nil) {
    before?(FileStep(operation: operation, path: path, origin: origin))
  }

  /// Creates a folder that only its owner can access. Does nothing if it exists.
  package func makeDirectory(_ path: String) throws(SystemError) {
    announce(.makeDirectory, path)
    try Files.makeDirectory(path, mode: 0o700)
  }

  /// Writes and syncs a file; its name is durable once its folder is synced.
  package func write(_ path: String, _ bytes: [UInt8]) throws(SystemError) {
    announce(.create, path)
    let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
    do throws(SystemError) {
      announce(.write, path)
      try file.writeAll(bytes)
      announce(.sync, path)
      if fsync(file.raw) != 0 { throw SystemError("fsync", errno: errno) }
    } catch {
      throw SystemError(error.call, path, errno: error.errno)
    }
  }

  /// Appends to a file whose length is `offset`. Not synced.
  package func append(_ path: String, _ bytes: ArraySlice<UInt8>, at offset: Int) throws(SystemError) {
    announce(.append, path)
    let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT, mode: 0o600)
    do throws(SystemError) {
      if lseek(file.raw, off_t(offset), SEEK_SET) < 0 { throw SystemError("lseek", errno: errno) }
      try file.writeAll(bytes)
    } catch {
      // Removes a partial write, so that the length covers only complete data.
      _ = ftruncate(file.raw, off_t(offset))
      throw SystemError(error.call, path, errno: error.errno)
    }
  }

  /// Syncs the names in a folder.
  package func sync(directory path: String) throws(SystemError) {
    announce(.sync, path)
    try Files.sync(directory: path)
  }

  package func rename(_ from: String, _ to: String) throws(SystemError) {
    announce(.rename, to, from: from)
    if Glibc.rename(from, to) != 0 { throw SystemError("rename", to, errno: errno) }
  }

  /// Replaces a file atomically and durably.
  package func replace(_ path: String, _ bytes: [UInt8], in directory: String) throws(SystemError) {
    let new = path + ".new"
    do throws(SystemError) {
      try write(new, bytes)
      try rename(new, path)
    } catch {
      unlink(new)
      throw error
    }
    try sync(directory: directory)
  }

  /// Deletes a file or a folder with its contents; never follows links. Missing files are ignored.
  package func removeTree(_ path: String) throws(SystemError) {
    var status = stat()
    guard lstat(path, &status) == 0 else { return }
    let isDirectory = status.st_mode & S_IFMT == S_IFDIR
    if isDirectory { for name in try Files.names(in: path).sorted() { try removeTree("\(path)/\(name)") } }
    announce(.remove, path)
    if isDirectory {
      if rmdir(path) != 0, errno != ENOENT { throw SystemError("rmdir", path, errno: errno) }
    } else if unlink(path) != 0, errno != ENOENT {
      throw SystemError("unlink", path, errno: errno)
    }
  }
}

extension Files {
  /// Reads a file of at most `limit` bytes; EFBIG if it is longer.
  package static func readWhole(_ path: String, limit: Int) throws(SystemError) -> [UInt8] {
    let bytes = try read(path, limit: limit + 1)
    guard bytes.count <= limit else { throw SystemError("read", path, errno: EFBIG) }
    return bytes
  }

  /// Length of a regular file; `nil` if there is none.
  package static func length(_ path: String) -> Int? {
    var status = stat()
    guard lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return Int(status.st_size)
  }
}
