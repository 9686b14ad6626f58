import DataItems
import DeviceProtocol

/// The state of a connection to a server of Aetherium Automata, with the intervals of its embedded engine.
struct Version1Session {
  var isAccepted = false
  var assignedID: UInt32 = 0
  var helloAt: UInt64
  var pingAt: UInt64
  var flushAt: UInt64 = 0
  var lostAt: UInt64
  var pings: UInt32 = 0

  static var silenceMax: UInt64 { 45_000 }

  init(now: UInt64) { (helloAt, pingAt, lostAt) = (now, now + 10_000, now + Self.silenceMax) }

  func deadline(hasMessages: Bool) -> UInt64 {
    min(helloAt, pingAt, lostAt, hasMessages && isAccepted ? flushAt : .max)
  }
}

extension Uplink {
  func receive(version1 frame: [UInt8]) {
    let envelope: Envelope
    do throws(MessageError) { envelope = try Version1.decode(frame) } catch { return refuse(error) }
    version1?.lostAt = now + Version1Session.silenceMax
    guard case .helloAck(let id, let time, let isAccepted, let reason) = envelope.message else {
      for answer in answers(to: envelope) { device.outbox.add(answer: answer) }
      return
    }
    guard isAccepted else {
      device.refusals += 1
      device.note(.warning, source: .text("link"), .text("the server refuses: %", Array(reason.prefix(200))))
      return fail()
    }
    let wasAccepted = isOnline
    device.setWallTime(time)
    version1?.assignedID = id
    version1?.isAccepted = true
    version1?.helloAt = now + 15_000
    if !wasAccepted { sessionBegan() }
  }

  func advanceVersion1() {
    guard var state = version1 else { return }
    guard now < state.lostAt else { return fail() }
    if now >= state.helloAt {
      state.helloAt = now + 3000
      var hello = Hello(name: device.setting("name") ?? device.board.traits.name)
      // Lua, timed, probabilistic, persistent storage, nested, bytecode.
      (hello.deviceType, hello.minor, hello.capabilities) = (device.board.traits.deviceType, 1, 0b1101_0111)
      transmit(.hello(hello))
    }
    if now >= state.pingAt {
      (state.pingAt, state.pings) = (now + 10_000, state.pings &+ 1)
      if state.isAccepted { transmit(.ping(time: device.timestamp, sequence: state.pings)) }
    }
    version1 = state
  }

  /// Nothing is acknowledged, so a backlog leaves in portions.
  func flushVersion1() {
    guard isOnline, now >= version1?.flushAt ?? 0 else { return }
    for _ in 0..<16 {
      guard let message = device.outbox.next(epoch: device.epoch) else { return }
      transmit(message)
    }
    version1?.flushAt = now + 20
  }

  private func transmit(_ message: Message) {
    lastID &+= 1
    let envelope = Envelope(id: lastID, source: version1?.assignedID ?? 0, message)
    if let frame = try? Version1.encode(envelope) { device.board.send(frame) } else { device.outbox.countDrop() }
  }
}
