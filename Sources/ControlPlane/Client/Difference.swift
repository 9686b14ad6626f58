import CommonSchema
import Differences
import JSON
import Model

/// Formats the result of a dry run of an apply as text.
enum Difference {
  /// Whether an apply would write or delete anything.
  static func exists(in answer: V1.ApplyResults) -> Bool {
    answer.results.contains { $0.planned != "unchanged" } || answer.pruned.contains { $0.action == "pruned" }
  }

  /// Returns the resources that would be created, changed or pruned, followed by a line with their counts.
  static func text(of answer: V1.ApplyResults) -> String {
    var lines: [String] = []
    for result in answer.results where result.planned != "unchanged" {
      lines.append((result.planned == "created" ? "+ " : "~ ") + result.label)
      lines += result.changes.flatMap(\.lines).map { "    " + $0 }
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
