import JSON
import Model

/// A rule that fires for a resource, or did and a receiver has yet to hear of its end; an item of `status.problems`.
struct Problem: Sendable, Equatable {
  enum State: String, Sendable { case firing, resolved }

  static let messageLengthMax = 300

  var subject: Subject
  var rule: Rule
  var message: String
  var since: Timestamp
  /// When it began to fire, or was resolved.
  var changedAt: Timestamp
  var state = State.firing
  /// ``Symptom/until``.
  var until: Timestamp?
  /// What each receiver has last accepted.
  var told: [Channel: State] = [:]

  func isSame(as other: Problem) -> Bool { subject == other.subject && rule == other.rule }

  /// Such as `process shop/web keeps restarting: exited with code 1`.
  var sentence: String { "\(subject.kind.lowercased()) \(subject.name) \(message)" }

  var json: JSON {
    let told = Channel.allCases.compactMap { channel in
      self.told[channel].map { (channel.rawValue, JSON.string($0.rawValue)) }
    }
    return JSON.object([:]).with([
      "kind": .string(subject.kind), "name": .string(subject.name), "rule": .string(rule.rawValue),
      "state": .string(state.rawValue), "message": .string(message), "since": since.json, "changedAt": changedAt.json,
      "until": until?.json, "told": .object(JSONObject(told)),
    ])
  }
}

extension Problem {
  /// Reads what ``json`` writes.
  init?(_ json: JSON) {
    guard let rule = Rule(rawValue: json["rule"].text), let state = State(rawValue: json["state"].text),
      let since = json["since"].time, let changedAt = json["changedAt"].time
    else { return nil }
    self.init(
      subject: Subject(kind: json["kind"].text, name: json["name"].text), rule: rule, message: json["message"].text,
      since: since, changedAt: changedAt, state: state, until: json["until"].time)
    for channel in Channel.allCases { told[channel] = State(rawValue: (json["told"]?[channel.rawValue]).text) }
  }
}

extension String {
  /// Without line breaks and other control characters, and no longer than a message may be.
  var oneLine: String {
    let scalars = unicodeScalars.prefix(Problem.messageLengthMax).map { scalar -> Unicode.Scalar in
      [.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        ? " " : scalar
    }
    return String(UnicodeScalarView(scalars))
  }
}
