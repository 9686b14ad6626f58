/// A string that is equal only to the same bytes, like keys in the store; for names that distinguish users.
///
/// Swift's `==` compares by Unicode canonical equivalence: `é` as one or two scalars is equal, and so are the Kelvin
/// sign and `K`. Two users with such names would be treated as one.
public struct ExactString: Sendable, Hashable, Comparable, CustomStringConvertible {
  public let text: String

  public init(_ text: String) { self.text = text }

  public static func == (left: ExactString, right: ExactString) -> Bool { left.text.isExactly(right.text) }

  public static func < (left: ExactString, right: ExactString) -> Bool {
    left.text.utf8.lexicographicallyPrecedes(right.text.utf8)
  }

  public var description: String { text }
}

extension String {
  /// Whether both consist of the same bytes.
  public func isExactly(_ other: String) -> Bool { self == other && utf8.elementsEqual(other.utf8) }
}
