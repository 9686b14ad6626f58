import CommonSchema
import JSON
import Model

/// The answer of a dry run as text.
enum Difference {
  /// Unchanged lines shown around a changed one.
  private static let context = 2
  /// Longer changed parts of a text are shown as replaced, since aligning them takes quadratic time.
  private static let alignedLinesMax = 2000
  private static let valueLengthMax = 2000

  /// Whether an apply would write or delete anything.
  static func exists(in answer: V1.ApplyResults) -> Bool {
    answer.results.contains { $0.planned != "unchanged" } || answer.pruned.contains { $0.action == "pruned" }
  }

  static func text(of answer: V1.ApplyResults) -> String {
    var lines: [String] = []
    for result in answer.results where result.planned != "unchanged" {
      lines.append((result.planned == "created" ? "+ " : "~ ") + result.label)
      lines += result.changes.flatMap(self.lines).map { "    " + $0 }
      if let notice = result.notice { lines.append("    ! " + notice) }
      for (others, title) in [(result.restarts, "restarts with it"), (result.usedBy, "used by")] where !others.isEmpty {
        lines.append("    ! \(title): " + others.map(\.label).joined(separator: ", "))
      }
    }
    for member in answer.pruned {
      let notice = member.notice.map { ": " + $0 } ?? ""
      lines.append((member.action == "pruned" ? "- \(member.label)" : "  \(member.label) is kept") + notice)
    }
    func count(_ action: String) -> Int { answer.results.count { $0.planned == action } }
    let pruning = answer.has(.pruned) ? ", \(answer.pruned.count { $0.action == "pruned" }) to prune" : ""
    lines.append(
      "\(count("created")) to create, \(count("updated")) to change\(pruning), \(count("unchanged")) unchanged")
    return lines.map { Readable.whole($0) + "\n" }.joined()
  }

  private static func lines(of change: V1.ApplyResults.Result.Change) -> [String] {
    let (path, old, new) = (change.path, change.old, change.new)
    let sign = ["added": "+", "removed": "-"][change.type] ?? "~"
    if old == nil, new == nil { return ["\(sign) \(path): (not shown)"] }
    let texts = [old, new].compactMap { $0 }
    if texts.allSatisfy({ $0.stringValue != nil }),
      texts.contains(where: { $0.stringValue?.utf8.contains(0x0A) == true })
    {
      return ["\(sign) \(path):"] + lines(from: old?.stringValue, to: new?.stringValue).map { "    " + cut($0) }
    }
    return ["\(sign) \(path): " + texts.map { cut($0.text()) }.joined(separator: " -> ")]
  }

  private static func cut(_ text: String) -> String {
    text.count > valueLengthMax ? "\(text.prefix(valueLengthMax))… (\(text.utf8.count) bytes)" : text
  }

  private static func lines(from old: String?, to new: String?) -> [String] {
    func split(_ text: String?) -> [[UInt8]] {
      var lines = text?.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { Array($0) } ?? []
      // The end of the last line is shown only if it is what differs.
      if lines.last == [], [old, new].allSatisfy({ $0 == nil || $0?.utf8.last == 0x0A }) { lines.removeLast() }
      return lines
    }
    let (before, after) = (split(old), split(new))
    let head = zip(before, after).prefix { $0 == $1 }.count
    let tail = zip(before[head...].reversed(), after[head...].reversed()).prefix { $0 == $1 }.count
    var (removed, added) = (Set(head..<before.count - tail), Set(head..<after.count - tail))
    if max(removed.count, added.count) <= alignedLinesMax {
      (removed, added) = ([], [])
      for step in after[head..<after.count - tail].difference(from: before[head..<before.count - tail]) {
        switch step {
        case .remove(let offset, _, _): removed.insert(head + offset)
        case .insert(let offset, _, _): added.insert(head + offset)
        }
      }
    }
    var all: [(sign: String, bytes: [UInt8])] = []
    var (left, right) = (0, 0)
    while left < before.count || right < after.count {
      let sign = removed.contains(left) ? "-" : added.contains(right) ? "+" : " "
      all.append((sign, sign == "+" ? after[right] : before[left]))
      if sign != "+" { left += 1 }
      if sign != "-" { right += 1 }
    }
    var shown: [String] = []
    for (index, line) in all.enumerated() {
      if all[max(0, index - context)...min(all.count - 1, index + context)].contains(where: { $0.sign != " " }) {
        shown.append("\(line.sign) " + String(decoding: line.bytes, as: UTF8.self))
      } else if shown.last != "  …" {
        shown.append("  …")
      }
    }
    return shown
  }
}

extension V1.Reference {
  var label: String { "\(kind.lowercased()) \(name)" }
}

extension V1.ApplyResults.Result {
  var label: String { V1.Reference(kind: resource.kind, name: resource.metadata.name).label }
}

extension V1.ApplyResults.PrunedItem {
  var label: String { V1.Reference(kind: kind, name: name).label }
}
