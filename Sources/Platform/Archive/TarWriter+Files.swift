import CArchive
import Glibc
import System

extension TarWriter {
  /// Adds a file with the size and the contents of an open one. Holes stay holes.
  public func add(_ entry: TarEntry, contentsOf file: borrowing FileDescriptor) throws(TarError) {
    var (entry, status) = (entry, stat())
    // Cannot fail for an open file.
    fstat(file.raw, &status)
    let size = Int64(status.st_size)
    let parts = status.st_blocks * 512 < size ? parts(of: file, size) : [0..<size]
    entry.size = size
    try add(entry, parts: parts != [0..<size] ? parts : [])
    var offset: Int64 = 0
    for part in parts {
      try write(zeros: part.lowerBound - offset)
      offset = part.lowerBound
      while offset < part.upperBound {
        let count = pread(file.raw, buffer.baseAddress, min(buffer.count, Int(part.upperBound - offset)), off_t(offset))
        if count < 0, errno == EINTR { continue }
        guard count >= 0 else { throw TarError("\(SystemError("read", String(showing: entry.name), errno: errno))") }
        // A file that became shorter is filled with zeros.
        if count == 0 { break }
        try write(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
        offset += Int64(count)
      }
    }
    try write(zeros: size - offset)
  }

  /// The parts of a file that are not holes.
  private func parts(of file: borrowing FileDescriptor, _ size: Int64) -> [Range<Int64>] {
    var parts: [Range<Int64>] = []
    var end: Int64 = 0
    while end < size {
      let start = Int64(lseek(file.raw, off_t(end), carchive_seek_data))
      guard start >= end else { break }
      end = Int64(lseek(file.raw, off_t(start), carchive_seek_hole))
      guard end > start else { return [0..<size] }
      parts.append(start..<min(end, size))
    }
    // A file that is one hole ends with an empty part, as GNU tar writes it.
    return parts.isEmpty ? [size..<size] : parts
  }

  private func write(zeros count: Int64) throws(TarError) {
    guard count > 0 else { return }
    buffer.initializeMemory(as: UInt8.self, repeating: 0)
    var rest = count
    while rest > 0 {
      let piece = min(rest, Int64(buffer.count))
      try write(UnsafeRawBufferPointer(rebasing: buffer[..<Int(piece)]))
      rest -= piece
    }
  }
}
