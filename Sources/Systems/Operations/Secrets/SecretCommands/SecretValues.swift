import Arguments
import Client
import Glibc

/// Reads the values that a command line names. Errors never contain one.
enum SecretValues {
  /// - Parameters:
  ///   - words: `KEY=VALUE`, `KEY=@FILE` or `KEY=-`.
  ///   - path: the command, for errors.
  static func read(_ words: [String], path: [String]) throws -> [(name: String, bytes: [UInt8])] {
    var values: [(name: String, bytes: [UInt8])] = []
    var hasReadInput = false
    for (index, word) in words.enumerated() {
      guard let end = word.firstIndex(of: "="), end != word.startIndex else {
        throw UsageError(
          "argument \(index + 1) after NAME has no name; accepted: KEY=VALUE, KEY=@FILE, KEY=-", path: path)
      }
      let name = String(word[..<end])
      let text = word[word.index(after: end)...]
      guard !values.contains(where: { $0.name == name }) else { throw UsageError("\(name) is given twice", path: path) }
      let bytes: [UInt8]
      if text == "-" {
        guard !hasReadInput || isatty(STDIN_FILENO) == 1 else {
          throw UsageError("only one value can come from standard input; \(name) is the second", path: path)
        }
        hasReadInput = true
        bytes = try input(name)
        guard !bytes.isEmpty else { throw UsageError("\(name): nothing was entered", path: path) }
      } else if text.first == "@" {
        bytes = try File.read(String(text.dropFirst())) ?? []
      } else {
        bytes = Array(text.utf8)
      }
      values.append((name, bytes))
    }
    return values
  }

  private static func input(_ name: String) throws -> [UInt8] {
    if isatty(STDIN_FILENO) == 1 { return Array(try Terminal.secret("\(name): ").utf8) }
    let bytes = try File.read("-") ?? []
    return withoutEndOfLine(bytes)
  }

  /// Programs end a line that they print, which is not part of a password. Text of several lines, such as a key, stays
  /// as it is.
  static func withoutEndOfLine(_ bytes: [UInt8]) -> [UInt8] {
    bytes.firstIndex(of: 0x0A) == bytes.count - 1 ? bytes.dropLast() : bytes
  }
}
