import AppABI

/// Files that are generated from the table of native functions and kept in the repository.
public enum BindingFiles {
  /// Paths from the root of the repository, and the full text of each file.
  public static let all: [(path: String, text: String)] = [
    ("SDK/apps/c/aether_app.h", CHeader.text),
    ("SDK/apps/swift/AetherApp.swift", SwiftBindings.text),
    ("SDK/apps/rust/src/functions.rs", RustBindings.text),
    ("docs/reference/app-functions.md", FunctionReference.text),
  ]

  /// The first line of every generated file.
  static let notice = "Generated from the table of native functions (Sources/Systems/Apps/AppABI). Do not edit."
}

/// Constants grouped by the first word of their names.
enum ConstantGroups {
  /// Errors first, then the others in table order.
  static let all: [(title: String, constants: [NativeConstant])] = {
    var groups: [(title: String, constants: [NativeConstant])] = []
    for constant in NativeTable.constants {
      let title = isError(constant) ? "E" : constant.name.split(separator: "_").first.map(String.init) ?? ""
      if let last = groups.indices.last, groups[last].title == title {
        groups[last].constants.append(constant)
      } else {
        groups.append((title, [constant]))
      }
    }
    return groups
  }()

  static func isError(_ constant: NativeConstant) -> Bool {
    constant.name.utf8.first == UInt8(ascii: "E") && !constant.name.contains("_")
  }

  static var errors: [NativeConstant] { NativeTable.constants.filter(isError) }
  static var others: [NativeConstant] { NativeTable.constants.filter { !isError($0) } }
}

extension String {
  /// `net_event_pop` as `netEventPop`; names without underscores keep their case.
  var lowerCamel: String {
    let words = lowercased().split(separator: "_")
    return words.enumerated().map { index, word in
      index == 0 ? String(word) : word.prefix(1).uppercased() + word.dropFirst()
    }.joined()
  }
}
