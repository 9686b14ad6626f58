import JSON

/// A position in a YAML text. Line and column start at 1; the column counts Unicode scalars, not bytes.
public struct YAMLPosition: Sendable, Hashable, Comparable, CustomStringConvertible {
  // Half the size of two `Int`s: a document has a position per value and per name.
  private var storedLine: Int32
  private var storedColumn: Int32

  public init(line: Int, column: Int) {
    storedLine = Int32(clamping: line)
    storedColumn = Int32(clamping: column)
  }

  public var line: Int {
    get { Int(storedLine) }
    set { storedLine = Int32(clamping: newValue) }
  }

  public var column: Int {
    get { Int(storedColumn) }
    set { storedColumn = Int32(clamping: newValue) }
  }

  public static func < (left: YAMLPosition, right: YAMLPosition) -> Bool {
    (left.line, left.column) < (right.line, right.column)
  }

  /// `line:column`, as in compiler messages.
  public var description: String { "\(line):\(column)" }
}

/// A value with its position in the text. The value of an alias has the position of its anchor.
public struct YAMLNode: Sendable {
  public struct Member: Sendable {
    public var name: String
    /// Position of the name.
    public var position: YAMLPosition
    public var value: YAMLNode

    public init(name: String, position: YAMLPosition, value: YAMLNode) {
      self.name = name
      self.position = position
      self.value = value
    }
  }

  public enum Content: Sendable {
    /// Never an array or an object.
    case scalar(JSON)
    case sequence([YAMLNode])
    /// Names are unique.
    case mapping([Member])
  }

  public var content: Content
  public var position: YAMLPosition
  /// Only from a parser that does not resolve: the tag as written, or `?` for a plain scalar without one.
  public var tag: String?

  public init(_ content: Content, _ position: YAMLPosition, tag: String? = nil) {
    self.content = content
    self.position = position
    self.tag = tag
  }

  /// A value that has the same position in all its parts.
  public init(_ value: JSON, at position: YAMLPosition) {
    switch value {
    case .array(let items): self.init(.sequence(items.map { YAMLNode($0, at: position) }), position)
    case .object(let object):
      let members = object.members.map {
        Member(name: $0.name, position: position, value: YAMLNode($0.value, at: position))
      }
      self.init(.mapping(members), position)
    default: self.init(.scalar(value), position)
    }
  }

  /// The value without its positions.
  public var value: JSON {
    switch content {
    case .scalar(let value): value
    case .sequence(let items): .array(items.map { $0.value })
    case .mapping(let members):
      .object(JSONObject(uniqueMembers: members.map { JSONObject.Member($0.name, $0.value.value) }))
    }
  }
}

/// One document of a YAML stream.
public struct YAMLDocument: Sendable {
  public var root: YAMLNode

  public init(root: YAMLNode) { self.root = root }

  /// The value without its positions, created at each call.
  public var value: JSON { root.value }
}

/// The result of looking up a path in a document.
public struct YAMLLocation: Sendable, Equatable {
  /// Position of the member's name; `nil` for the root and for items of a sequence.
  public var name: YAMLPosition?
  /// Position of the value.
  public var value: YAMLPosition
  /// False if the path does not exist and this is its nearest ancestor.
  public var isExact: Bool

  /// Position of the name if there is one, otherwise of the value: for error messages.
  public var position: YAMLPosition { name ?? value }
}

extension YAMLDocument {
  /// The position of a value by the path in a validation error, such as `spec.ports[0].host`.
  ///
  /// Names may contain dots (`metadata.labels.app.kubernetes.io/name`) or be quoted (`labels["a.b"]`); an index may be
  /// written `[0]` or `.0`. For a path that does not exist, the deepest existing ancestor is returned, so that "missing
  /// field" points to the object without the field.
  public func location(of path: String) -> YAMLLocation {
    let rest = Array(path.utf8)[...]
    let start = YAMLLocation(name: nil, value: root.position, isExact: rest.isEmpty)
    return YAMLPathSearch.descend(root, at: start, rest: rest).location
  }
}

/// Looks a path up in a node; if names with dots are ambiguous, the longest match is tried first.
private enum YAMLPathSearch {
  struct Found {
    var location: YAMLLocation
    /// Number of unmatched bytes of the path.
    var left: Int
  }

  static func descend(_ node: YAMLNode, at location: YAMLLocation, rest: ArraySlice<UInt8>) -> Found {
    var best = Found(location: location, left: rest.count)
    best.location.isExact = rest.isEmpty
    if rest.isEmpty { return best }
    for (length, child, name) in steps(from: node, rest: rest) {
      let next = YAMLLocation(name: name, value: child.position, isExact: false)
      let found = descend(child, at: next, rest: rest.dropFirst(length))
      if found.left < best.left { best = found }
      if best.left == 0 { break }
    }
    return best
  }

  private static func steps(
    from node: YAMLNode, rest: ArraySlice<UInt8>
  ) -> [(length: Int, child: YAMLNode, name: YAMLPosition?)] {
    let dot = rest.first == UInt8(ascii: ".") ? 1 : 0
    let text = rest.dropFirst(dot)
    switch node.content {
    case .scalar: return []
    case .sequence(let items):
      let bracket = text.first == UInt8(ascii: "[") ? 1 : 0
      let digits = text.dropFirst(bracket).prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
      guard let index = Int(String(decoding: digits, as: UTF8.self)), index < items.count else { return [] }
      let length = dot + bracket + digits.count + bracket
      guard length <= rest.count else { return [] }
      return [(length, items[index], nil)]
    case .mapping(let members):
      return members.compactMap { member in
        for spelling in [Array(member.name.utf8), Array("[\"\(member.name)\"]".utf8)] where text.starts(with: spelling)
        {
          let after = text.dropFirst(spelling.count).first
          guard after == nil || after == UInt8(ascii: ".") || after == UInt8(ascii: "[") else { continue }
          // An empty name consumes nothing, so the search would never end.
          guard dot + spelling.count > 0 else { continue }
          return (dot + spelling.count, member.value, member.position)
        }
        return nil
      }
    }
  }
}
