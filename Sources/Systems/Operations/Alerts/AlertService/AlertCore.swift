import Async
import CommonSchema
import Control
import JSON
import Model
import OperationsSchema

/// Decides what one alert sends, and when: a value without I/O, clock or randomness.
///
/// A notice is due when a receiver has not accepted the present state of a problem. That is kept in the status, so a new
/// daemon repeats nothing and forgets nothing.
struct AlertCore: Sendable {
  static let problemsMax = 100
  static let backoff = Backoff(first: .seconds(1), last: .seconds(300))

  private struct Receiver: Sendable {
    var sentAt: Timestamp?
    var failures = 0
    var error: String?
    var retryAt: Timestamp?
  }

  let spec: AlertSpec
  let generation: Int64
  var symptoms: Symptoms
  private var problems: [Problem]
  /// Problems that fire and have no place in the list.
  private var truncated = 0
  private var receivers: [Channel: Receiver] = [:]
  private var conditions: [V1.Condition]

  init(_ spec: AlertSpec, generation: Int64, status: JSON) {
    (self.spec, self.generation) = (spec, generation)
    symptoms = Symptoms(spec)
    let status = V1.Alert.Status(status)
    problems = status.problems.map(Problem.init)
    conditions = status.conditions
    for problem in problems where problem.state == .firing {
      symptoms.all[problem.subject, default: [:]][problem.rule] = Symptom(
        since: problem.since, firesAt: problem.since, until: problem.until, message: problem.message)
    }
    for channel in spec.channels {
      let saved = status.receivers[channel.rawValue] ?? .empty
      receivers[channel] = Receiver(sentAt: saved.sentAt, failures: Int(saved.failures), error: saved.error)
    }
  }

  /// Brings the problems up to date with the symptoms.
  mutating func advance(to now: Timestamp) {
    symptoms.expire(at: now)
    var firing = symptoms.all.mapValues { $0.filter { $0.value.firesAt <= now } }
    for index in problems.indices {
      var problem = problems[index]
      let symptom = firing[problem.subject]?.removeValue(forKey: problem.rule)
      let state: Problem.State = symptom == nil ? .resolved : .firing
      // Messages of what is not ready change with every attempt, and each change would be a write.
      if let symptom, state != problem.state || problem.rule == .failed {
        (problem.message, problem.since) = (symptom.message.oneLine, symptom.since)
      }
      if state != problem.state || problem.changedAt > now { (problem.state, problem.changedAt) = (state, now) }
      problem.until = symptom?.until
      problems[index] = problem
    }
    problems.removeAll { problem in
      problem.state == .resolved && spec.channels.allSatisfy { problem.told[$0] == .resolved }
    }
    let new = firing.flatMap { subject, symptoms in symptoms.map { (subject: subject, rule: $0.key, symptom: $0.value) }
    }
    truncated = 0
    for (subject, rule, symptom) in new.sorted(by: {
      ($0.subject.kind, $0.subject.name, $0.rule.rawValue) < ($1.subject.kind, $1.subject.name, $1.rule.rawValue)
    }) {
      if problems.count >= AlertCore.problemsMax {
        // Only for a receiver that is down does news displace an end that it has not heard of.
        guard receivers.values.contains(where: { $0.error != nil }),
          let index = problems.firstIndex(where: { $0.state == .resolved })
        else {
          truncated += 1
          continue
        }
        problems.remove(at: index)
      }
      problems.append(
        Problem(
          subject: subject, rule: rule, message: symptom.message.oneLine, since: symptom.since, changedAt: now,
          until: symptom.until,
          details: symptom.details?.split(separator: "\n").map { String($0).printable }.joined(separator: "\n")))
    }
    for channel in spec.channels {
      // The clock was set back.
      if let time = receivers[channel]?.sentAt, time > now { receivers[channel]?.sentAt = now }
      if let time = receivers[channel]?.retryAt, time - now > AlertCore.backoff.last {
        receivers[channel]?.retryAt = now
      }
      if dueAt(channel) == nil { receivers[channel] = Receiver(sentAt: receivers[channel]?.sentAt) }
    }
    assert(truncated == 0 || problems.count >= AlertCore.problemsMax, "a problem is left out although there is room")
    assert(problems.allSatisfy { $0.changedAt <= now }, "a problem has changed in the future")
    assert(Set(receivers.keys) == Set(spec.channels), "the receivers differ from the channels")
  }

  private func dueAt(_ channel: Channel) -> Timestamp? {
    guard let receiver = receivers[channel] else { return nil }
    var due = problems.filter { $0.told[channel] != $0.state }.map(\.changedAt).min()
      .map { max($0, receiver.sentAt ?? $0) + spec.groupWait }
    if due == nil, let period = spec.repeatAfter, problems.contains(where: { $0.state == .firing }) {
      due = receiver.sentAt.map { $0 + period }
    }
    return due.map { max($0, receiver.retryAt ?? $0) }
  }

  /// What to send now: everything that fires, and the ends that the receiver has not heard of.
  func notice(for channel: Channel, at now: Timestamp) -> Notice? {
    guard let due = dueAt(channel), due <= now else { return nil }
    return Notice(
      problems: problems.filter { $0.state == .firing || $0.told[channel] != .resolved }, truncated: truncated)
  }

  /// - Parameter error: `nil`: the receiver has accepted it.
  mutating func noteDelivery(of notice: Notice, to channel: Channel, error: String?, at now: Timestamp) {
    guard let receiver = receivers[channel] else { return }
    if let error {
      let failures = receiver.failures + 1
      receivers[channel] = Receiver(
        sentAt: receiver.sentAt, failures: failures, error: error,
        retryAt: now + AlertCore.backoff.delay(failures: failures))
      return
    }
    receivers[channel] = Receiver(sentAt: now)
    for sent in notice.problems {
      if let index = problems.firstIndex(where: sent.isSame) { problems[index].told[channel] = sent.state }
    }
  }

  /// When something changes without an event.
  func wakeAt(after now: Timestamp) -> Timestamp? {
    let times = symptoms.all.values.flatMap(\.values).flatMap { [$0.firesAt, $0.until] } + spec.channels.map(dueAt)
    return times.compactMap(\.self).filter { $0 > now }.min()
  }

  mutating func status(at now: Timestamp) -> JSON {
    let firing = problems.filter { $0.state == .firing }
    var shown: Members<V1.AlertReceiver> = [:]
    var errors: [String] = []
    for channel in spec.channels {
      guard let receiver = receivers[channel] else { continue }
      if let error = receiver.error { errors.append("\(channel.rawValue): \(error)") }
      shown[channel.rawValue] = .init(
        sentAt: receiver.sentAt, error: receiver.error, retryAt: receiver.retryAt,
        failures: receiver.failures > 0 ? Int64(receiver.failures) : nil)
    }
    let error = errors.joined(separator: "; ")
    conditions.set(
      "Ready", errors.isEmpty, reason: errors.isEmpty ? "Watching" : "DeliveryFailed", message: error, at: now)
    let message = errors.isEmpty ? firing.last?.sentence : error
    return V1.Alert.Status(
      phase: !errors.isEmpty ? "Degraded" : firing.isEmpty ? "Ready" : "Firing", observedGeneration: generation,
      message: message, conditions: conditions, firing: Int64(firing.count + truncated),
      problems: problems.map(\.status),
      receivers: shown
    ).json
  }
}
