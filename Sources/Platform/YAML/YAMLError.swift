/// Limits of the parser.
public struct YAMLLimits: Sendable {
  /// Maximum nesting depth of sequences and mappings.
  public var depthMax: Int
  /// Maximum input length in bytes; also limits the text that aliases may add by repetition.
  public var sizeMax: Int
  /// Maximum number of values in all documents, with every alias expanded.
  public var nodesMax: Int
  /// Maximum number of members of one mapping.
  public var membersMax: Int
  /// Maximum number of documents in one stream.
  public var documentsMax: Int
  /// Whether a number may be rounded to another integer; otherwise that is an error.
  public var roundsIntegers = true

  public init(
    depthMax: Int = 64, sizeMax: Int = 4 << 20, nodesMax: Int = 100_000, membersMax: Int = 4096,
    documentsMax: Int = 4096
  ) {
    self.depthMax = depthMax
    self.sizeMax = sizeMax
    self.nodesMax = nodesMax
    self.membersMax = membersMax
    self.documentsMax = documentsMax
  }

  /// The default limits, raised for a long text. What aliases can make of a short one stays small.
  public init(forByteCount count: Int, roundsIntegers: Bool = true) {
    self.init()
    self.roundsIntegers = roundsIntegers
    sizeMax = max(sizeMax, count)
    nodesMax += count / 8
    membersMax += count / 256
    documentsMax += count / 32
  }
}

/// Why a text was rejected as YAML, with the position.
public struct YAMLError: Error, Equatable, Sendable, CustomStringConvertible {
  public enum Reason: Error, Equatable {
    /// A syntax error, with libyaml's message.
    case syntax(String)
    case invalidUTF8
    case tooLarge(Int)
    case tooDeep(Int)
    case tooManyNodes(Int)
    case tooManyMembers(Int)
    case tooManyDocuments(Int)
    /// Aliases repeat more text than allowed, in bytes.
    case aliasesTooLarge(Int)
    case unknownAnchor(String)
    /// An alias inside of the node that it refers to.
    case recursiveAnchor(String)
    case duplicateName(String, first: YAMLPosition)
    /// The value of a merge key is neither a mapping nor a sequence of mappings.
    case notMergeable
    /// A mapping key that is not a string: a sequence, a mapping, an alias or null.
    case keyNotString
    case unsupportedTag(String)
    /// The text does not match its tag.
    case valueDoesNotFitTag(String)
    /// Infinity, NaN, or a number outside of the range of a double.
    case numberNotFinite(String)
    case roundedInteger(String)
    case outOfMemory
    /// Exactly one document was expected.
    case documentCount(Int)
  }

  public var reason: Reason
  public var position: YAMLPosition

  public init(reason: Reason, position: YAMLPosition) {
    self.reason = reason
    self.position = position
  }

  /// `line:column: message`.
  public var description: String { "\(position): \(message)" }

  public var message: String {
    switch reason {
    case .syntax(let problem): problem
    case .invalidUTF8: "invalid UTF-8"
    case .tooLarge(let max): "longer than \(max) bytes"
    case .tooDeep(let max): "nested deeper than \(max) levels"
    case .tooManyNodes(let max): "more than \(max) values, aliases counted in full"
    case .tooManyMembers(let max): "more than \(max) members in one mapping"
    case .tooManyDocuments(let max): "more than \(max) documents"
    case .aliasesTooLarge(let max): "aliases repeat more than \(max) bytes of text"
    case .unknownAnchor(let name): "no anchor named \"\(name)\" is defined before this alias"
    case .recursiveAnchor(let name): "the alias \"\(name)\" is inside the value that it refers to"
    case .duplicateName(let name, let first): "the name \"\(name)\" appears twice in one mapping, first at \(first)"
    case .notMergeable: "<< takes mappings; write <<: *NAME or <<: [*ONE, *OTHER]"
    case .keyNotString: "a mapping key must be a plain or quoted string"
    case .unsupportedTag(let tag):
      "the tag \"\(tag)\" is not supported; accepted are !!str !!int !!float !!bool !!null !!seq !!map"
    case .valueDoesNotFitTag(let tag): "the value does not fit its tag \"\(tag)\""
    case .numberNotFinite(let text): "the number \(text.prefix(80)) has no finite value"
    case .roundedInteger(let text): "the number \(text.prefix(80)) would be rounded; put it in quotes"
    case .outOfMemory: "out of memory"
    case .documentCount(let count): "one document expected, found \(count)"
    }
  }
}
