import Bytes

/// Reliable, ordered delivery within one session, the same on both sides. Messages are cut into numbered segments, one a
/// frame. Every frame acknowledges segments and names the newest frame that has arrived, which tells a lost segment from
/// a late one, as in QUIC (RFC 9002).
struct Channel: Sendable {
  struct Arrival {
    var isNewest: Bool
    var messages: [[UInt8]] = []
    var end: SessionEnd?
    var retryAfter: UInt32 = 0
  }

  private struct Segment {
    var data: ArraySlice<UInt8>
    var isLast: Bool
    /// The number of the frame that carried it most recently.
    var frame: UInt32 = 0
    var sentAt: UInt64 = 0
    var isAcknowledged = false
  }

  private enum Content: UInt8 { case acknowledgement, probe, segment, lastSegment, close }

  let terms: SessionTerms
  private var cipher: SessionCipher
  private let sendsProbes: Bool
  private var heardAt: UInt64
  private var probedAt: UInt64 = 0

  /// From the oldest segment that is not acknowledged on.
  private var inFlight: [Segment] = []
  private var firstInFlight: UInt32 = 0
  /// Where in the mailbox the next segment begins.
  private var cursor = (message: 0, offset: 0)
  private var newestAcknowledgedFrame: UInt32 = 0
  private var roundTrip: (mean: UInt64, deviation: UInt64)?
  private var backOff: UInt8 = 0
  private var retransmitAt: UInt64?

  private var expected: UInt32 = 0
  /// Element n is the segment `expected + n`, if it has arrived.
  private var early: [Segment?] = []
  private var partial: [UInt8] = []
  private var acknowledgeAt: UInt64?

  private static var headerSize: Int { 17 }
  /// How long an acknowledgement waits for a frame that can carry it.
  private static var acknowledgementDelay: UInt64 { 20 }

  init(terms: SessionTerms, cipher: SessionCipher, sendsProbes: Bool, now: UInt64) {
    self.terms = terms
    self.cipher = cipher
    self.sendsProbes = sendsProbes
    heardAt = now
  }

  var deadline: UInt64 { min(lostAt, probeAt, retransmitAt ?? .max, acknowledgeAt ?? .max) }

  func isLost(now: UInt64) -> Bool { now >= lostAt || cipher.isExhausted }

  private var lostAt: UInt64 { heardAt + 3 * UInt64(terms.keepAlive) }

  private var probeAt: UInt64 {
    sendsProbes ? max(heardAt + UInt64(terms.keepAlive), probedAt + UInt64(terms.keepAlive) / 4) : .max
  }

  /// RFC 6298, with a floor of 250 ms.
  private var timeout: UInt64 {
    let base = roundTrip.map { max(250, $0.mean + 4 * $0.deviation + Self.acknowledgementDelay) } ?? 1000
    return min(base << backOff, max(base, UInt64(terms.keepAlive) / 2))
  }

  // MARK: Sending

  /// The frames that are due.
  mutating func frames(for mailbox: Mailbox, now: UInt64) -> [[UInt8]] {
    var frames: [[UInt8]] = []
    let hasTimedOut = retransmitAt.map { now >= $0 } ?? false
    for index in inFlight.indices {
      let segment = inFlight[index]
      let overtaken = newestAcknowledgedFrame > segment.frame ? newestAcknowledgedFrame - segment.frame : 0
      let isLost = !segment.isAcknowledged && (overtaken >= 3 || overtaken > 0 && now >= segment.sentAt + timeout)
      if isLost || index == 0 && hasTimedOut { frames.append(transmit(index, now: now)) }
    }
    if hasTimedOut { backOff = min(backOff + 1, 6) }
    let room = terms.frameSize - SessionFrame.overhead - SessionCipher.overhead - Self.headerSize
    while inFlight.count < terms.window, cursor.message < mailbox.outgoing.count {
      let message = mailbox.outgoing[cursor.message]
      let end = min(cursor.offset + room, message.count)
      inFlight.append(Segment(data: message[cursor.offset..<end], isLast: end == message.count))
      cursor = end == message.count ? (cursor.message + 1, 0) : (cursor.message, end)
      frames.append(transmit(inFlight.count - 1, now: now))
    }
    if !inFlight.isEmpty, hasTimedOut || retransmitAt == nil { retransmitAt = now + timeout }
    if now >= probeAt {
      probedAt = now
      frames.append(frame(.probe))
    }
    if let acknowledgeAt, now >= acknowledgeAt { frames.append(frame(.acknowledgement)) }
    return frames
  }

  mutating func closingFrame(retryAfter: UInt32) -> [UInt8] { frame(.close, number: retryAfter) }

  private mutating func transmit(_ index: Int, now: UInt64) -> [UInt8] {
    inFlight[index].frame = cipher.counter
    inFlight[index].sentAt = now
    let segment = inFlight[index]
    return frame(segment.isLast ? .lastSegment : .segment, number: firstInFlight &+ UInt32(index), segment.data)
  }

  private mutating func frame(_ content: Content, number: UInt32 = 0, _ data: ArraySlice<UInt8> = []) -> [UInt8] {
    var arrived: UInt32 = 0
    for index in early.indices where early[index] != nil { arrived |= 1 << UInt32(index) }
    var writer = ByteWriter()
    writer.put(content.rawValue)
    writer.put(cipher.highestReceived)
    writer.put(expected)
    writer.put(arrived)
    writer.put(number)
    acknowledgeAt = nil
    return cipher.seal(.data, writer.bytes + data)
  }

  // MARK: Receiving

  /// - Returns: `nil` unless the frame is authentic and new.
  mutating func receive(_ frame: SessionFrame, mailbox: inout Mailbox, now: UInt64) -> Arrival? {
    guard frame.body.count + SessionFrame.overhead <= terms.frameSize,
      let (plain, isNewest) = cipher.open(.data, frame.body)
    else { return nil }
    heardAt = now
    var arrival = Arrival(isNewest: isNewest)
    var reader = SteadyReader(plain)
    let content = Content(rawValue: reader.u8())
    let (newest, next, arrived, number) = (reader.u32(), reader.u32(), reader.u32(), reader.u32())
    guard let content, !reader.isBroken, newest < cipher.counter,
      Int32(bitPattern: next &- firstInFlight) <= inFlight.count
    else { return Arrival(isNewest: isNewest, end: .violation) }
    acknowledge(newest: newest, next: next, arrived: arrived, mailbox: &mailbox, now: now)
    switch content {
    case .acknowledgement: break
    case .probe: acknowledgeAt = now
    case .close: (arrival.end, arrival.retryAfter) = (.ended, number)
    case .segment, .lastSegment:
      take(
        Segment(data: plain[Self.headerSize...], isLast: content == .lastSegment), number: number, &arrival, now: now)
    }
    return arrival
  }

  private mutating func acknowledge(newest: UInt32, next: UInt32, arrived: UInt32, mailbox: inout Mailbox, now: UInt64)
  {
    if newest > newestAcknowledgedFrame {
      newestAcknowledgedFrame = newest
      if let segment = inFlight.first(where: { $0.frame == newest }) { measure(now - min(now, segment.sentAt)) }
    }
    let count = Int(Int32(bitPattern: next &- firstInFlight))
    guard count >= 0 else { return }
    // Only this cumulative acknowledgement means that a message has been delivered.
    for segment in inFlight[..<count] where segment.isLast {
      mailbox.removeFirst()
      cursor.message -= 1
    }
    inFlight.removeFirst(count)
    firstInFlight = next
    for index in inFlight.indices where arrived >> UInt32(index) & 1 == 1 { inFlight[index].isAcknowledged = true }
    if count > 0 { (backOff, retransmitAt) = (0, nil) }
    if inFlight.isEmpty { inFlight = [] }
  }

  private mutating func measure(_ sample: UInt64) {
    guard let (mean, deviation) = roundTrip else { return roundTrip = (sample, sample / 2) }
    roundTrip = ((7 * mean + sample) / 8, (3 * deviation + max(mean, sample) - min(mean, sample)) / 4)
  }

  private mutating func take(_ segment: Segment, number: UInt32, _ arrival: inout Arrival, now: UInt64) {
    let distance = number &- expected
    let mayWait = distance == 0 && early.isEmpty && acknowledgeAt == nil && segment.isLast && terms.window > 1
    acknowledgeAt = mayWait ? now + Self.acknowledgementDelay : now
    guard distance < UInt32(terms.window) else { return }
    while early.count <= Int(distance) { early.append(nil) }
    early[Int(distance)] = segment
    while let first = early.first, let next = first {
      early.removeFirst()
      expected &+= 1
      guard partial.count + next.data.count <= MessageForm.sizeLimit + 4 else { return arrival.end = .violation }
      partial += next.data
      if next.isLast {
        arrival.messages.append(partial)
        partial = []
      }
    }
    if early.isEmpty { early = [] }
  }
}
