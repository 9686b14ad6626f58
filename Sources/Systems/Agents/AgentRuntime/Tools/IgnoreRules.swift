import Glibc
import System

/// The patterns of the ignore files that apply in a folder, as gitignore(5) defines them.
struct IgnoreRules {
  private struct Rule {
    /// The folder of the rule's file, ending in a slash.
    var folder: String
    /// The pattern's parts between slashes. One that may match at any depth begins with `**`.
    var segments: [String]
    var isException: Bool
    var isOnlyForFolders: Bool
  }

  /// The files that ripgrep reads too. A later one takes precedence.
  private static let fileNames = [".git/info/exclude", ".gitignore", ".ignore", ".rgignore"]

  private var rules: [Rule] = []

  /// Returns these rules followed by those of the ignore files in a folder.
  func adding(filesIn folder: String) -> IgnoreRules {
    var result = self
    for name in Self.fileNames {
      guard let bytes = try? Tool.contents(of: Files.resolved("\(folder)/\(name)")) else { continue }
      result.add(file: bytes, in: folder)
    }
    return result
  }

  /// Appends the rules of one ignore file.
  mutating func add(file bytes: [UInt8], in folder: String) {
    let lines = bytes.trimmingPrefix([0xef, 0xbb, 0xbf]).split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }
    rules += lines.compactMap { Self.rule($0.text, in: folder) }
  }

  private static func rule(_ line: String, in folder: String) -> Rule? {
    var pattern = line[...]
    while pattern.hasSuffix(" "), !pattern.hasSuffix("\\ ") { pattern.removeLast() }
    guard !pattern.hasPrefix("#") else { return nil }
    let isException = pattern.hasPrefix("!")
    if isException { pattern.removeFirst() }
    let isOnlyForFolders = pattern.hasSuffix("/")
    if isOnlyForFolders { pattern.removeLast() }
    var segments = pattern.split(separator: "/").map(String.init)
    guard !segments.isEmpty else { return nil }
    if !pattern.contains("/") { segments.insert("**", at: 0) }
    // A final `**` matches what is inside of a folder, but not the folder.
    if segments.last == "**" { segments.append("*") }
    return Rule(folder: folder + "/", segments: segments, isException: isException, isOnlyForFolders: isOnlyForFolders)
  }

  /// Whether an absolute path is ignored. The last rule that matches decides.
  func ignores(_ path: String, isFolder: Bool) -> Bool {
    let rule = rules.last { rule in
      guard isFolder || !rule.isOnlyForFolders else { return false }
      let names = path.utf8.dropFirst(rule.folder.utf8.count).split(separator: UInt8(ascii: "/")).map(\.text)
      return Self.matches(names, rule.segments)
    }
    return rule?.isException == false
  }

  /// Matches like a wildcard pattern whose `*` is `**` and whose letters are names. A mismatch goes back to the last
  /// `**` only, so the time is at most the product of both lengths.
  private static func matches(_ names: [String], _ segments: [String]) -> Bool {
    var nameIndex = 0
    var segmentIndex = 0
    var retry: (nameIndex: Int, segmentIndex: Int)?
    while nameIndex < names.count {
      if segmentIndex < segments.count, segments[segmentIndex] == "**" {
        segmentIndex += 1
        retry = (nameIndex + 1, segmentIndex)
      } else if segmentIndex < segments.count, fnmatch(segments[segmentIndex], names[nameIndex], 0) == 0 {
        nameIndex += 1
        segmentIndex += 1
      } else if let last = retry {
        nameIndex = last.nameIndex
        segmentIndex = last.segmentIndex
        retry = (nameIndex + 1, segmentIndex)
      } else {
        return false
      }
    }
    return segmentIndex == segments.count
  }
}
