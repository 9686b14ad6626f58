import DataItems
import DeviceProtocol

extension Uplink {
  /// What is handed to the session cannot be dropped any more, so most waits in the outbox.
  private static var unacknowledgedBytesMax: Int { 1024 }

  func connectSession() {
    let candidates = Credentials(device).candidates
    guard !candidates.isEmpty else { return fail() }
    candidate %= candidates.count
    credential = candidates[candidate]
    awaitSession()
    let introduction = candidates[candidate].isToken ? introduction : .null
    apply(session.connect(as: candidates[candidate], introduction: introduction, now: now))
  }

  /// By `hardware` the server knows a device that lost power during its enrolment, which then takes no second use.
  private var introduction: DataItem {
    let name = [UInt8].text("sys.hardware")
    let hardware = device.kept(name) ?? device.board.cryptography.random(16)
    _ = device.keep(name, hardware)
    return ["name": .text(device.setting("name") ?? []), "hardware": .bytes(hardware)]
  }

  func apply(_ effects: [DeviceSession.Effect]) {
    for effect in effects {
      switch effect {
      case .transmit(let frame): if isLinkOpen { device.board.send(frame) }
      case .opened:
        var credentials = Credentials(device)
        if let credential { credentials.sessionBegan(as: credential) }
        timeAwaitedUntil = now + 2000
        sessionBegan()
      case .received(let envelope): take(envelope)
      case .unreadable(let error): refuse(error)
      case .closed(.silence):
        device.note(.warning, source: .text("link"), .text("the server is silent"))
        fail()
      case .closed: awaitSession()
      case .refused(.busy): awaitSession()
      case .refused(.unknownKey): tryNextCredential()
      case .refused(.unknownSession): break
      }
    }
  }

  /// A refusal can be forged, so no key is discarded for it.
  private func tryNextCredential() {
    guard !session.isOpen else { return }
    device.refusals += 1
    let what: StaticString = credential?.isToken == true ? "the token" : "the key"
    device.note(.warning, source: .text("link"), .text("the server does not take %", .text(what)))
    candidate += 1
    if candidate < Credentials(device).candidates.count { connectSession() } else { fail() }
  }

  func setIdentity(_ arguments: DataItem) -> Outcome {
    guard let name = arguments["name"].text, !name.isEmpty, name.count <= 255, let key = arguments["key"].bytes,
      key.count >= 16, key.count <= 64, let credential
    else { return .refused(.invalidMessage, "an identity has a name of 1 to 255 and a key of 16 to 64 bytes") }
    var credentials = Credentials(device)
    guard credentials.offer(DeviceCredential(keyID: name, key: key), by: credential) else {
      return .refused(.noSpace, "the key cannot be written to flash")
    }
    (rekeyAt, candidate) = (now + 2000, 0)
    return .done([:])
  }

  func refuse(_ error: MessageError) {
    switch error {
    case .unknownType(_, let id), .malformed(let id?):
      device.outbox.add(answer: .nak(related: id, .invalidMessage, reason: .text("unsupported_message")))
    default: break
    }
  }

  private func take(_ envelope: Envelope) {
    guard case .request(let command, let operation, let arguments) = envelope.message else {
      if isOnline { for answer in answers(to: envelope) { device.outbox.add(answer: answer) } }
      return
    }
    device.isServingServer = true
    device.perform(operation, arguments) { [self] outcome in
      let response = Message.response(command: command, outcome)
      // The outbox waits for the end of the enrolment.
      if credential?.isToken == true { send(response) } else { device.outbox.add(answer: response) }
    }
    device.isServingServer = false
  }

  func flushSession() {
    if let time = timeAwaitedUntil, device.epoch == nil, now < time { return }
    timeAwaitedUntil = nil
    while isOnline, session.unacknowledgedBytes < Self.unacknowledgedBytesMax,
      let message = device.outbox.next(epoch: device.epoch)
    {
      send(message)
    }
  }

  private func send(_ message: Message) {
    lastID &+= 1
    if let effects = try? session.send(Envelope(id: lastID, message), now: now) { return apply(effects) }
    guard case .response(let command, .done) = message else { return device.outbox.countDrop() }
    send(.response(command: command, .refused(.noSpace, "the result is too large for a message")))
  }
}
