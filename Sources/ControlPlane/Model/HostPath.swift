import Glibc

/// A file or directory that exists on the node.
public struct HostPath: Sendable, Equatable {
  /// The path with all symbolic links resolved.
  public var real: String
  /// A regular file or directory that every account of the node can read, including all parent directories.
  public var isPublic: Bool

  public init(real: String, isPublic: Bool) {
    self.real = real
    self.isPublic = isPublic
  }
}

extension HostPath {
  /// Looks up a file or directory. All accounts must have access to every parent directory; devices, sockets and pipes
  /// are never public, since a read-only mount does not prevent writing to them.
  public init?(at path: String) {
    guard let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    let real = String(cString: resolved)
    var isPublic = true
    var current = "/"
    var parts = real.split(separator: "/")[...]
    while true {
      var status = stat()
      guard lstat(current, &status) == 0 else { return nil }
      let isFolder = status.st_mode & S_IFMT == S_IFDIR
      let needed = parts.isEmpty ? (isFolder ? S_IROTH | S_IXOTH : S_IROTH) : S_IXOTH
      if status.st_mode & needed != needed || !(isFolder || status.st_mode & S_IFMT == S_IFREG) { isPublic = false }
      guard let next = parts.popFirst() else { break }
      current += current == "/" ? String(next) : "/\(next)"
    }
    self.init(real: real, isPublic: isPublic)
  }

  /// The path with its symbolic links resolved; `nil` if it is missing, or if another account than the daemon's or root
  /// could have changed one of the links.
  static func resolvingProtectedLinks(_ path: String) -> String? {
    var real: [Substring] = []
    var pending = Array(path.split(separator: "/").reversed())
    var isProtected = true
    var linkCount = 0
    while let part = pending.popLast() {
      if part == ".." { _ = real.popLast() }
      if part == ".." || part == "." { continue }
      let next = "/" + (real + [part]).joined(separator: "/")
      var status = stat()
      guard lstat(next, &status) == 0 else { return nil }
      if status.st_uid != 0, status.st_uid != geteuid() { isProtected = false }
      guard status.st_mode & S_IFMT == S_IFLNK else {
        if status.st_mode & (S_IWGRP | S_IWOTH) != 0, status.st_mode & S_ISVTX == 0 { isProtected = false }
        real.append(part)
        continue
      }
      var target = [CChar](repeating: 0, count: Int(PATH_MAX))
      let count = readlink(next, &target, Int(PATH_MAX))
      linkCount += 1
      guard isProtected, count > 0, linkCount <= 40 else { return nil }
      let text = String(decoding: target[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
      if text.hasPrefix("/") { real = [] }
      pending += text.split(separator: "/").reversed()
    }
    return "/" + real.joined(separator: "/")
  }
}
