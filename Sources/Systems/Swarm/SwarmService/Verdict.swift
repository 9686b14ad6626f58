import Governance
import JSON
import Model

/// What an automaton, an app or an agent says about an initiative.
struct Verdict: Sendable, Equatable {
  /// The greatest number of Unicode scalars in the reason of a ballot.
  private static let reasonLengthMax = 280

  var choice: Choice
  var reason: String?
  /// The scores as they were given. ``Ballot`` refuses any but integers from 0 to 100.
  private var feasibility: JSON?
  private var impact: JSON?

  /// Reads the last line that begins with a verdict, such as `APPROVE: it is cheap`. Returns `nil` if no line does.
  init?(text: String) {
    for line in text.split(whereSeparator: \.isNewline).reversed() {
      let (word, remainder) = line.splitAfterFirstWord()
      let choice = Choice.allCases.first { choice in
        let spellings = [choice.rawValue, choice.rawValue + "d", choice.rawValue + "ed"]
        return spellings.contains(word.lowercased())
      }
      guard let choice else { continue }
      self.choice = choice
      reason = remainder
      return
    }
    return nil
  }

  /// Decodes a validator's answer: text, or an object with `verdict` and optionally `reason`, `feasibility` and `impact`.
  init(answer: JSON?) throws(APIError) {
    if let text = answer?.stringValue {
      guard let verdict = Verdict(text: text) else { throw Self.unknownVerdict(text) }
      self = verdict
      return
    }
    if let isApproved = answer?["verdict"]?.boolValue {
      choice = isApproved ? .approve : .reject
    } else {
      let word = (answer?["verdict"]).text
      guard let choice = Choice(rawValue: word.lowercased()) else { throw Self.unknownVerdict(word) }
      self.choice = choice
    }
    reason = answer?["reason"]?.stringValue
    feasibility = answer?["feasibility"]
    impact = answer?["impact"]
  }

  /// The fields that a ballot has besides the choice.
  var ballotDetails: JSON {
    .fields([
      "reason": reason.map { .string(Self.shortened(reason: $0)) }, "feasibility": feasibility, "impact": impact,
    ])
  }

  /// Returns as much of a reason as fits into a ballot.
  static func shortened(reason: String) -> String {
    String(String.UnicodeScalarView(reason.unicodeScalars.prefix(reasonLengthMax)))
  }

  private static func unknownVerdict(_ text: String) -> APIError {
    .invalid("its verdict", "is \"\(text.lowercased().prefix(80))\"", accepted: "approve, reject, abstain")
  }
}

extension Substring {
  /// Splits a line of a model's answer into its first word and the text after it, without the punctuation before each.
  func splitAfterFirstWord() -> (word: String, remainder: String) {
    let text = drop { !$0.isLetter }
    let word = text.prefix(while: \.isLetter)
    let remainder = text.dropFirst(word.count).drop { !$0.isLetter && !$0.isNumber }
    return (String(word), String(remainder))
  }
}
