import CommonSchema
import JSON
import Model

/// Formats the change of a field as text, for `aether diff` and for voters.
extension V1.ApplyResults.Result.Change {
  /// The number of unchanged lines that are shown before and after a changed one.
  private static let contextLineCount = 2
  /// Longer changed parts of a text are shown as replaced, since aligning them takes quadratic time.
  private static let alignedLinesMax = 2000
  private static let valueLengthMax = 2000

  /// The lines that describe the change. A text with several lines is shown as a diff.
  public var lines: [String] {
    let sign = ["added": "+", "removed": "-"][type] ?? "~"
    if old == nil, new == nil { return ["\(sign) \(path): (not shown)"] }
    let texts = [old, new].compactMap { $0 }
    if texts.allSatisfy({ $0.stringValue != nil }),
      texts.contains(where: { $0.stringValue?.utf8.contains(0x0A) == true })
    {
      return ["\(sign) \(path):"]
        + Self.lines(from: old?.stringValue, to: new?.stringValue).map { "    " + Self.truncated($0) }
    }
    return ["\(sign) \(path): " + texts.map { Self.truncated($0.text()) }.joined(separator: " -> ")]
  }

  private static func truncated(_ text: String) -> String {
    text.count > valueLengthMax ? "\(text.prefix(valueLengthMax))… (\(text.utf8.count) bytes)" : text
  }

  /// Returns a line-by-line diff of two texts, in which long runs of unchanged lines are elided.
  private static func lines(from old: String?, to new: String?) -> [String] {
    func split(_ text: String?) -> [[UInt8]] {
      var lines = text?.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { Array($0) } ?? []
      // The end of the last line is shown only if it is what differs.
      if lines.last == [], [old, new].allSatisfy({ $0 == nil || $0?.utf8.last == 0x0A }) { lines.removeLast() }
      return lines
    }
    let before = split(old)
    let after = split(new)
    // `head` and `tail` count the lines that both texts share at their start and at their end.
    let head = zip(before, after).prefix { $0 == $1 }.count
    let tail = zip(before[head...].reversed(), after[head...].reversed()).prefix { $0 == $1 }.count
    var removed = Set(head..<before.count - tail)
    var added = Set(head..<after.count - tail)
    if max(removed.count, added.count) <= alignedLinesMax {
      removed = []
      added = []
      for step in after[head..<after.count - tail].difference(from: before[head..<before.count - tail]) {
        switch step {
        case .remove(let offset, _, _): removed.insert(head + offset)
        case .insert(let offset, _, _): added.insert(head + offset)
        }
      }
    }
    var all: [(sign: String, bytes: [UInt8])] = []
    var oldIndex = 0
    var newIndex = 0
    while oldIndex < before.count || newIndex < after.count {
      if removed.contains(oldIndex) {
        all.append(("-", before[oldIndex]))
        oldIndex += 1
      } else if added.contains(newIndex) {
        all.append(("+", after[newIndex]))
        newIndex += 1
      } else {
        all.append((" ", before[oldIndex]))
        oldIndex += 1
        newIndex += 1
      }
    }
    var shown: [String] = []
    for (index, line) in all.enumerated() {
      let nearby = all[max(0, index - contextLineCount)...min(all.count - 1, index + contextLineCount)]
      if nearby.contains(where: { $0.sign != " " }) {
        shown.append("\(line.sign) " + String(decoding: line.bytes, as: UTF8.self))
      } else if shown.last != "  …" {
        shown.append("  …")
      }
    }
    return shown
  }
}
