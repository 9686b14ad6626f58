import Archive

extension TreePath {
  private static let slash = UInt8(ascii: "/")
  private static let up = Array("..".utf8)[...]

  /// Reads a name of an archive, in which `a/../b` stands for `b`.
  ///
  /// - Parameter staysAtTop: `..` at the top stands for the top.
  /// - Returns: `nil` for a name that leads above the top.
  init?(cleaning name: [UInt8], staysAtTop: Bool) {
    if let path = TreePath(name) {
      self = path
      return
    }
    var parts: [ArraySlice<UInt8>] = []
    for part in name.split(separator: Self.slash) where part != [0x2E] {
      if part != Self.up { parts.append(part) } else if parts.popLast() == nil, !staysAtTop { return nil }
    }
    self.init(Array(parts.joined(separator: [Self.slash])))
  }

  /// The same place without symbolic links above it. As in a cell, absolute links start at the top, and none leads
  /// above it.
  ///
  /// - Parameter target: what the link at a path contains; `nil` if there is none.
  func withoutLinks(_ target: (TreePath) throws(ImageError) -> [UInt8]?) throws(ImageError) -> TreePath {
    var folder = TreePath.top
    var linkCount = 0
    var rest = Array(parent.bytes.split(separator: Self.slash).reversed())
    while let part = rest.popLast() {
      guard let next = folder.appending(part) else {
        if part == Self.up { folder = folder.parent }
        continue
      }
      guard next.depth < Limits.depthMax else {
        throw ImageError(.refused, "\(self) leads to a path of more than \(Limits.depthMax) parts")
      }
      guard let link = try target(next) else {
        folder = next
        continue
      }
      linkCount += 1
      guard linkCount <= Limits.linksMax else {
        throw ImageError(.refused, "\(self) passes through more than \(Limits.linksMax) links")
      }
      if link.first == Self.slash { folder = .top }
      rest += link.split(separator: Self.slash).reversed()
    }
    return folder.appending(name) ?? folder
  }
}
