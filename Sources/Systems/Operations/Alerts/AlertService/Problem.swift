import JSON
import Model
import OperationsSchema

/// A rule that fires for a resource, or that has stopped firing before every receiver was told so. It is an item of
/// `status.problems`.
struct Problem: Sendable, Equatable {
  typealias State = V1.Alert.Status.Problem.State

  static let messageLengthMax = 300

  var subject: Subject
  var rule: Rule
  var message: String
  var since: Timestamp
  /// When the problem began to fire, or was resolved.
  var changedAt: Timestamp
  var state = State.firing
  /// The value of ``Symptom/until`` for the symptom behind this problem.
  var until: Timestamp?
  /// The state that each receiver has last accepted a notice of.
  var told: [Channel: State] = [:]
  var details: String?

  /// Returns whether both problems have the same subject and rule, whatever their states.
  func isSame(as other: Problem) -> Bool { subject == other.subject && rule == other.rule }

  /// The problem as one line of text, such as `process shop/web keeps restarting: exited with code 1`.
  var sentence: String { "\(subject.kind.lowercased()) \(subject.name) \(message)" }

  var status: V1.Alert.Status.Problem {
    var status = V1.Alert.Status.Problem(
      kind: subject.kind, name: subject.name, rule: rule, state: state, message: message, details: details,
      since: since,
      changedAt: changedAt, until: until, told: [:])
    for channel in Channel.allCases { status.told[channel.rawValue] = told[channel] }
    return status
  }
}

extension Problem {
  init(_ saved: V1.Alert.Status.Problem) {
    self.init(
      subject: Subject(kind: saved.kind, name: saved.name), rule: saved.rule, message: saved.message,
      since: saved.since,
      changedAt: saved.changedAt, state: saved.state, until: saved.until, details: saved.details)
    for channel in Channel.allCases { told[channel] = saved.told[channel.rawValue] }
  }
}

extension String {
  /// The string cut to the maximum length of a message, with spaces for line breaks and other control characters.
  var oneLine: String { String(unicodeScalars.prefix(Problem.messageLengthMax)).printable }

  /// The string with a space in place of each control character.
  var printable: String {
    let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
      [.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        ? " " : scalar
    }
    return String(UnicodeScalarView(scalars))
  }
}
