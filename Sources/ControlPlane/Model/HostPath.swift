import Glibc

/// A file or directory that exists on the node.
public struct HostPath: Sendable, Equatable {
  /// A symbolic link that was followed while the path was resolved.
  struct Link: Sendable, Equatable {
    /// The path of the link itself. It contains no other link.
    var path: String
    /// Whether only root and the daemon's account can replace the link.
    var isProtected: Bool
  }

  /// The path with all symbolic links resolved.
  public var real: String
  /// Whether this is a regular file or directory that every account of the node can reach and read.
  public var isPublic: Bool
  var links: [Link] = []

  public init(real: String, isPublic: Bool) {
    self.real = real
    self.isPublic = isPublic
  }

  /// Returns whether the path passes through a link inside `folder` but resolves to a place outside it.
  public func hasLink(leadingOutOf folder: String) -> Bool {
    !real.lies(in: folder) && links.contains { $0.path.lies(in: folder) }
  }
}

extension HostPath {
  /// The number of links that one lookup may follow, as in the kernel.
  private static let linksMax = 40

  /// Resolves an absolute path. Returns `nil` if the path is invalid, does not exist or has too many links.
  public init?(at path: String) {
    guard path.utf8.first == UInt8(ascii: "/"), !path.utf8.contains(0) else { return nil }
    var parts: [String] = []
    var pending = Array(path.pathParts.reversed())
    var links: [Link] = []
    var isProtected = true
    while let part = pending.popLast() {
      if part == ".." { _ = parts.popLast() }
      if part == ".." || part == "." { continue }
      let next = "/" + (parts + [part]).joined(separator: "/")
      var status = stat()
      guard lstat(next, &status) == 0 else { return nil }
      if status.st_uid != 0, status.st_uid != geteuid() { isProtected = false }
      guard status.st_mode & S_IFMT == S_IFLNK else {
        let isWritableByOthers = status.st_mode & (S_IWGRP | S_IWOTH) != 0
        let isSticky = status.st_mode & S_ISVTX != 0
        if isWritableByOthers, !isSticky { isProtected = false }
        parts.append(part)
        continue
      }
      var target = [CChar](repeating: 0, count: Int(PATH_MAX))
      let count = readlink(next, &target, Int(PATH_MAX))
      guard count > 0, links.count < Self.linksMax else { return nil }
      links.append(Link(path: next, isProtected: isProtected))
      if target[0] == CChar(UInt8(ascii: "/")) { parts = [] }
      let text = String(decoding: target[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
      pending += text.pathParts.reversed()
    }
    self.init(real: "/" + parts.joined(separator: "/"), isPublic: Self.isPublic(parts))
    self.links = links
  }

  /// Returns whether all accounts can enter every parent directory and read the file. Devices, sockets and pipes are
  /// never public, since a read-only mount does not prevent writing to them.
  private static func isPublic(_ parts: [String]) -> Bool {
    (0...parts.count).allSatisfy { count in
      var status = stat()
      guard lstat("/" + parts[..<count].joined(separator: "/"), &status) == 0 else { return false }
      let isFolder = status.st_mode & S_IFMT == S_IFDIR
      let readBits: mode_t = isFolder ? S_IROTH | S_IXOTH : S_IROTH
      let neededBits: mode_t = count == parts.count ? readBits : S_IXOTH
      return status.st_mode & neededBits == neededBits && (isFolder || status.st_mode & S_IFMT == S_IFREG)
    }
  }
}

/// These helpers compare bytes, as the kernel does. In Swift, a slash followed by a combining accent is one
/// `Character`.
extension String {
  fileprivate var pathParts: [String] {
    utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Whether this path is `folder` or lies below it.
  public func lies(in folder: String) -> Bool { folder == "/" || (self + "/").utf8.starts(with: (folder + "/").utf8) }
}
