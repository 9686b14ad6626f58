import Bytes
import DataItems

/// The server's side of version 2, for one instance of one device. Times are milliseconds of a monotonic clock.
///
/// A server keeps these by ``SessionFrame/connection``. For a frame without one, it makes one, or else answers with
/// ``SessionFrame/refusal(retryAfter:)``. The value outlasts the loss of the link, so that the device can resume.
public struct ServerSession: Sendable {
  public enum Effect: Sendable, Equatable {
    /// To be sent to where the received frame came from, which is not known to be the device.
    case reply([UInt8])
    /// The received frame is the device's newest: from now on, `transmit` goes to where it came from.
    case heard
    case transmit([UInt8])
    /// The device has proved that it has `keys[key]`. May come while the session is open.
    case opened(key: Int, isResumed: Bool)
    case received(Envelope)
    case unreadable(MessageError)
    case closed(SessionEnd)
    /// The handshake was not finished, or the device has not come back: the value is to be dropped.
    case expired
  }

  public let keyID: [UInt8]
  /// Changes when the device is reset.
  public let instance: UInt64
  /// What the device said of itself in its last handshake.
  public private(set) var introduction = DataItem.null
  private let settings: SessionSettings
  private let cryptography: any DeviceCryptography
  /// Tells the device whether it talks to the same value as before.
  private let epoch: UInt64
  /// Every `hello` gets the same one, so that a replayed one changes nothing. It is good for one session.
  private var challenge: [UInt8]
  /// The last `open` and its answer, until the device has shown that it has that.
  private var acceptance: (open: [UInt8], answer: [UInt8])?
  private var channel: Channel?
  private var mailbox = Mailbox(form: .binary)
  private var wasOpen = false
  private var expiresAt: UInt64

  /// To be followed by ``receive(_:keys:now:)`` with the same frame.
  ///
  /// - Returns: `nil` unless the frame is a `hello` that was made with one of the keys.
  public init?(
    hello: SessionFrame, keys: [[UInt8]], settings: SessionSettings, cryptography: any DeviceCryptography, now: UInt64
  ) {
    guard hello.isHello, let claim = Claim(hello), Self.key(proving: claim, among: keys) != nil,
      claim.connection == hello.connection
    else { return nil }
    keyID = claim.keyID
    instance = claim.instance
    self.settings = settings
    self.cryptography = cryptography
    epoch = bigEndian(cryptography.random(8)[...])
    challenge = cryptography.random(16)
    expiresAt = now + 20000
  }

  public var isOpen: Bool { channel != nil }
  public var terms: SessionTerms? { channel?.terms }
  public var unacknowledgedBytes: Int { mailbox.outgoingBytes }
  /// When ``advance(now:)`` is to be called. Any call may change it.
  public var deadline: UInt64 { channel?.deadline ?? expiresAt }

  /// - Parameter keys: those that are valid for ``SessionFrame/keyID``; none for a frame without a key id.
  public mutating func receive(_ frame: SessionFrame, keys: [[UInt8]], now: UInt64) -> [Effect] {
    if frame.kind == .data, isOpen { return receiveData(frame, now: now) }
    if let claim = Claim(frame), claim.keyID == keyID, claim.instance == instance {
      if frame.isHello, let key = Self.key(proving: claim, among: keys) {
        let body = challenge + claim.tag(.challenge, challenge: challenge, key: key)
        return [.reply(SessionFrame(.challenge, connection: frame.connection, body: body).bytes)]
      }
      if frame.kind == .open {
        if let acceptance, acceptance.open == frame.body { return [.reply(acceptance.answer)] }
        if let effects = open(frame, claim, keys: keys, now: now) { return effects }
      }
    }
    return frame.refusal().map { [.reply($0)] } ?? []
  }

  /// While the device is away, the message waits for it to resume.
  public mutating func send(_ envelope: Envelope, now: UInt64) throws(MessageError) -> [Effect] {
    try mailbox.add(envelope, limit: settings.queueLimit)
    return transmissions(now: now)
  }

  public mutating func advance(now: UInt64) -> [Effect] {
    guard let isLost = channel?.isLost(now: now) else { return now >= expiresAt ? [.expired] : [] }
    guard isLost else { return transmissions(now: now) }
    disconnect(now: now)
    return [.closed(.silence)]
  }

  /// Ends the session and tells the device. There is no effect `closed` for this.
  ///
  /// - Parameter retryAfter: how long the device is to stay away.
  public mutating func close(retryAfter: UInt32 = 0, now: UInt64) -> [Effect] {
    defer { disconnect(now: now) }
    return (channel?.closingFrame(retryAfter: retryAfter)).map { [.transmit($0)] } ?? []
  }

  /// The transport is gone. There is no effect `closed` for this.
  public mutating func disconnect(now: UInt64) {
    guard isOpen else { return }
    (channel, acceptance) = (nil, nil)
    expiresAt = now + UInt64(settings.resumeTime)
  }

  private static func key(proving claim: Claim, among keys: [[UInt8]]) -> [UInt8]? {
    keys.first { KeyDerivation.areEqual(claim.tag(.hello, key: $0), claim.proof) }
  }

  private mutating func open(_ frame: SessionFrame, _ claim: Claim, keys: [[UInt8]], now: UInt64) -> [Effect]? {
    for index in keys.indices {
      var cipher = claim.cipher(challenge: challenge, key: keys[index], isDevice: false, cryptography)
      guard let offer = cipher.open(.open, claim.proof)?.plain, let (terms, introduction) = settings.terms(for: offer)
      else { continue }
      self.introduction = introduction
      var writer = ByteWriter()
      terms.write(to: &writer)
      writer.put(epoch)
      let answer = cipher.seal(.accept, writer.bytes)
      acceptance = (frame.body, answer)
      challenge = cryptography.random(16)
      channel = Channel(terms: terms, cipher: cipher, sendsProbes: false, now: now)
      mailbox.use(terms.form)
      defer { wasOpen = true }
      return [.heard, .transmit(answer), .opened(key: index, isResumed: wasOpen)] + transmissions(now: now)
    }
    return nil
  }

  private mutating func receiveData(_ frame: SessionFrame, now: UInt64) -> [Effect] {
    guard let arrival = channel?.receive(frame, mailbox: &mailbox, now: now) else { return [] }
    acceptance = nil
    var effects: [Effect] = arrival.isNewest ? [.heard] : []
    for message in arrival.messages {
      switch mailbox.deliver(message) {
      case .success(let envelope): effects.append(.received(envelope))
      case .failure(let error): effects.append(.unreadable(error))
      case nil: break
      }
    }
    guard let end = arrival.end else { return effects + transmissions(now: now) }
    disconnect(now: now)
    return effects + [.closed(end)]
  }

  private mutating func transmissions(now: UInt64) -> [Effect] {
    channel?.frames(for: mailbox, now: now).map { .transmit($0) } ?? []
  }
}
