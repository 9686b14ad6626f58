import AutomatonFiles

/// The names under which automata become resources.
public enum ResourceNames {
  /// That of a component of a resource's name.
  public static let lengthMax = 63

  /// The names of a system's label and of its resources.
  public static func names(of system: Composition, _ file: String) -> (title: String, members: [String]) {
    let title = resourceName(system.name.isEmpty ? baseName(file) : system.name)
    return (title, system.instances.map { resourceName("\(title)-\($0.id)") })
  }

  /// The last component of a path, up to its first dot.
  public static func baseName(_ path: String) -> String {
    String((path.split(separator: "/").last ?? "").prefix { $0 != "." })
  }

  /// Turns `name` into a valid resource name: characters other than letters and digits become `-`.
  public static func resourceName(_ name: String) -> String {
    let plain = name.unicodeScalars.map { scalar -> Character in
      switch scalar {
      case "a"..."z", "A"..."Z", "0"..."9": Character(scalar)
      default: "-"
      }
    }
    let words = String(plain).split(separator: "-", omittingEmptySubsequences: true)
    return String(words.joined(separator: "-").prefix(lengthMax)).trimmingDashes
  }
}

extension String {
  fileprivate var trimmingDashes: String {
    var text = self[...]
    while text.hasSuffix("-") { text = text.dropLast() }
    return text.isEmpty ? "automaton" : String(text)
  }
}
