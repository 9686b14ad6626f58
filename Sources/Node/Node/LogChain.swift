import Glibc
import System

/// The files of one log, which its writer may rotate at any moment.
///
/// A rotation changes the number in the name of each file, but not its inode. So files are told apart by their inodes.
struct LogChain {
  /// The number of times that a listing or an opening is repeated while rotations keep interfering.
  private static let attemptsMax = 100

  struct File: Equatable {
    let number: Int
    let inode: UInt64
  }

  let process: String
  let directory: String

  /// Returns the files from the oldest to the current one.
  func files() -> [File] {
    // A listing can miss a file that is being renamed, so it counts only if the next one is equal.
    var files = listFiles()
    for _ in 0..<Self.attemptsMax {
      let again = listFiles()
      if again == files { break }
      files = again
    }
    return files
  }

  /// Opens the file that `choose` picks from the list of files. It picks again if a rotation comes in between.
  ///
  /// - Returns: `nil` if it picks none, or if the file cannot be opened.
  func open(choose: ([File]) -> File?) -> FileDescriptor? {
    var failed: File?
    for _ in 0..<Self.attemptsMax {
      guard let chosen = choose(files()), chosen != failed else { return nil }
      if let opened = try? FileDescriptor.open(LogFiles.path(process, chosen.number, in: directory)) {
        if Self.inode(of: opened.raw) == chosen.inode { return opened }
      }
      failed = chosen
    }
    return nil
  }

  /// Returns the file that was written after the one with this inode, or the oldest if that one has been deleted.
  static func file(after inode: UInt64, in files: [File]) -> File? {
    guard let index = files.firstIndex(where: { $0.inode == inode }) else { return files.first }
    return files.dropFirst(index + 1).first
  }

  /// Returns the file that was written before the one with this inode.
  static func file(before inode: UInt64, in files: [File]) -> File? {
    files.firstIndex { $0.inode == inode }.flatMap { files[..<$0].last }
  }

  /// Returns the inode of an open file, or 0 for an invalid descriptor.
  static func inode(of descriptor: Int32) -> UInt64 {
    var status = stat()
    return fstat(descriptor, &status) == 0 ? UInt64(status.st_ino) : 0
  }

  /// Lists the files once. It leaves out a dangling link, which exists while another program rotates the file that it
  /// points to.
  private func listFiles() -> [File] {
    LogFiles.chain(process, in: directory).compactMap { number in
      var status = stat()
      guard stat(LogFiles.path(process, number, in: directory), &status) == 0 else { return nil }
      return File(number: number, inode: UInt64(status.st_ino))
    }
  }
}
