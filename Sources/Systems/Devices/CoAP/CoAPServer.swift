import Bytes

/// The server's side of CoAP (RFC 7252) with block-wise transfers (RFC 7959) and observation (RFC 7641): no I/O, clock or
/// randomness. Times are milliseconds.
public struct CoAPServer<Peer: Hashable> {
  public typealias Datagram = (bytes: [UInt8], peer: Peer)
  private typealias Option = CoAPMessage.Option

  public static var bodyBytesMax: Int { 16 << 10 }
  public static var observersPerPathMax: Int { 4 }
  static var observedPathsMax: Int { 16_384 }
  static var bodiesMax: Int { 256 }
  /// Answers that are kept for repeated requests: up to twice as many.
  static var answersMax: Int { 8192 }
  /// EXCHANGE_LIFETIME, ACK_TIMEOUT and MAX_RETRANSMIT of section 4.8.
  private static var exchangeLifetime: UInt64 { 247_000 }
  private static var ackTimeout: UInt64 { 2000 }
  private static var retransmissionsMax: Int { 4 }

  private struct Exchange: Hashable {
    var peer: Peer
    var id: UInt16
  }

  private struct Upload: Hashable {
    var peer: Peer
    var path: [String]
  }

  private struct Observer {
    var peer: Peer
    var request: CoAPMessage
  }

  private struct Notification {
    var path: [String]
    var token: [UInt8]
    var bytes: [UInt8]
    var sent = 1
    var dueAt: UInt64
  }

  private var answers: [Exchange: (bytes: [UInt8], at: UInt64)] = [:]
  private var olderAnswers: [Exchange: (bytes: [UInt8], at: UInt64)] = [:]
  private var bodies: [Upload: (bytes: [UInt8], at: UInt64)] = [:]
  private var observers: [[String]: [Observer]] = [:]
  private var unacknowledged: [Exchange: Notification] = [:]
  private var lastID: UInt16
  private var sequence = 0

  /// - Parameter firstID: random, so that messages are not taken for those of an earlier server.
  public init(firstID: UInt16) { lastID = firstID }

  /// When ``advance(now:)`` has something to do.
  public var deadline: UInt64? { unacknowledged.values.lazy.map(\.dueAt).min() }

  /// - Parameter handle: gives the code, options and payload of the response to a whole request. A response that has the
  ///   option Observe marks the resource as observable.
  /// - Returns: the datagram to send back.
  public mutating func receive(
    _ message: CoAPMessage, from peer: Peer, now: UInt64, handle: (CoAPMessage) -> CoAPMessage
  ) -> [UInt8]? {
    let exchange = Exchange(peer: peer, id: message.id)
    if message.kind == .acknowledgement || message.kind == .reset {
      if let sent = unacknowledged.removeValue(forKey: exchange), message.kind == .reset {
        forget(peer, sent.token, at: sent.path)
      }
      return nil
    }
    guard message.code.isRequest else { return CoAPMessage(.empty, kind: .reset, id: message.id).bytes }
    if let known = answers[exchange] ?? olderAnswers[exchange], now < known.at + Self.exchangeLifetime {
      return message.kind == .confirmable ? known.bytes : nil
    }
    var response = respond(to: message, from: peer, now: now, handle)
    response.token = message.token
    (response.kind, response.id) =
      message.kind == .confirmable ? (.acknowledgement, message.id) : (.nonConfirmable, nextID())
    let bytes = response.bytes
    // A repeated GET is simply carried out again (section 4.5).
    if message.code != .get {
      if answers.count >= Self.answersMax { (olderAnswers, answers) = (answers, [:]) }
      answers[exchange] = (bytes, now)
    }
    return bytes
  }

  /// Tells the observers of a resource its new state; an error ends their observation.
  public mutating func notify(_ path: [String], now: UInt64, handle: (CoAPMessage) -> CoAPMessage) -> [Datagram] {
    var datagrams: [Datagram] = []
    for observer in observers[path] ?? [] {
      let token = observer.request.token
      var response = block(of: handle(observer.request), for: observer.request)
      response.options.removeAll { $0.number == Option.observe }
      if response.code.isSuccess {
        response.options.append(nextObserve())
      } else {
        forget(observer.peer, token, at: path)
      }
      (response.kind, response.id, response.token) = (.confirmable, nextID(), token)
      var notification = Notification(path: path, token: token, bytes: response.bytes, dueAt: now + Self.ackTimeout)
      // It replaces one that is still on its way, and continues its attempts (RFC 7641, section 4.5.2).
      if let earlier = unacknowledged.first(where: { $0.key.peer == observer.peer && $0.value.token == token }) {
        (notification.sent, notification.dueAt) = (earlier.value.sent, earlier.value.dueAt)
        unacknowledged[earlier.key] = nil
      }
      unacknowledged[Exchange(peer: observer.peer, id: response.id)] = notification
      datagrams.append((notification.bytes, observer.peer))
    }
    return datagrams
  }

  /// Repeats notifications, and gives up observers that do not answer.
  public mutating func advance(now: UInt64) -> [Datagram] {
    var datagrams: [Datagram] = []
    for (exchange, notification) in unacknowledged where notification.dueAt <= now {
      guard notification.sent <= Self.retransmissionsMax else {
        unacknowledged[exchange] = nil
        forget(exchange.peer, notification.token, at: notification.path)
        continue
      }
      unacknowledged[exchange]?.dueAt = now + Self.ackTimeout << notification.sent
      unacknowledged[exchange]?.sent += 1
      datagrams.append((notification.bytes, exchange.peer))
    }
    return datagrams
  }

  private mutating func respond(
    to request: CoAPMessage, from peer: Peer, now: UInt64, _ handle: (CoAPMessage) -> CoAPMessage
  ) -> CoAPMessage {
    let known = [Option.host, Option.port, Option.path, Option.query, Option.accept, Option.block1, Option.block2]
    if let critical = request.options.first(where: { $0.number & 1 == 1 && !known.contains($0.number) }) {
      return CoAPMessage(.badOption, "option \(critical.number) is not supported")
    }
    var whole = request
    var echoed: [Option] = []
    if let value = request.integer(Option.block1) {
      guard let block = Block(value) else { return CoAPMessage(.badRequest, "Block1 is not valid") }
      echoed = [Option(Option.block1, block.value)]
      if let answer = collect(block, of: &whole, from: peer, now: now) { return answer }
    }
    var response = block(of: handle(whole), for: request)
    let isObservable = response.integer(Option.observe) != nil
    response.options.removeAll { $0.number == Option.observe }
    response.options += echoed
    guard request.code == .get, let wish = request.integer(Option.observe) else { return response }
    let path = request.path
    forget(peer, request.token, at: path)
    if wish == 0, isObservable, observers[path] != nil || observers.count < Self.observedPathsMax {
      // A device that was reset comes back from another port; the oldest observer makes room for it.
      let kept = (observers[path] ?? []).suffix(Self.observersPerPathMax - 1)
      var request = request
      request.payload = []
      request.options.removeAll { ![Option.path, Option.accept, Option.block2].contains($0.number) }
      observers[path] = Array(kept) + [Observer(peer: peer, request: request)]
      response.options.append(nextObserve())
    }
    return response
  }

  /// - Returns: the answer to a block; `nil` after the last one, when the request has the whole body.
  private mutating func collect(_ block: Block, of request: inout CoAPMessage, from peer: Peer, now: UInt64)
    -> CoAPMessage?
  {
    let upload = Upload(peer: peer, path: request.path)
    let earlier = bodies.removeValue(forKey: upload)?.bytes ?? []
    guard block.number == 0 || earlier.count == block.offset else {
      return CoAPMessage(.incomplete, "an earlier block is missing")
    }
    request.payload = (block.number == 0 ? [] : earlier) + request.payload
    guard max(request.payload.count, request.integer(Option.size1) ?? 0) <= Self.bodyBytesMax else {
      return CoAPMessage(.tooLarge, options: [Option(Option.size1, Self.bodyBytesMax)])
    }
    guard block.hasMore else { return nil }
    guard request.payload.count == block.offset + block.size else {
      return CoAPMessage(.badRequest, "the block does not have its size")
    }
    if bodies.count >= Self.bodiesMax, let oldest = bodies.min(by: { $0.value.at < $1.value.at }) {
      bodies[oldest.key] = nil
    }
    bodies[upload] = (request.payload, now)
    return CoAPMessage(.continue, options: [Option(Option.block1, block.value)])
  }

  /// The part of a response that the request asks for.
  private func block(of response: CoAPMessage, for request: CoAPMessage) -> CoAPMessage {
    let (wish, size) = (request.integer(Option.block2), response.payload.count)
    guard response.code.isSuccess, wish != nil || size > Block().size else { return response }
    guard var block = wish.map(Block.init) ?? Block() else { return CoAPMessage(.badRequest, "Block2 is not valid") }
    guard block.number == 0 || block.offset < size else { return CoAPMessage(.badOption, "the block is past the end") }
    block.hasMore = block.offset + block.size < size
    var part = response
    part.payload = Array(response.payload.dropFirst(block.offset).prefix(block.size))
    part.options += [
      Option(Option.block2, block.value), Option(Option.size2, size),
      Option(Option.etag, bytes: Array(SHA256.digest(response.payload).prefix(8))),
    ]
    return part
  }

  private mutating func forget(_ peer: Peer, _ token: [UInt8], at path: [String]) {
    observers[path]?.removeAll { $0.peer == peer && $0.request.token == token }
    if observers[path]?.isEmpty == true { observers[path] = nil }
  }

  private mutating func nextID() -> UInt16 {
    lastID &+= 1
    return lastID
  }

  private mutating func nextObserve() -> Option {
    sequence = (sequence + 1) & 0xFF_FFFF
    return Option(Option.observe, sequence)
  }
}
