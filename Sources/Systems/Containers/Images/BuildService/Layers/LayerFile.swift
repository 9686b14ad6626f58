import Archive
import Glibc
import Model
import System

/// A file or folder of a stack of layers, as overlayfs would show it, without mounting anything.
///
/// Nothing writes to layers while they are read, and a path is only ever continued below a real folder. So the kernel
/// follows no symbolic link here; ``resolve(_:target:)`` follows them inside the stack.
struct LayerFile: Sendable {
  enum Kind { case file, folder, link, fifo, whiteout, other }

  /// Of the extended attributes with which overlayfs marks files (overlayfs.rst).
  static let marks = geteuid() == 0 ? "trusted.overlay." : "user.overlay."
  /// As many as Linux follows in one path.
  private static let linksMax = 40

  /// Where it is in the image.
  let place: TreePath
  /// Where it is on this machine, topmost first; several for a folder that is merged.
  private(set) var paths: [[UInt8]]
  private var status = stat()

  /// The root of a stack.
  ///
  /// - Parameter layers: folders, topmost first.
  init(layers: [String]) {
    (place, paths) = (.top, layers.map { Array($0.utf8) })
    status.st_mode = S_IFDIR | 0o755
  }

  /// - Returns: `nil` if there is no such file.
  private init?(_ path: [UInt8], place: TreePath) throws(APIError) {
    (self.place, paths) = (place, [path])
    if Self.call(path, { lstat($0, &status) }) == 0 { return }
    guard errno == ENOENT else { throw failure() }
    return nil
  }

  private static func call<Result>(_ path: [UInt8], _ body: (UnsafePointer<CChar>) -> Result) -> Result {
    (path + [0]).withUnsafeBufferPointer { bytes in
      bytes.withMemoryRebound(to: CChar.self) { $0.baseAddress.map(body) ?? body("") }
    }
  }

  private func failure() -> APIError {
    APIError(.failedPrecondition, "\(SystemError("read", "\(place)", errno: errno))")
  }

  var kind: Kind {
    switch status.st_mode & S_IFMT {
    case S_IFREG: .file
    case S_IFDIR: .folder
    case S_IFLNK: .link
    case S_IFIFO: .fifo
    case S_IFCHR where status.st_rdev == 0: .whiteout
    default: .other
    }
  }

  var size: Int { Int(status.st_size) }
  var usedBytes: Int { Int(status.st_blocks) * 512 }
  var inode: UInt64 { UInt64(status.st_ino) }
  var hasOtherNames: Bool { kind != .folder && status.st_nlink > 1 }

  // MARK: Folders

  /// What a folder has under a name; whiteouts only if they are asked for.
  func child(_ name: some Collection<UInt8>, showsWhiteouts: Bool = false) throws(APIError) -> LayerFile? {
    guard kind == .folder, let place = place.appending(ArraySlice(name)) else { return nil }
    var found: LayerFile?
    for (index, path) in paths.enumerated() {
      guard let part = try LayerFile(path + [0x2F] + name, place: place) else { continue }
      guard part.kind == .folder else { return found ?? (part.kind != .whiteout || showsWhiteouts ? part : nil) }
      if found == nil { found = part } else { found?.paths += part.paths }
      if index < paths.count - 1, try part.mark("opaque") == [UInt8(ascii: "y")] { break }
    }
    return found
  }

  /// The names in all parts of a folder, also the hidden ones, in order.
  func names() throws(APIError) -> [[UInt8]] {
    var names: Set<[UInt8]> = []
    for path in kind == .folder ? paths : [] {
      guard let stream = Self.call(path, { opendir($0) }) else { throw failure() }
      defer { closedir(stream) }
      while let entry = readdir(stream) {
        withUnsafePointer(to: &entry.pointee.d_name) { start in
          let name = UnsafeRawPointer(start).assumingMemoryBound(to: CChar.self)
          _ = names.insert(Array(UnsafeRawBufferPointer(start: name, count: strlen(name))))
        }
      }
    }
    return names.subtracting([[0x2E], [0x2E, 0x2E]]).sorted { $0.lexicographicallyPrecedes($1) }
  }

  func children() throws(APIError) -> [LayerFile] {
    try names().map { name throws(APIError) in try child(name) }.compactMap { $0 }
  }

  /// What is at a path without links.
  func file(at path: TreePath) throws(APIError) -> LayerFile? {
    var file: LayerFile? = self
    for part in path.bytes.split(separator: 0x2F) { file = try file?.child(part) }
    return file
  }

  /// What a path leads to, if this is the root.
  func file(following path: some Collection<UInt8>) throws(APIError) -> LayerFile? {
    try file(at: try Self.resolve(path) { path throws(APIError) in try file(at: path)?.target() })
  }

  /// The same place without symbolic links. As in a cell, no link leads above the root.
  ///
  /// - Parameter target: what the link at a path contains; `nil` if there is none.
  static func resolve(
    _ path: some Collection<UInt8>, target: (TreePath) throws(APIError) -> [UInt8]?
  ) throws(APIError) -> TreePath {
    var (resolved, links) = (TreePath.top, 0)
    var rest = Array(Array(path).split(separator: 0x2F).reversed())
    while let part = rest.popLast() {
      guard let next = resolved.appending(part) else {
        if part == [0x2E, 0x2E] { resolved = resolved.parent }
        continue
      }
      guard next.bytes.count < PATH_MAX else { throw APIError(.invalid, "the path \(next) is too long") }
      guard let link = try target(next) else {
        resolved = next
        continue
      }
      links += 1
      guard links <= linksMax else {
        throw APIError(.invalid, "\(String(showing: path)) passes through more than \(linksMax) symbolic links")
      }
      if link.first == 0x2F { resolved = .top }
      rest += link.split(separator: 0x2F).reversed()
    }
    return resolved
  }

  // MARK: Contents

  /// What a symbolic link contains; `nil` for other kinds.
  func target() throws(APIError) -> [UInt8]? {
    guard kind == .link else { return nil }
    var target = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = Self.call(paths[0]) { readlink($0, &target, Int(PATH_MAX)) }
    guard count >= 0 else { throw failure() }
    return target.prefix(count).map { UInt8(bitPattern: $0) }
  }

  /// Opens a file or folder.
  func open() throws(APIError) -> FileDescriptor {
    let raw = Self.call(paths[0]) { path in
      let flags = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC
      let raw = Glibc.open(path, flags)
      // Without root, the owner of a file such as /etc/shadow has to allow himself to read it.
      guard raw < 0, errno == EACCES, chmod(path, status.st_mode & 0o7777 | 0o400) == 0 else { return raw }
      defer { chmod(path, status.st_mode & 0o7777) }
      return Glibc.open(path, flags)
    }
    guard raw >= 0 else { throw failure() }
    return FileDescriptor(owning: raw)
  }

  private func extended() throws(APIError) -> [FileAttributes.ExtendedAttribute] {
    guard kind == .file || kind == .folder, !paths.isEmpty else { return [] }
    let file = try open()
    do throws(SystemError) { return try FileAttributes(of: file).extended } catch { throw failure() }
  }

  func mark(_ name: String) throws(APIError) -> [UInt8]? {
    try extended().first { $0.name == Self.marks + name }?.value
  }

  /// As a layer has them. A daemon without root is user 0 of its cells.
  func attributes() throws(APIError) -> FileAttributes {
    let kept = try extended().compactMap { attribute -> FileAttributes.ExtendedAttribute? in
      guard attribute.name == "security.capability" else {
        return attribute.name.hasPrefix("user.") && !attribute.name.hasPrefix("user.overlay.") ? attribute : nil
      }
      // Version 3 ends with the node's id of the cell's root, and holds for no other (capabilities(7)).
      guard attribute.value.count == 24 else { return attribute }
      return .init(name: attribute.name, value: attribute.value[..<3] + [2] + attribute.value[4..<20])
    }
    let isRoot = geteuid() == 0
    return FileAttributes(
      mode: status.st_mode & 0o7777, user: isRoot ? status.st_uid : 0, group: isRoot ? status.st_gid : 0,
      seconds: Int64(status.st_mtim.tv_sec), extended: kept.sorted { $0.name < $1.name })
  }
}
