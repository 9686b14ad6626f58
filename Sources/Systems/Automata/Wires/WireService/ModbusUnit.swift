import Async

/// What a connection has learnt about one Modbus unit, and how long the unit's next request may take.
///
/// A unit that does not answer holds up the others behind the same gateway. So its polls are refused for a while, and
/// most attempts to reach it again are probes with a short timeout. Requests that it still answers are exempt, since it
/// may only ignore some addresses.
struct ModbusUnit {
  struct Request {
    /// The bytes that identify repetitions of the request: all bytes of a read, or the function and address of a write.
    let key: [UInt8]
    let isWrite: Bool

    init(_ bytes: [UInt8], isWrite: Bool) {
      let functionAndAddress = Array(bytes.prefix(3))
      key = isWrite ? functionAndAddress : bytes
      self.isWrite = isWrite
    }
  }

  static let fullTimeout = Duration.seconds(3)
  private static let probeTimeoutMin = Duration.milliseconds(250)
  /// One in this many attempts gets the full timeout, in case the unit has only become slower.
  private static let attemptsPerFullTimeout = 8
  private static let backoff = Backoff(first: .seconds(1), last: .seconds(10))

  /// The time that the last answer took, or `nil` if the unit has never answered.
  private(set) var latency: Duration?
  /// The number of unanswered requests since `answeredKeys` last changed.
  private var unansweredCount = 0
  /// The keys of the requests that the unit has answered. The set is emptied when one of them goes unanswered.
  private var answeredKeys: Set<[UInt8]> = []
  /// The time until which polls are refused.
  private var pausedUntil: ContinuousClock.Instant
  /// The time until which the answer to `abandonedRequest` may still arrive on a serial line, where it would be taken
  /// for the answer to the next request.
  var mayAnswerUntil: ContinuousClock.Instant
  /// The last request on a serial line. It counts as abandoned until its answer has arrived.
  var abandonedRequest: [UInt8] = []

  init(at now: ContinuousClock.Instant) {
    pausedUntil = now
    mayAnswerUntil = now
  }

  /// Returns how long to wait for the answer to a request, or `nil` if the request must not be sent now.
  ///
  /// - Parameter hasNeighbours: whether another unit has answered on the same connection.
  func timeout(for request: Request, hasNeighbours: Bool, at now: ContinuousClock.Instant) -> Duration? {
    guard now >= mayAnswerUntil else { return nil }
    let expectsAnswer = request.isWrite ? !answeredKeys.isEmpty : answeredKeys.contains(request.key)
    if expectsAnswer || !hasNeighbours { return Self.fullTimeout }
    if !request.isWrite, now < pausedUntil { return nil }
    if unansweredCount.isMultiple(of: Self.attemptsPerFullTimeout) { return Self.fullTimeout }
    let probeTimeout = max(Self.probeTimeoutMin, (latency ?? .zero) * 2)
    return min(probeTimeout, Self.fullTimeout)
  }

  /// Records that the unit has answered a request, and how long that took.
  mutating func noteAnswer(to request: Request, sentAt: ContinuousClock.Instant, at now: ContinuousClock.Instant) {
    assert(sentAt <= now)
    latency = now - sentAt
    mayAnswerUntil = sentAt
    // Only a new key ends the backoff. Otherwise each attempt at an ignored address would get the full timeout.
    if answeredKeys.insert(request.key).inserted {
      unansweredCount = 0
      pausedUntil = now
    }
  }

  /// Notes that a request went unanswered, and pauses polls for a time that grows with each such request.
  mutating func noteSilence(after request: Request, at now: ContinuousClock.Instant) {
    if answeredKeys.contains(request.key) {
      answeredKeys = []
      unansweredCount = 0
    }
    unansweredCount += 1
    pausedUntil = now + Self.backoff.delay(failures: unansweredCount)
  }
}
