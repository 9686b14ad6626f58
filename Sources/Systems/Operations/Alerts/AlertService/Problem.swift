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
  /// The state that each recipient has last accepted a notice of.
  var told: [Recipient: State] = [:]
  var details: String?

  /// Returns whether both problems have the same subject and rule, whatever their states.
  func isSame(as other: Problem) -> Bool { subject == other.subject && rule == other.rule }

  /// The problem as one line of text, such as `process shop/web keeps restarting: exited with code 1`.
  var sentence: String { "\(subject.label) \(message)" }

  /// Returns the problem as the status shows it. Mailboxes that were all told the same share the entry `mail`.
  func status(recipients: [Recipient]) -> V1.Alert.Status.Problem {
    var status = V1.Alert.Status.Problem(
      owner: subject.owner?.text, kind: subject.kind, name: subject.name, rule: rule, state: state, message: message,
      details: details, since: since, changedAt: changedAt, until: until, told: [:])
    let mailboxesAgree = Set(recipients.filter { $0.channel == .mail }.map { told[$0] }).count == 1
    for recipient in recipients {
      status.told[mailboxesAgree ? recipient.channel.rawValue : recipient.statusKey] = told[recipient]
    }
    return status
  }
}

extension Problem {
  init(_ saved: V1.Alert.Status.Problem, recipients: [Recipient]) {
    // Version 0.2.0 stored the problems of nodes without an owner.
    let owner = saved.rule == .diskPressure ? Subject.clusterOwner : saved.owner.map(ExactString.init)
    self.init(
      subject: Subject(kind: saved.kind, name: saved.name, owner: owner), rule: saved.rule, message: saved.message,
      since: saved.since, changedAt: saved.changedAt, state: saved.state, until: saved.until, details: saved.details)
    for recipient in recipients {
      told[recipient] = saved.told[recipient.statusKey] ?? saved.told[recipient.channel.rawValue]
    }
  }
}

extension String {
  /// The string cut to the maximum length of a message, with spaces for line breaks and other control characters.
  var oneLine: String { prefix(scalars: Problem.messageLengthMax).printable }

  var isVisibleASCII: Bool { !isEmpty && utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }

  /// Returns the beginning of the string. It counts Unicode scalars, because a single character can be of any length.
  func prefix(scalars count: Int) -> String { String(UnicodeScalarView(unicodeScalars.prefix(count))) }

  /// The string with a space in place of each control character.
  var printable: String {
    let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
      [.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        ? " " : scalar
    }
    return String(UnicodeScalarView(scalars))
  }
}
