import Bytes

/// A payload on its way to another node.
struct Delivery {
  enum Step {
    /// Behind another delivery to the same node.
    case waiting
    case findingRoute
    case message
    /// The frames of a window that have not arrived.
    case stream(base: Int, missing: [Int])
    case appStart, appStatus
    case appChunk(Int)
  }

  static var streamStride: Int { MeshFrame.sizeLimit - MeshFrame.headerSize - 36 }
  static var streamWindow: Int { 8 }
  static var chunkStride: Int { MeshFrame.sizeLimit - MeshFrame.headerSize - 8 }

  let ticket: UInt32
  let destination: NodeID
  let payload: MeshPayload
  /// Stays the same in all attempts, so that the receiver recognises a repetition.
  let nonce: [UInt8]
  var step = Step.waiting
  var deadline = UInt64.max
  /// Of this step.
  var attempts = 0
  /// How often it has begun with a new route since the last progress.
  var restarts = 0
  /// The most frames of a stream or an app that are known to have arrived.
  var furthest = 0
  /// The sequence numbers whose acknowledgement ends the step.
  var sequences: [UInt16] = []
  var text: [UInt8] = []
  var tag: [UInt8] = []
  var appID: UInt32 = 0

  var frameCount: Int {
    if case .app(_, let module) = payload { return (module.count + Self.chunkStride - 1) / Self.chunkStride }
    return (text.count + Self.streamStride - 1) / Self.streamStride
  }

  func window(at base: Int) -> [Int] { Array(base..<min(base + Self.streamWindow, frameCount)) }

  mutating func begin(_ next: Step) { (step, attempts, deadline, sequences) = (next, 0, 0, []) }

  mutating func progress(to count: Int) { if count > furthest { (furthest, restarts, attempts) = (count, 0, 0) } }
}

extension MeshNode {
  mutating func advanceDeliveries() {
    var index = 0
    while index < deliveries.count {
      var delivery = deliveries[index]
      if deliveries[..<index].contains(where: { $0.destination == delivery.destination }) {
        index += 1
      } else if let error = advance(&delivery) {
        deliveries.remove(at: index)
        emit(.failed(ticket: delivery.ticket, error))
      } else {
        deliveries[index] = delivery
        index += 1
      }
    }
  }

  private mutating func advance(_ delivery: inout Delivery) -> MeshError? {
    if case .waiting = delivery.step { delivery.begin(.findingRoute) }
    if case .findingRoute = delivery.step, route(to: delivery.destination) != nil { beginSending(&delivery) }
    guard now >= delivery.deadline else { return nil }
    if delivery.attempts > settings.retries {
      if case .findingRoute = delivery.step {
        return delivery.restarts > 0 ? .notAcknowledged : route(to: delivery.destination) == nil ? .noRoute : .untrusted
      }
      // The route may be broken, or the other node may have started again and lost its key.
      forget(routeTo: delivery.destination)
      keys.forget(delivery.destination)
      guard delivery.restarts < 2 else { return .notAcknowledged }
      delivery.restarts += 1
      delivery.begin(.findingRoute)
    }
    delivery.attempts += 1
    delivery.deadline = now + settings.acknowledgementTime
    use(routeTo: delivery.destination)
    transmitStep(of: &delivery)
    return nil
  }

  private mutating func beginSending(_ delivery: inout Delivery) {
    switch delivery.payload {
    case .app(let name, let module):
      // The receiver resumes a transfer with the same id, so the id depends on the content.
      delivery.appID = SHA256.digest(name + module).u32(at: 0)
      delivery.begin(.appStart)
    case .message(let bytes):
      guard let sealed = keys.seal(bytes, nonce: delivery.nonce, for: delivery.destination, now: now) else { return }
      (delivery.text, delivery.tag) = sealed
      // Both directions have the same keys, so a frame could be sent back as the other node's.
      inbox.nonces.append(delivery.nonce, limit: Inbox.nonceLimit)
      delivery.begin(
        bytes.count <= MeshPayload.frameLimit ? .message : .stream(base: 0, missing: delivery.window(at: 0)))
    }
  }

  private mutating func transmitStep(of delivery: inout Delivery) {
    let (destination, count) = (delivery.destination, wire(UInt16(delivery.frameCount)))
    func transmitAcknowledged(_ kind: MeshFrame.Kind, _ body: [UInt8]) {
      delivery.sequences = [transmit(kind, to: destination, body, sequence: delivery.sequences.first)]
    }
    switch (delivery.step, delivery.payload) {
    case (.findingRoute, _): requestRoute(to: destination)
    case (.message, _): transmitAcknowledged(.data, delivery.nonce + delivery.text + delivery.tag)
    case (.stream(let base, let missing), _):
      for index in missing {
        let part = delivery.text[(index * Delivery.streamStride)...].prefix(Delivery.streamStride)
        let body = wire(UInt16(index)) + count + delivery.nonce + delivery.tag + Array(part)
        delivery.sequences.append(transmit(.streamData, to: destination, body), limit: 4 * Delivery.streamWindow)
      }
      transmit(.streamStatusRequest, to: destination, wire(UInt16(base)) + wire(UInt16(Delivery.streamWindow)))
    case (.appStart, .app(let name, let module)):
      var body = wire(Inbox.appMagic) + wire(delivery.appID) + wire(UInt32(module.count)) + count
      body += name + [UInt8](repeating: 0, count: 32 - name.count)
      transmitAcknowledged(.appStart, body + wire(crc16(body)))
    case (.appStatus, _): transmit(.appStatusRequest, to: destination, wire(delivery.appID))
    case (.appChunk(let index), .app(_, let module)):
      let head = wire(delivery.appID) + wire(UInt16(index))
      let part = Array(module[(index * Delivery.chunkStride)...].prefix(Delivery.chunkStride))
      transmitAcknowledged(.appChunk, head + wire(crc16(head + part)) + part)
    case (.waiting, _), (.appStart, .message), (.appChunk, .message): break
    }
  }

  mutating func receiveAnswer(_ frame: MeshFrame) {
    guard let index = deliveries.firstIndex(where: { $0.destination == frame.source }) else { return }
    if deliveries[index].take(frame) { emit(.delivered(ticket: deliveries.remove(at: index).ticket)) }
  }
}

extension Delivery {
  /// - Returns: whether the delivery is complete.
  fileprivate mutating func take(_ frame: MeshFrame) -> Bool {
    let body = frame.body
    guard frame.kind != .acknowledgement || sequences.contains(frame.sequence) else { return false }
    switch (frame.kind, step) {
    case (.acknowledgement, .message), (.acknowledgement, .stream): return true
    case (.acknowledgement, .appStart): begin(.appStatus)
    case (.acknowledgement, .appChunk(let index)): return continueApp(at: index + 1)
    case (.appStatus, .appStatus) where body.count >= 8 && body.u32(at: 0) == appID:
      return continueApp(at: Int(body.u16(at: 6)))
    case (.streamStatus, .stream(let base, _)) where body.count >= 5 && Int(body.u16(at: 0)) == base:
      let all = window(at: base)
      let missing = all.filter { body[4] >> UInt8($0 - base) & 1 == 0 }
      let before = furthest
      progress(to: base + all.count - missing.count)
      if !missing.isEmpty {
        step = .stream(base: base, missing: missing)
        if furthest > before { deadline = 0 }
      } else if base + all.count < frameCount {
        step = .stream(base: base + all.count, missing: window(at: base + all.count))
        (attempts, deadline) = (0, 0)
      } else {
        // A receiver with all frames would have acknowledged: the statuses were about an earlier stream.
        (attempts, deadline) = (.max, 0)
      }
    default: break
    }
    return false
  }

  private mutating func continueApp(at index: Int) -> Bool {
    progress(to: index)
    begin(.appChunk(index))
    return index >= frameCount
  }
}
