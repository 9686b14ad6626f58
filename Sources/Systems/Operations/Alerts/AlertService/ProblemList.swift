import Model

/// The problems that an alert lists in its status and in its notices.
struct ProblemList: Sendable {
  static let countMax = 100
  /// The number of problems of each owner that are listed even if other owners have filled the list. A lost node thus
  /// gets a place among the failures that it has caused.
  static let reservedPerOwner = 10
  /// The limit that includes the reserved places.
  static let countWithReserveMax = 200

  var items: [Problem]
  /// The number of problems that fire and have no place in the list.
  private(set) var truncated = 0

  init(_ items: [Problem]) { self.items = items }

  /// Brings the list up to date with the symptoms.
  ///
  /// - Parameter failing: The recipients whose last delivery has failed.
  mutating func update(from symptoms: Symptoms, recipients: [Recipient], failing: Set<Recipient>, at now: Timestamp) {
    var unlisted = symptoms.all.mapValues { $0.filter { $0.value.firesAt <= now } }
    for index in items.indices {
      let symptom = unlisted[items[index].subject]?.removeValue(forKey: items[index].rule)
      items[index].follow(symptom, at: now)
    }
    items.removeAll { $0.isResolved(for: recipients) }
    let new = unlisted.flatMap { subject, symptoms in symptoms.map { Problem(subject, $0.key, $0.value, at: now) } }
    add(new.sorted(by: Problem.isListedBefore), working: recipients.filter { !failing.contains($0) })
    assert(truncated == 0 || items.count >= Self.countMax, "a problem is left out although there is room")
    assert(items.allSatisfy { $0.changedAt <= now }, "a problem has changed in the future")
  }

  /// Adds the problems for which there is room. They displace resolved ones that only failing recipients wait for.
  private mutating func add(_ new: [Problem], working: [Recipient]) {
    var excess = items.count + new.count - Self.countMax
    items.removeAll { problem in
      guard excess > 0, problem.isResolved(for: working) else { return false }
      excess -= 1
      return true
    }
    var countByOwner = Dictionary(items.map { ($0.subject.owner, 1) }, uniquingKeysWith: +)
    truncated = 0
    for problem in new {
      let hasReservedPlace = countByOwner[problem.subject.owner, default: 0] < Self.reservedPerOwner
      guard items.count < (hasReservedPlace ? Self.countWithReserveMax : Self.countMax) else {
        truncated += 1
        continue
      }
      items.append(problem)
      countByOwner[problem.subject.owner, default: 0] += 1
    }
  }

  /// Returns everything that fires, and the resolved problems that the recipient has not heard of.
  ///
  /// A notice that is too long loses its end. So news comes first, and among equals what fires, and then the cluster.
  func notice(for recipient: Recipient) -> Notice {
    func rank(_ problem: Problem) -> (Int, Int, Int) {
      let isNews = problem.told[recipient] != problem.state
      return (isNews ? 0 : 1, problem.state == .firing ? 0 : 1, problem.subject.belongsToCluster ? 0 : 1)
    }
    let problems = items.filter { !$0.isResolved(for: [recipient]) }
    return Notice(problems: problems.sorted { rank($0) < rank($1) }, truncated: truncated)
  }

  /// Moves the times of the problems along with a wall clock that has jumped.
  mutating func shiftTimers(by jump: Duration) {
    for index in items.indices {
      items[index].changedAt = items[index].changedAt + jump
      if !items[index].rule.followsCalendar { items[index].since = items[index].since + jump }
    }
  }
}

extension Problem {
  fileprivate init(_ subject: Subject, _ rule: Rule, _ symptom: Symptom, at now: Timestamp) {
    self.init(
      subject: subject, rule: rule, message: symptom.message.oneLine, since: symptom.since, changedAt: now,
      until: symptom.until,
      details: symptom.details?.split(separator: "\n").map { String($0).printable }.joined(separator: "\n"))
  }

  /// Takes on the present symptom, which is `nil` if the rule no longer fires.
  fileprivate mutating func follow(_ symptom: Symptom?, at now: Timestamp) {
    let newState: State = symptom == nil ? .resolved : .firing
    // Messages of what is not ready change with every attempt, and each change would be a write.
    if let symptom, newState != state || rule == .failed || rule == .expiring {
      message = symptom.message.oneLine
      since = symptom.since
    }
    if newState != state || changedAt > now { changedAt = now }
    state = newState
    until = symptom?.until
  }

  /// Returns whether the problem is resolved and all of these recipients know it.
  fileprivate func isResolved(for recipients: [Recipient]) -> Bool {
    state == .resolved && recipients.allSatisfy { told[$0] == .resolved }
  }

  fileprivate static func isListedBefore(_ first: Problem, _ second: Problem) -> Bool {
    func key(_ problem: Problem) -> (Int, String, String, String, String) {
      let subject = problem.subject
      let owner = subject.owner?.text ?? ""
      return (subject.belongsToCluster ? 0 : 1, subject.kind, subject.name, problem.rule.rawValue, owner)
    }
    return key(first) < key(second)
  }
}
