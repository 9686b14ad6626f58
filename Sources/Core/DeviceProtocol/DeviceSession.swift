import Bytes
import DataItems

/// The device's side of version 2, from one reset to the next. Times are milliseconds of a monotonic clock.
///
/// After ``connect(as:introduction:now:)`` it makes a new session by itself whenever it has none. Messages wait for a session, and stay
/// until they are acknowledged. A repeated request is answered as before, and not handed on.
public struct DeviceSession: Sendable {
  public enum Effect: Sendable, Equatable {
    case transmit([UInt8])
    /// - Parameter isResumed: the server still knows the previous session.
    case opened(isResumed: Bool)
    case received(Envelope)
    case unreadable(MessageError)
    case closed(SessionEnd)
    /// The session tries again later by itself.
    case refused(Refusal)
  }

  private struct Handshake {
    var claim: Claim
    var frame: [UInt8]
    /// Once the challenge has come.
    var cipher: SessionCipher?
    var transmissions = 0
  }

  public let instance: UInt64
  private let settings: SessionSettings
  private let cryptography: any DeviceCryptography
  private var credential: DeviceCredential?
  private var introduction = DataItem.null
  private var connection: UInt64 = 0
  private var handshake: Handshake?
  /// When the next frame of a handshake is due.
  private var attemptAt: UInt64?
  private var attempts: UInt8 = 0
  private var channel: Channel?
  private var mailbox: Mailbox
  private var serverEpoch: UInt64?
  private var responses = ResponseCache()

  public init(settings: SessionSettings = SessionSettings(), cryptography: any DeviceCryptography) {
    self.settings = settings
    self.cryptography = cryptography
    instance = bigEndian(cryptography.random(8)[...])
    mailbox = Mailbox(form: settings.forms.first ?? .binary)
  }

  public var isOpen: Bool { channel != nil }
  public var terms: SessionTerms? { channel?.terms }
  /// 0 once the server has every message.
  public var unacknowledgedBytes: Int { mailbox.outgoingBytes }
  public var canSend: Bool { mailbox.outgoingBytes < settings.queueLimit }
  /// When ``advance(now:)`` is to be called. Any call may change it.
  public var deadline: UInt64? { channel.map { min($0.deadline, attemptAt ?? .max) } ?? attemptAt }

  /// Begins a handshake: at the start, when a transport has connected, or to change the key. An open session is closed.
  ///
  /// - Parameter introduction: for the server to see before any message; with a token `{name, hardware}`: the name
  ///   that the device wishes, and bytes that stay the same across resets. At most 1000 bytes of CBOR.
  public mutating func connect(as credential: DeviceCredential, introduction: DataItem = .null, now: UInt64) -> [Effect]
  {
    // The server ends a session with the same key id by itself, without taking the device for away.
    let effects = credential.keyID == self.credential?.keyID ? [] : close()
    disconnect()
    self.credential = credential
    self.introduction = introduction
    (attemptAt, attempts) = (now, 0)
    return effects + advance(now: now)
  }

  /// The transport is gone: nothing is sent until the next ``connect(as:introduction:now:)``. There is no effect `closed` for this.
  public mutating func disconnect() { (channel, handshake, attemptAt) = (nil, nil, nil) }

  /// Like ``disconnect()``, but tells the server.
  public mutating func close() -> [Effect] {
    defer { disconnect() }
    return (channel?.closingFrame(retryAfter: 0)).map { [.transmit($0)] } ?? []
  }

  /// Responses may take twice the queue limit, so that reports do not crowd them out.
  public mutating func send(_ envelope: Envelope, now: UInt64) throws(MessageError) -> [Effect] {
    if case .response(let command, let outcome) = envelope.message {
      responses.finish(command, outcome)
      try mailbox.add(envelope, limit: 2 * settings.queueLimit)
    } else {
      try mailbox.add(envelope, limit: settings.queueLimit)
    }
    return transmissions(now: now)
  }

  public mutating func receive(_ bytes: [UInt8], now: UInt64) -> [Effect] {
    guard let frame = SessionFrame(bytes), frame.connection == connection else { return [] }
    switch frame.kind {
    case .challenge: return receiveChallenge(frame, now: now)
    case .accept: return receiveAccept(frame, now: now)
    case .refusal: return receiveRefusal(frame, now: now)
    case .data: return receiveData(frame, now: now)
    case .hello, .open, .search, .found: return []
    }
  }

  public mutating func advance(now: UInt64) -> [Effect] {
    var effects: [Effect] = []
    if channel?.isLost(now: now) == true {
      channel = nil
      attemptAt = attemptAt ?? now
      effects.append(.closed(.silence))
    }
    if let attemptAt, now >= attemptAt { effects += attempt(now: now) }
    return effects + transmissions(now: now)
  }

  // MARK: Handshake

  private mutating func attempt(now: UInt64) -> [Effect] {
    guard let credential else { return [] }
    if handshake?.transmissions ?? .max >= 5 {
      let claim = Claim(keyID: Array(credential.keyID.prefix(255)), instance: instance, nonce: cryptography.random(16))
      connection = claim.connection
      let hello = SessionFrame(
        .hello, connection: connection, body: claim.bytes + claim.tag(.hello, key: credential.key))
      handshake = Handshake(claim: claim, frame: hello.bytes)
    }
    handshake?.transmissions += 1
    attemptAt = now + spread(500 << attempts)
    attempts = min(attempts + 1, 4)
    return handshake.map { [.transmit($0.frame)] } ?? []
  }

  /// Up to half as much again, so that the devices of a server that comes back do not all arrive at once.
  private func spread(_ delay: UInt64) -> UInt64 { delay + delay * bigEndian(cryptography.random(1)[...]) / 512 }

  private mutating func receiveChallenge(_ frame: SessionFrame, now: UInt64) -> [Effect] {
    guard let key = credential?.key, let claim = handshake?.claim, handshake?.cipher == nil, frame.body.count == 32
    else { return [] }
    let challenge = Array(frame.body[..<16])
    guard KeyDerivation.areEqual(claim.tag(.challenge, challenge: challenge, key: key), Array(frame.body[16...])) else {
      return []
    }
    var cipher = claim.cipher(challenge: challenge, key: key, isDevice: true, cryptography)
    let open = cipher.seal(.open, after: claim.bytes, settings.offer(introduction: introduction))
    handshake = Handshake(claim: claim, frame: open, cipher: cipher)
    attempts = min(attempts, 1)
    return attempt(now: now)
  }

  private mutating func receiveAccept(_ frame: SessionFrame, now: UInt64) -> [Effect] {
    guard var cipher = handshake?.cipher, let plain = cipher.open(.accept, frame.body)?.plain else { return [] }
    var reader = SteadyReader(plain)
    let (terms, epoch) = (SessionTerms.read(from: &reader), reader.number(8))
    guard let terms, !reader.isBroken, settings.forms.contains(terms.form),
      terms.frameSize <= max(128, settings.frameSize), terms.window <= max(1, settings.window)
    else { return [] }
    let closing: [Effect] = isOpen ? [.closed(.replaced)] : []
    let isResumed = epoch == serverEpoch
    if !isResumed { mailbox.forgetDelivered() }
    serverEpoch = epoch
    (handshake, attemptAt, attempts) = (nil, nil, 0)
    channel = Channel(terms: terms, cipher: cipher, sendsProbes: true, now: now)
    mailbox.use(terms.form)
    return closing + transmissions(now: now) + [.opened(isResumed: isResumed)]
  }

  private mutating func receiveRefusal(_ frame: SessionFrame, now: UInt64) -> [Effect] {
    var reader = SteadyReader(frame.body)
    let (reason, retryAfter) = (Refusal(rawValue: reader.u8()), UInt64(reader.u32()))
    guard let reason, !reader.isBroken else { return [] }
    if reader.isAtEnd {
      // Anybody who sees a frame can forge this, so the session goes on until a new one replaces it.
      if isOpen, attemptAt == nil { attemptAt = now + spread(200) }
      return []
    }
    guard let nonce = handshake?.claim.nonce, nonce[..<8] == frame.body[5...] else { return [] }
    handshake = nil
    if reason == .busy { attemptAt = now + spread(max(100, min(retryAfter, 60000))) }
    return [.refused(reason)]
  }

  // MARK: Messages

  private mutating func receiveData(_ frame: SessionFrame, now: UInt64) -> [Effect] {
    guard let arrival = channel?.receive(frame, mailbox: &mailbox, now: now) else { return [] }
    var effects: [Effect] = []
    for message in arrival.messages {
      switch mailbox.deliver(message) {
      case .success(let envelope): if isNew(envelope) { effects.append(.received(envelope)) }
      case .failure(let error): effects.append(.unreadable(error))
      case nil: break
      }
    }
    // Acknowledgements leave before the messages are acted on, which may take long.
    guard let end = arrival.end else { return transmissions(now: now) + effects }
    (channel, handshake) = (nil, nil)
    attemptAt = now + spread(max(500, UInt64(arrival.retryAfter)))
    return effects + [.closed(end)]
  }

  /// Answers a request that has been carried out before.
  private mutating func isNew(_ envelope: Envelope) -> Bool {
    // A chunk of a transfer names its offset, so it needs no entry, and many would displace the others.
    guard case .request(let command, let operation, _) = envelope.message, operation != .continueTransfer else {
      return true
    }
    switch responses.begin(command) {
    case .new: return true
    case .running: return false
    case .finished(let outcome):
      try? mailbox.add(Envelope(id: 0, .response(command: command, outcome)), limit: 2 * settings.queueLimit)
      return false
    }
  }

  private mutating func transmissions(now: UInt64) -> [Effect] {
    channel?.frames(for: mailbox, now: now).map { .transmit($0) } ?? []
  }
}
