import Control
import JSON
import Model

/// What one message tells a receiver.
struct Notice: Sendable, Equatable {
  /// Who sends it.
  struct Origin: Sendable {
    var alert: ResourceKey
    /// The host name.
    var node: String
    /// Of the API.
    var url: String
  }

  var problems: [Problem]
  /// Further problems that fire.
  var truncated = 0

  private var firingCount: Int { problems.count { $0.state == .firing } + truncated }

  /// Only of names, so that it is ASCII and fits a line of a mail's header.
  func title(_ origin: Origin) -> String {
    let resolved = problems.count { $0.state == .resolved }
    let counts = (firingCount > 0 ? ["\(firingCount) firing"] : []) + (resolved > 0 ? ["\(resolved) resolved"] : [])
    let subjects = Set(problems.map(\.subject))
    let what = subjects.count == 1 ? subjects.first.map { "\($0.kind.lowercased()) \($0.name.prefix(200))" } : nil
    return "[\(counts.joined(separator: ", "))] \(what ?? "alert \(origin.alert.name.prefix(200))") on \(origin.node)"
  }

  func lines(_ origin: Origin) -> [String] {
    problems.flatMap { problem -> [String] in
      let end = problem.state == .resolved ? " until \(problem.changedAt.description.prefix(19))Z" : ""
      let line =
        "\(problem.state.rawValue.uppercased()): \(problem.sentence) (since \(problem.since.description.prefix(19))Z\(end))"
      guard problem.state == .firing else { return [line] }
      let details = (problem.details ?? "").split(separator: "\n").map { "  | " + $0 }
      return [line] + details + (problem.subject.link(origin).map { ["  " + $0] } ?? [])
    } + (truncated > 0 ? ["and \(truncated) more"] : [])
  }

  /// For chats, which take `<…>` for links and mentions, and some of them `@channel`.
  func text(_ origin: Origin) -> JSON {
    let text = ([title(origin)] + lines(origin)).joined(separator: "\n")
    let escaped = text.unicodeScalars.map { scalar in
      switch scalar {
      case "&": "&amp;"
      case "<": "&lt;"
      case ">": "&gt;"
      case "@": "@\u{200B}"
      default: String(scalar)
      }
    }
    return .string(escaped.joined())
  }

  /// Version 4 of the webhook of Prometheus Alertmanager, and `text`.
  func body(_ origin: Origin) -> JSON {
    let group: JSON = [
      "alert": .string(origin.alert.name), "owner": .string(origin.alert.owner), "node": .string(origin.node),
    ]
    let labels = problems.map { problem in
      group.with([
        "alertname": .string(problem.rule.rawValue), "kind": .string(problem.subject.kind),
        "name": .string(problem.subject.name),
      ])
    }
    let common = (labels.first?.objectValue?.members ?? []).filter { label in
      labels.allSatisfy { $0[label.name] == label.value }
    }
    let alerts = zip(problems, labels).map { problem, labels -> JSON in
      [
        "status": .string(problem.state.rawValue), "labels": labels,
        "annotations": (["summary": .string(problem.sentence)] as JSON).with([
          "description": problem.details.map(JSON.string)
        ]),
        "startsAt": problem.since.json,
        "endsAt": problem.state == .resolved ? problem.changedAt.json : "0001-01-01T00:00:00Z",
        "generatorURL": .string(problem.subject.link(origin) ?? origin.url),
        "fingerprint": .string(Fingerprint(labels).text),
      ]
    }
    return [
      "version": "4", "groupKey": .string("\(origin.node):\(origin.alert)"),
      "truncatedAlerts": .integer(Int64(truncated)),
      "status": firingCount > 0 ? "firing" : "resolved", "receiver": .string(origin.alert.name), "groupLabels": group,
      "commonLabels": .object(JSONObject(uniqueMembers: common)), "commonAnnotations": [:],
      "externalURL": .string(origin.url), "alerts": .array(alerts), "text": text(origin),
    ]
  }
}
