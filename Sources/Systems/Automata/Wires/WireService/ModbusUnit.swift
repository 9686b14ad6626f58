import Async

/// What a connection has learnt about one Modbus unit, and how long the unit's next request may take.
///
/// A unit that does not answer holds up the others behind the same gateway. So its polls are refused for a while, and
/// most attempts to reach it again get little time. Requests that it still answers are exempt, since it may only ignore
/// some addresses.
struct ModbusUnit {
  struct Request {
    /// The request's bytes; those of a write end before its value.
    let subject: [UInt8]
    let isWrite: Bool

    init(_ bytes: [UInt8], isWrite: Bool) {
      subject = isWrite ? Array(bytes.prefix(3)) : bytes
      self.isWrite = isWrite
    }
  }

  static let fullTimeout = Duration.seconds(3)
  private static let probeTimeout = Duration.milliseconds(250)
  /// Every so many attempts get the full timeout, in case the unit has become slower.
  private static let probesPerFullAttempt = 8
  private static let pause = Backoff(first: .seconds(1), last: .seconds(10))

  /// How long its last answer took; `nil` if it has never answered.
  private(set) var latency: Duration?
  /// Requests that it has not answered since it last answered one that was not in `served`.
  private var silences = 0
  /// The subjects of the requests that it has answered. Emptied when it leaves one of them unanswered.
  private var served: Set<[UInt8]> = []
  private var pausedUntil: ContinuousClock.Instant
  /// On a serial line: until then its answer to an abandoned request may come, and would pass for that of the next one.
  var mayAnswerUntil: ContinuousClock.Instant
  /// That request.
  var abandoned: [UInt8] = []

  init(at now: ContinuousClock.Instant) {
    pausedUntil = now
    mayAnswerUntil = now
  }

  /// - Parameter hasNeighbours: whether another unit has answered on the same connection.
  /// - Returns: how long to wait for the answer, or `nil` if the request must not be sent now.
  func timeout(for request: Request, hasNeighbours: Bool, at now: ContinuousClock.Instant) -> Duration? {
    let isLimited = hasNeighbours && (request.isWrite ? served.isEmpty : !served.contains(request.subject))
    let isPaused = isLimited && !request.isWrite && now < pausedUntil
    if isPaused || now < mayAnswerUntil { return nil }
    let isProbe = isLimited && !silences.isMultiple(of: Self.probesPerFullAttempt)
    guard isProbe else { return Self.fullTimeout }
    return min(max(Self.probeTimeout, (latency ?? .zero) * 2), Self.fullTimeout)
  }

  mutating func noteAnswer(to request: Request, sentAt: ContinuousClock.Instant, at now: ContinuousClock.Instant) {
    latency = now - sentAt
    mayAnswerUntil = sentAt
    // Only a new subject ends the backoff. Otherwise each attempt at an ignored address would get the full timeout.
    if served.insert(request.subject).inserted {
      silences = 0
      pausedUntil = now
    }
  }

  mutating func noteSilence(after request: Request, at now: ContinuousClock.Instant) {
    if served.contains(request.subject) {
      served = []
      silences = 0
    }
    silences += 1
    pausedUntil = now + Self.pause.delay(failures: silences)
  }
}
