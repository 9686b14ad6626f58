import Model

/// Collects the symptoms of one resource while the rules are applied to its status.
struct Findings {
  /// Whether the resource was read from a list, so that its status may be old.
  let isListed: Bool
  let now: Timestamp
  var found: [Rule: Symptom]
  private let before: [Rule: Symptom]

  /// Starts with the earlier symptoms that do not depend on the status: events that last for a time, and a full disk.
  init(before: [Rule: Symptom], isListed: Bool, now: Timestamp) {
    self.before = before
    self.isListed = isListed
    self.now = now
    found = before.filter { $0.value.until != nil || $0.key == .diskPressure }
  }

  func wasFiring(_ rule: Rule) -> Bool { before[rule].map { $0.firesAt <= now } ?? false }

  /// Records that a rule applies. If it applied before, its timer goes on.
  ///
  /// - Parameters:
  ///   - since: When the condition began, according to the status.
  ///   - delay: How long the condition must last before it fires.
  ///   - words: The parts of the message, of which the empty ones are left out.
  mutating func note(_ rule: Rule, since: Timestamp? = nil, after delay: Duration = .zero, _ words: String...) {
    let start = min(before[rule]?.since ?? since ?? now, now)
    // The clock of another node may have written the status, so a change that has just arrived is timed from now.
    let timerStart = isListed ? start : now
    found[rule] = Symptom(
      since: start, firesAt: min(before[rule]?.firesAt ?? timerStart + delay, now + delay),
      message: words.filter { !$0.isEmpty }.joined(separator: ": "))
  }
}
