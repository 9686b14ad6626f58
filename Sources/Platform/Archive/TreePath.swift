import Glibc

/// The place of a file below the top of a ``FileTree``. Bytes, because Linux does not require UTF-8.
public struct TreePath: Sendable, Hashable, CustomStringConvertible {
  /// The parts with `/` between them, and a zero byte, as system calls take it. The top of the tree is empty.
  private let terminated: [UInt8]
  /// Where the last part starts.
  private let nameStart: Int
  /// Number of parts.
  public let depth: Int

  private static let slash = UInt8(ascii: "/")

  public static let top = TreePath(terminated: [0], nameStart: 0, depth: 0)

  private init(terminated: [UInt8], nameStart: Int, depth: Int) {
    self.terminated = terminated
    self.nameStart = nameStart
    self.depth = depth
  }

  /// Reads a name of an archive. Names start at the top of the tree, also those with a slash in front; empty parts and
  /// `.` are left out.
  ///
  /// - Returns: `nil` for a name with a part `..` or with a zero byte.
  public init?(_ name: [UInt8]) {
    var result: [UInt8] = []
    result.reserveCapacity(name.count + 1)
    var (start, depth, at) = (0, 0, 0)
    while at < name.count {
      let end = name[at...].firstIndex(of: Self.slash) ?? name.count
      let part = name[at..<end]
      at = end + 1
      if part.isEmpty || part == [0x2E] { continue }
      if part == [0x2E, 0x2E] || part.contains(0) { return nil }
      if depth > 0 { result.append(Self.slash) }
      start = result.count
      depth += 1
      result += part
    }
    result.append(0)
    self.init(terminated: result, nameStart: start, depth: depth)
  }

  public var isTop: Bool { depth == 0 }
  public var bytes: ArraySlice<UInt8> { terminated.dropLast() }
  /// The last part.
  public var name: ArraySlice<UInt8> { terminated[nameStart..<terminated.count - 1] }
  public var firstPart: ArraySlice<UInt8> { bytes.prefix { $0 != Self.slash } }

  /// The folder that holds this path; the top is its own parent.
  public var parent: TreePath {
    guard depth > 1 else { return .top }
    let end = nameStart - 1
    let start = terminated[..<end].lastIndex(of: Self.slash).map { $0 + 1 } ?? 0
    return TreePath(terminated: Array(terminated[..<end]) + [0], nameStart: start, depth: depth - 1)
  }

  /// - Parameter name: one part, neither empty nor `.` or `..`.
  /// - Returns: `nil` for other names.
  public func appending(_ name: ArraySlice<UInt8>) -> TreePath? {
    guard !name.isEmpty, name != [0x2E], name != [0x2E, 0x2E], !name.contains(0), !name.contains(Self.slash) else {
      return nil
    }
    var joined = Array(bytes)
    if !isTop { joined.append(Self.slash) }
    let start = joined.count
    joined += name
    joined.append(0)
    return TreePath(terminated: joined, nameStart: start, depth: depth + 1)
  }

  /// Whether `folder` is the parent.
  func isDirectly(in folder: TreePath) -> Bool {
    folder.isTop ? depth == 1 : nameStart == folder.terminated.count && terminated.starts(with: folder.bytes)
  }

  /// Whether this is `folder` or lies in it.
  public func isWithin(_ folder: TreePath) -> Bool {
    if depth <= folder.depth { return self == folder }
    return folder.isTop
      || (terminated.starts(with: folder.bytes) && terminated[folder.terminated.count - 1] == Self.slash)
  }

  /// The folders above this path and the path itself, from the top down, without the top.
  public var lineage: [TreePath] {
    var paths: [TreePath] = []
    var path = self
    while !path.isTop {
      paths.append(path)
      path = path.parent
    }
    return paths.reversed()
  }

  /// For messages.
  public var description: String { isTop ? "/" : String(showing: bytes) }

  /// Calls `body` with the last part, for system calls that take a folder and a name; with `.` for the top.
  public func withName<Result>(_ body: (UnsafePointer<CChar>) -> Result) -> Result {
    isTop ? body(".") : Self.call(terminated, nameStart, body)
  }

  /// Calls `body` with all parts; with `.` for the top.
  func withPath<Result>(_ body: (UnsafePointer<CChar>) -> Result) -> Result {
    isTop ? body(".") : Self.call(terminated, 0, body)
  }

  private static func call<Result>(
    _ bytes: UnsafePointer<UInt8>, _ offset: Int, _ body: (UnsafePointer<CChar>) -> Result
  ) -> Result {
    body(UnsafeRawPointer(bytes + offset).assumingMemoryBound(to: CChar.self))
  }
}

extension String {
  /// Text from outside for messages: control characters, which a terminal would obey, and what is not UTF-8 are replaced,
  /// and long text is cut.
  public init(showing bytes: some Collection<UInt8>) {
    let lengthMax = 300
    var text = String.UnicodeScalarView()
    for scalar in String(decoding: bytes.prefix(4 * lengthMax), as: UTF8.self).unicodeScalars.prefix(lengthMax) {
      let isControl = scalar.properties.generalCategory == .control || scalar.properties.generalCategory == .format
      text.append(isControl ? "\u{FFFD}" : scalar)
    }
    self = String(text) + (bytes.count > 4 * lengthMax ? "…" : "")
  }
}
