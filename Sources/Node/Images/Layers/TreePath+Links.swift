import Archive

extension TreePath {
  private static let slash = UInt8(ascii: "/")
  private static let dotDot = Array("..".utf8)[...]

  /// Normalizes the name of an archive entry, so that `a/../b` becomes `b`. Returns `nil` for a name that leads above
  /// the top.
  ///
  /// - Parameter staysAtTop: Whether `..` at the top refers to the top itself.
  init?(cleaning name: [UInt8], staysAtTop: Bool) {
    if let path = TreePath(name) {
      self = path
      return
    }
    var parts: [ArraySlice<UInt8>] = []
    for part in name.split(separator: Self.slash) where part != [UInt8(ascii: ".")] {
      if part != Self.dotDot {
        parts.append(part)
      } else if parts.popLast() == nil, !staysAtTop {
        return nil
      }
    }
    self.init(Array(parts.joined(separator: [Self.slash])))
  }

  /// Returns the path with the symbolic links among its parent folders resolved. As in a cell, absolute links start at
  /// the top, and no link leads above it.
  ///
  /// - Parameter target: Returns the target of the link at a path, or `nil` if there is no link.
  func withoutLinks(_ target: (TreePath) throws(ImageError) -> [UInt8]?) throws(ImageError) -> TreePath {
    var folder = TreePath.top
    var linkCount = 0
    var rest = Array(parent.bytes.split(separator: Self.slash).reversed())
    while let part = rest.popLast() {
      guard let next = folder.appending(part) else {
        if part == Self.dotDot { folder = folder.parent }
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
