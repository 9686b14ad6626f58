/// The syntax of names: 1 to 32 components joined by `/`, each 1 to 63 characters of `a-z`, `A-Z`, `0-9` and `-`, not
/// starting or ending with `-`. All but the last component name the parent: process `hello/web` is in cell `hello`.
public enum ResourceName {
  public static let componentLengthMax = 63
  public static let componentCountMax = 32
  public static let accepted =
    "1 to 32 components joined by /, each 1 to 63 of a-z, A-Z, 0-9 and -, not starting or ending with -"

  /// - Parameter allowsUnderscores: as in the names of apps.
  public static func isValid(_ name: String, allowsUnderscores: Bool = false) -> Bool {
    let components = name.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    guard (1...componentCountMax).contains(components.count) else { return false }
    return components.allSatisfy { component in
      guard (1...componentLengthMax).contains(component.count), component.first != UInt8(ascii: "-"),
        component.last != UInt8(ascii: "-")
      else { return false }
      return component.allSatisfy { byte in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
          UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"):
          true
        case UInt8(ascii: "_"): allowsUnderscores
        default: false
        }
      }
    }
  }

  /// The name without its last component; `nil` for a name of one component.
  public static func parent(_ name: String) -> String? {
    name.lastIndex(of: "/").map { String(name[..<$0]) }
  }

  /// The last component.
  public static func leaf(_ name: String) -> String {
    name.lastIndex(of: "/").map { String(name[name.index(after: $0)...]) } ?? name
  }
}
