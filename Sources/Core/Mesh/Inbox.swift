/// What a node holds of the payloads that are sent to it: one stream and one app at a time.
struct Inbox {
  struct Stream {
    var source: NodeID
    /// The count of frames, nonce and tag, which every frame repeats.
    var head: [UInt8]
    var parts: [[UInt8]?]
    var size = 0
    var heardAt: UInt64
  }

  struct App {
    var source: NodeID
    /// The body of the frame that began it.
    var start: [UInt8]
    var module: [UInt8] = []
    var received: UInt16 = 0
    var heardAt: UInt64

    var id: UInt32 { start.u32(at: 4) }
    var size: Int { Int(start.u32(at: 8)) }
    var count: UInt16 { start.u16(at: 12) }
  }

  static var appMagic: UInt32 { 0x414B_4D53 }
  static var nonceLimit: Int { 128 }

  /// Of the last messages.
  var nonces: [[UInt8]] = []
  var stream: Stream?
  var app: App?
}

extension MeshNode {
  private mutating func acknowledge(_ frame: MeshFrame) {
    use(routeTo: frame.source)
    transmit(.acknowledgement, to: frame.source, [], sequence: frame.sequence)
  }

  /// Whether another node may take the place of a sender that was last heard then.
  private func isAbandoned(since time: UInt64) -> Bool { now >= time + 2 * settings.acknowledgementTime }

  private mutating func deliver(_ text: [UInt8], nonce: [UInt8], tag: [UInt8], acknowledging frame: MeshFrame) {
    guard let plain = keys.open(text, nonce: nonce, tag: tag, from: frame.source, now: now) else { return }
    acknowledge(frame)
    guard !inbox.nonces.contains(nonce) else { return }
    inbox.nonces.append(nonce, limit: Inbox.nonceLimit)
    emit(.received(.message(plain), from: frame.source))
  }

  mutating func receiveMessage(_ frame: MeshFrame) {
    let body = frame.body
    guard body.count >= 32 else { return }
    deliver(
      Array(body[16..<body.count - 16]), nonce: Array(body[..<16]), tag: Array(body.suffix(16)), acknowledging: frame)
  }

  // MARK: Streams

  mutating func receiveStreamData(_ frame: MeshFrame) {
    let body = frame.body
    guard body.count > 36, keys.hasSession(with: frame.source, now: now) else { return }
    let (index, count, head) = (Int(body.u16(at: 0)), Int(body.u16(at: 2)), Array(body[2..<36]))
    let nonce = Array(body[4..<20])
    guard !inbox.nonces.contains(nonce) else { return acknowledge(frame) }
    guard index < count, count <= 1024 else { return }
    if let other = inbox.stream, other.source != frame.source, !isAbandoned(since: other.heardAt) { return }
    var stream =
      inbox.stream.take().flatMap { $0.source == frame.source && $0.head == head ? $0 : nil }
      ?? Inbox.Stream(source: frame.source, head: head, parts: [[UInt8]?](repeating: nil, count: count), heardAt: now)
    stream.heardAt = now
    if stream.parts[index] == nil {
      stream.parts[index] = Array(body[36...])
      stream.size += body.count - 36
    }
    guard stream.size <= MeshPayload.messageLimit else { return }
    guard !stream.parts.contains(nil) else { return inbox.stream = stream }
    deliver(stream.parts.flatMap { $0 ?? [] }, nonce: nonce, tag: Array(body[20..<36]), acknowledging: frame)
  }

  mutating func answerStreamStatus(_ frame: MeshFrame) {
    guard frame.body.count >= 4 else { return }
    let (base, window) = (Int(frame.body.u16(at: 0)), min(Int(frame.body.u16(at: 2)), 256))
    let parts = inbox.stream.flatMap { $0.source == frame.source ? $0.parts : nil } ?? []
    use(routeTo: frame.source)
    let arrived = bitmap(count: window) { base + $0 < parts.count && parts[base + $0] != nil }
    transmit(.streamStatus, to: frame.source, frame.body[..<4] + arrived)
  }

  private func bitmap(count: Int, _ isSet: (Int) -> Bool) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: (count + 7) / 8)
    for index in 0..<count where isSet(index) { bytes[index / 8] |= 1 << UInt8(index % 8) }
    return bytes
  }

  // MARK: Apps

  mutating func receiveAppStart(_ frame: MeshFrame) {
    let body = frame.body
    guard settings.acceptsApps, body.count == 48, body.u32(at: 0) == Inbox.appMagic,
      crc16(Array(body[..<46])) == body.u16(at: 46), (1...UInt32(MeshPayload.moduleLimit)).contains(body.u32(at: 8)),
      body.u16(at: 12) > 0
    else { return }
    if let app = inbox.app {
      let isComplete = app.received == app.count
      if app.start == body, !isComplete || app.source == frame.source && now < app.heardAt + settings.routeLifetime {
        inbox.app?.source = frame.source
        return acknowledge(frame)
      }
      guard app.source == frame.source || isComplete || isAbandoned(since: app.heardAt) else { return }
    }
    inbox.app = Inbox.App(source: frame.source, start: body, heardAt: now)
    acknowledge(frame)
  }

  mutating func receiveAppChunk(_ frame: MeshFrame) {
    let body = frame.body
    guard body.count > 8, inbox.app?.source == frame.source, inbox.app?.id == body.u32(at: 0),
      crc16(Array(body[..<6] + body[8...])) == body.u16(at: 6), var app = inbox.app.take()
    else { return }
    defer { inbox.app = app }
    let index = body.u16(at: 4)
    guard index >= app.received else { return acknowledge(frame) }
    let size = app.module.count + body.count - 8
    guard index == app.received, index < app.count, index == app.count - 1 ? size == app.size : size < app.size else {
      return
    }
    app.module += body[8...]
    app.received += 1
    app.heardAt = now
    acknowledge(frame)
    guard app.received == app.count else { return }
    emit(.received(.app(name: Array(app.start[14..<45].prefix { $0 != 0 }), module: app.module), from: frame.source))
    app.module = []
  }

  mutating func answerAppStatus(_ frame: MeshFrame) {
    guard frame.body.count >= 4 else { return }
    let app = inbox.app.flatMap { $0.id == frame.body.u32(at: 0) ? $0 : nil }
    let (count, received) = (app?.count ?? 0, app?.received ?? 0)
    let arrived = bitmap(count: min(Int(count), 8 * Delivery.chunkStride)) { $0 < Int(received) }
    transmit(.appStatus, to: frame.source, Array(frame.body[..<4]) + wire(count) + wire(received) + arrived)
  }
}
