import Async
import CommonSchema
import JSON
import Model
import OperationsSchema

/// Decides what one alert sends, and when: a value without I/O, clock or randomness.
///
/// A notice is due when a recipient has not accepted the present state of a problem. That is kept in the status, so a
/// new daemon repeats nothing and forgets nothing.
struct AlertCore: Sendable {
  static let backoff = Backoff(first: .seconds(1), last: .seconds(300))

  /// How the deliveries to one recipient have gone.
  private struct Progress: Sendable {
    var sentAt: Timestamp?
    var failures = 0
    var error: String?
    var retryAt: Timestamp?
    /// The limit for the next attempt, after the recipient has refused a longer notice.
    var lengthMax: Int?
  }

  let spec: AlertSpec
  let generation: Int64
  var symptoms: Symptoms
  private let key: ResourceKey
  private var problems: ProblemList
  private var progress: [Recipient: Progress] = [:]
  private var heartbeat: V1.Alert.Status.Heartbeat?
  private var conditions: [V1.Condition]

  /// Continues from a status that an earlier core has returned, or from an empty one.
  init(_ key: ResourceKey, _ spec: AlertSpec, generation: Int64, status: JSON, privilege: Privilege, at now: Timestamp)
  {
    self.key = key
    self.spec = spec
    self.generation = generation
    symptoms = Symptoms(spec, scope: WatchScope(owner: key.owner, requestedOwners: spec.owners, privilege: privilege))
    let status = V1.Alert.Status(status)
    problems = ProblemList(status.problems.map { Problem($0, recipients: spec.recipients) })
    conditions = status.conditions
    heartbeat = spec.heartbeat == nil ? nil : status.heartbeat
    // The clock may have been set back since the status was written, so its times are limited to what is possible.
    let latestEnd = now + max(Symptoms.outOfMemoryPeriod, spec.restarts?.within ?? .zero)
    for problem in problems.items where problem.state == .firing {
      let since = min(problem.since, now)
      let until = problem.rule.followsCalendar ? problem.until : problem.until.map { min($0, latestEnd) }
      let symptom = Symptom(since: since, firesAt: since, until: until, message: problem.message)
      symptoms.set(symptom, for: problem.rule, of: problem.subject)
    }
    for recipient in spec.recipients {
      let saved = status.receivers[recipient.channel.rawValue] ?? .empty
      progress[recipient] = Progress(
        sentAt: saved.sentAt.map { min($0, now) }, failures: Int(saved.failures), error: saved.error)
    }
    setPrivilege(privilege, at: now)
  }

  // MARK: Events

  /// Takes on the present privilege of the alert's owner.
  ///
  /// Problems that the alert may no longer see are dropped without a notice, since they are not resolved. If that
  /// leaves `spec.watch.owners` without effect, the alert reports it as a problem of its own.
  mutating func setPrivilege(_ privilege: Privilege, at now: Timestamp) {
    symptoms.setPrivilege(privilege)
    let scope = symptoms.scope
    problems.items.removeAll { !scope.includes($0.subject, rule: $0.rule) }
    let subject = Subject(kind: key.kind, name: key.name)
    let symptom = symptoms.all[subject]?[.forbidden] ?? Symptom(since: now, firesAt: now, message: forbiddenMessage)
    symptoms.set(scope.isForbidden ? symptom : nil, for: .forbidden, of: subject)
  }

  private var forbiddenMessage: String {
    "ignores spec.watch.owners, because its owner \(key.owner) is not an administrator".oneLine
  }

  /// Moves all timers along with a wall clock that has jumped, so that each has as much time left as before.
  mutating func shiftTimers(by jump: Duration) {
    symptoms.shiftTimers(by: jump)
    problems.shiftTimers(by: jump)
    for (recipient, before) in progress {
      progress[recipient]?.sentAt = before.sentAt.map { $0 + jump }
      progress[recipient]?.retryAt = before.retryAt.map { $0 + jump }
    }
  }

  /// Brings the problems up to date with the symptoms.
  mutating func advance(to now: Timestamp) {
    symptoms.expire(at: now)
    let failing = Set(progress.filter { $0.value.error != nil }.keys)
    problems.update(from: symptoms, recipients: spec.recipients, failing: failing, at: now)
    for recipient in spec.recipients where dueAt(recipient) == nil {
      progress[recipient] = Progress(sentAt: progress[recipient]?.sentAt)
    }
  }

  mutating func noteDelivery(of notice: Notice, to recipient: Recipient, _ outcome: DeliveryOutcome, at now: Timestamp)
  {
    guard var updated = progress[recipient] else { return }
    guard case .failed(let error) = outcome else {
      progress[recipient] = Progress(sentAt: now)
      for sent in notice.problems {
        guard let index = problems.items.firstIndex(where: sent.isSame) else { continue }
        problems.items[index].told[recipient] = sent.state
      }
      return
    }
    updated.failures += 1
    updated.error = error.message
    var delay = Self.backoff.delay(failures: updated.failures)
    if let length = error.refusedLength {
      // The server is up, and the next attempt is a different message, so there is no reason to back off.
      updated.lengthMax = length / 2
      delay = Self.backoff.first
    }
    updated.retryAt = now + max(delay, error.retryAfter ?? .zero)
    progress[recipient] = updated
  }

  /// Records the result of a heartbeat. The status changes only with the result, so that heartbeats cause no writes.
  mutating func noteHeartbeat(error: String?, at now: Timestamp) {
    guard spec.heartbeat != nil else { return }
    if heartbeat == nil || (heartbeat?.error == nil) != (error == nil) { heartbeat = .init(since: now) }
    heartbeat?.error = error
  }

  // MARK: Decisions

  /// Whether nothing fires, is about to fire, or waits to be sent.
  var isIdle: Bool { symptoms.all.isEmpty && problems.items.isEmpty }

  private func dueAt(_ recipient: Recipient) -> Timestamp? {
    guard let progress = progress[recipient] else { return nil }
    let oldestNews = problems.items.filter { $0.told[recipient] != $0.state }.map(\.changedAt).min()
    var due = oldestNews.map { max($0, progress.sentAt ?? $0) + spec.groupWait }
    if due == nil, let period = spec.repeatAfter, problems.items.contains(where: { $0.state == .firing }) {
      due = progress.sentAt.map { $0 + period }
    }
    return due.map { max($0, progress.retryAt ?? $0) }
  }

  /// Returns what to send now. Mailboxes that get the same notice share a delivery.
  ///
  /// - Parameter busy: The recipients to which a delivery is under way.
  func deliveries(at now: Timestamp, except busy: Set<Recipient> = []) -> [Delivery] {
    guard !spec.isStopped else { return [] }
    var deliveries: [Delivery] = []
    for recipient in spec.recipients where !busy.contains(recipient) {
      guard let due = dueAt(recipient), due <= now else { continue }
      var notice = problems.notice(for: recipient)
      notice.lengthMax = progress[recipient]?.lengthMax
      let shared = deliveries.firstIndex { $0.recipients.first?.channel == recipient.channel && $0.notice == notice }
      if let shared {
        deliveries[shared].recipients.append(recipient)
      } else {
        deliveries.append(Delivery(notice: notice, recipients: [recipient]))
      }
    }
    return deliveries
  }

  /// Returns the next time at which something changes without an event.
  func wakeAt(after now: Timestamp) -> Timestamp? {
    let times = symptoms.all.values.flatMap(\.values).flatMap { [$0.firesAt, $0.until] } + spec.recipients.map(dueAt)
    return times.compactMap(\.self).filter { $0 > now }.min()
  }

  // MARK: Status

  mutating func status(at now: Timestamp) -> JSON {
    var receivers: Members<V1.AlertReceiver> = [:]
    var errors: [String] = []
    for channel in Channel.allCases {
      guard let receiver = status(of: channel) else { continue }
      receivers[channel.rawValue] = receiver
      if let error = receiver.error { errors.append("\(channel.rawValue): \(error)") }
    }
    if let error = heartbeat?.error { errors.append("\(Heartbeat.receiverName): \(error)") }
    var reason = errors.isEmpty ? "Watching" : "DeliveryFailed"
    if symptoms.scope.isForbidden {
      reason = "Forbidden"
      errors.append(forbiddenMessage)
    }
    let error = errors.joined(separator: "; ")
    conditions.set("Ready", errors.isEmpty, reason: reason, message: error, at: now)
    let firing = problems.items.filter { $0.state == .firing }
    var phase = firing.isEmpty ? "Ready" : "Firing"
    if !errors.isEmpty { phase = "Degraded" }
    if spec.isStopped { phase = "Stopped" }
    return V1.Alert.Status(
      phase: phase, observedGeneration: generation,
      message: errors.isEmpty ? firing.last?.sentence : error, conditions: conditions,
      firing: Int64(firing.count + problems.truncated),
      problems: problems.items.map { $0.status(recipients: spec.recipients) }, receivers: receivers,
      heartbeat: heartbeat
    ).json
  }

  /// Sums up the recipients of a channel: the latest success, and the failure of the first one that fails.
  private func status(of channel: Channel) -> V1.AlertReceiver? {
    let all = spec.recipients.filter { $0.channel == channel }.compactMap { progress[$0] }
    guard !all.isEmpty else { return nil }
    let failing = all.first { $0.error != nil }
    return V1.AlertReceiver(
      sentAt: all.compactMap(\.sentAt).max(), error: failing?.error, retryAt: failing?.retryAt,
      failures: failing.map { Int64($0.failures) })
  }
}
