import Archive
import Glibc
import System

/// A directory of an image as overlayfs would show it, read without mounting anything.
struct ImageDirectory {
  /// The directories of the layers that are merged, topmost first.
  private let parts: [String]

  /// As many as Linux follows in one path (path_resolution(7)).
  private static let linksMax = 40

  /// Symbolic links are followed within the image.
  ///
  /// - Returns: `nil` if the image has no directory there.
  init?(_ path: String, in layers: [String]) throws(SystemError) {
    let slash = UInt8(ascii: "/")
    var way: [(path: TreePath, layers: [String])] = [(.top, layers)]
    var rest = Array(Array(path.utf8).split(separator: slash).reversed())
    var linkCount = 0
    names: while let name = rest.popLast(), let parent = way.last {
      if name.elementsEqual("..".utf8), way.count > 1 { way.removeLast() }
      guard let path = parent.path.appending(name) else { continue }
      var found: [String] = []
      search: for layer in parent.layers {
        let tree = try FileTree(layer)
        switch try tree.kind(of: path) {
        case nil: continue
        case .folder:
          found.append(layer)
          if try tree.isOpaque(path) { break search }
        case .symbolicLink where found.isEmpty && linkCount < Self.linksMax:
          let target = try tree.target(of: path)
          if target.first == slash { way.removeLast(way.count - 1) }
          rest += target.split(separator: slash).reversed()
          linkCount += 1
          continue names
        case .symbolicLink, .whiteout, .other: break search
        }
      }
      if found.isEmpty { return nil }
      way.append((path, found))
    }
    guard let last = way.last, let text = String(validating: last.path.bytes, as: UTF8.self) else { return nil }
    parts = last.layers.map { "\($0)/\(text)" }
  }

  /// Copies it with owners, modes, links and holes.
  ///
  /// - Parameter scratch: the path for a temporary file.
  func copy(to folder: String, through scratch: String) throws {
    let trees = try parts.map { try FileTree($0) }
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 16)
    defer { buffer.deallocate() }
    // From the lowest, so that a directory ends up with the attributes that it has in the topmost.
    for index in parts.indices.reversed() {
      let file = try FileDescriptor.open(scratch, O_RDWR | O_CREAT | O_TRUNC, mode: 0o600)
      unlink(scratch)
      var failure: SystemError?
      func succeeds(_ step: () throws(SystemError) -> Bool) -> Bool {
        do { return try step() } catch { failure = error }
        return false
      }
      do {
        try FolderArchive.write(parts[index]) { path in
          succeeds { () throws(SystemError) in try Self.shows(path, of: trees[index], below: trees[..<index]) }
        } to: { bytes in
          succeeds { () throws(SystemError) in
            try file.writeAll(bytes)
            return true
          }
        }
      } catch { if failure == nil { throw error } }
      if let failure { throw failure }
      lseek(file.raw, 0, SEEK_SET)
      let archive = try TarReader {
        let count = read(file.raw, buffer.baseAddress, buffer.count)
        return count > 0 ? UnsafeRawBufferPointer(rebasing: buffer[..<count]) : nil
      }
      try Extraction(into: folder, isExact: true).unpack(archive)
    }
  }

  private static func shows(
    _ path: TreePath, of layer: FileTree, below upper: ArraySlice<FileTree>
  ) throws(SystemError) -> Bool {
    let kind = try layer.kind(of: path)
    for tree in upper {
      guard let other = try tree.kind(of: path) else { continue }
      guard other == .folder, kind == .folder, try !tree.isOpaque(path) else { return false }
    }
    return kind != .whiteout
  }
}
