/// Times are milliseconds.
public struct MeshSettings: Sendable {
  /// Sent in beacons; up to 31 bytes.
  public var name: [UInt8] = []
  public var hopLimit: UInt8 = 5
  public var retries = 3
  public var acknowledgementTime: UInt64 = 500
  public var routeLifetime: UInt64 = 30000
  public var beaconInterval: UInt64 = 5000
  /// Without this, whoever is on the path can put their own key in the place of a peer's.
  public var requiresSignatures = true
  /// The signing keys of the nodes to agree on keys with. If there are none, the first key of each node is trusted.
  public var trustedKeys: [[UInt8]] = []
  /// Anybody in range can send an app.
  public var acceptsApps = false

  public init() {}
}

/// What one node sends to another.
public enum MeshPayload: Sendable, Equatable {
  /// Encrypted. Up to 200 bytes take one frame; more, up to 64 KiB, a stream.
  case message([UInt8])
  /// Neither encrypted nor authenticated. The name has up to 31 bytes, the module up to 1 MiB.
  case app(name: [UInt8], module: [UInt8])

  public static var frameLimit: Int { 200 }
  public static var messageLimit: Int { 65536 }
  public static var moduleLimit: Int { 1 << 20 }
}

public enum MeshError: Error, Sendable, Equatable {
  case invalidSize
  case invalidDestination
  /// Eight deliveries are waiting.
  case busy
  /// Also if the destination does not trust this node.
  case noRoute
  /// The destination answers, but not with a key that is trusted.
  case untrusted
  /// It may have arrived.
  case notAcknowledged
}

/// One node of AkiraMesh, without I/O or clock. Times are milliseconds of a monotonic clock.
public struct MeshNode {
  public enum Effect: Sendable, Equatable {
    /// To every neighbour.
    case transmit([UInt8])
    case received(MeshPayload, from: NodeID)
    /// Neither encrypted nor authenticated.
    case heard(broadcast: [UInt8], from: NodeID)
    case delivered(ticket: UInt32)
    case failed(ticket: UInt32, MeshError)
    case neighbourFound(NodeID, name: [UInt8])
    case neighbourLost(NodeID)
  }

  public let id: NodeID
  let settings: MeshSettings
  var keys: MeshKeys
  /// The one that was used last is at the end.
  public internal(set) var routes: [Route] = []
  var neighbours: [(id: NodeID, heardAt: UInt64)] = []
  var deliveries: [Delivery] = []
  var inbox = Inbox()
  var routeSequence: UInt16
  var now: UInt64
  private var effects: [Effect] = []
  private var sequence: UInt16
  private var lastTicket: UInt32 = 0
  private var seen: [(header: [UInt8], until: UInt64)] = []
  private var beaconAt: UInt64
  private var jitter: UInt64

  /// - Parameter seed: of the first sequence numbers and the jitter of beacons; another one at each start.
  public init(id: NodeID, settings: MeshSettings, cryptography: any MeshCryptography, seed: UInt64, now: UInt64) {
    self.id = id
    self.settings = settings
    self.now = now
    keys = MeshKeys(id: id, settings: settings, cryptography: cryptography)
    sequence = UInt16(truncatingIfNeeded: seed)
    routeSequence = UInt16(truncatingIfNeeded: seed >> 16)
    jitter = seed
    beaconAt = now
  }

  /// When ``advance(now:)`` is to be called. Any call may change it.
  public var deadline: UInt64 { deliveries.reduce(beaconAt) { min($0, $1.deadline) } }

  /// The number of routes that had not expired at the last call.
  public var activeRouteCount: Int { routes.count { now < $0.expiresAt } }

  /// Deliveries to one destination are made in order.
  ///
  /// - Returns: the ticket that `delivered` or `failed` will name.
  public mutating func send(_ payload: MeshPayload, to destination: NodeID, now: UInt64) throws(MeshError) -> (
    ticket: UInt32, effects: [Effect]
  ) {
    switch payload {
    case .message(let bytes): guard bytes.count <= MeshPayload.messageLimit else { throw .invalidSize }
    case .app(let name, let module):
      guard (1...31).contains(name.count), (1...MeshPayload.moduleLimit).contains(module.count) else {
        throw .invalidSize
      }
    }
    guard destination != id, destination != MeshFrame.broadcast else { throw .invalidDestination }
    guard deliveries.count < 8 else { throw .busy }
    self.now = now
    lastTicket &+= 1
    deliveries.append(
      Delivery(ticket: lastTicket, destination: destination, payload: payload, nonce: keys.cryptography.random(16)))
    return (lastTicket, settle())
  }

  /// Floods up to 200 bytes, once and without acknowledgement.
  ///
  /// - Parameter hops: How far it travels. The default is the limit of the settings.
  public mutating func broadcast(_ bytes: [UInt8], hops: UInt8? = nil, now: UInt64) throws(MeshError) -> [Effect] {
    guard bytes.count <= MeshPayload.frameLimit else { throw .invalidSize }
    self.now = now
    transmit(.data, to: MeshFrame.broadcast, bytes, hops: hops)
    return settle()
  }

  public mutating func receive(_ bytes: [UInt8], now: UInt64) -> [Effect] {
    guard let frame = MeshFrame(bytes), frame.source != id, frame.source != MeshFrame.broadcast else { return [] }
    self.now = now
    guard isNew(frame) else { return [] }
    switch frame.kind {
    case .beacon: receiveBeacon(frame)
    case .routeRequest: receiveRouteRequest(frame)
    case .routeReply: receiveRouteReply(frame)
    case .routeError: receiveRouteError(frame)
    case .requestSignature, .replySignature: receiveSignature(frame)
    case .data where frame.destination == MeshFrame.broadcast:
      emit(.heard(broadcast: frame.body, from: frame.source))
      relay(frame)
    case _ where frame.destination != id: relay(frame)
    case .acknowledgement, .streamStatus, .appStatus: receiveAnswer(frame)
    case .data: receiveMessage(frame)
    case .streamData: receiveStreamData(frame)
    case .streamStatusRequest: answerStreamStatus(frame)
    case .appStart: receiveAppStart(frame)
    case .appChunk: receiveAppChunk(frame)
    case .appStatusRequest: answerAppStatus(frame)
    }
    return settle()
  }

  public mutating func advance(now: UInt64) -> [Effect] {
    self.now = now
    if now >= beaconAt {
      // A fifth more or less, so that neighbours do not keep sending at the same moment.
      jitter = jitter &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      beaconAt = now + max(1, settings.beaconInterval * (800 + (jitter >> 33) % 400) / 1000)
      transmit(.beacon, to: MeshFrame.broadcast, Array(settings.name.prefix(31)), hops: 1)
      dropSilentNeighbours()
    }
    return settle()
  }

  private mutating func settle() -> [Effect] {
    advanceDeliveries()
    defer { effects = [] }
    return effects
  }

  /// A frame arrives by every path. Its retransmission has the same header, so it is only ignored for a short time.
  private mutating func isNew(_ frame: MeshFrame) -> Bool {
    let header = [frame.kind.rawValue] + wire(node: frame.source) + wire(node: frame.destination) + wire(frame.sequence)
    seen.removeAll { $0.until <= now }
    guard !seen.contains(where: { $0.header == header }) else { return false }
    let time = frame.destination == MeshFrame.broadcast ? settings.routeLifetime : settings.acknowledgementTime / 2
    seen.append((header, now + time), limit: 64)
    return true
  }

  mutating func emit(_ effect: Effect) { effects.append(effect) }

  mutating func nextSequence() -> UInt16 {
    sequence &+= 1
    return sequence
  }

  @discardableResult
  mutating func transmit(
    _ kind: MeshFrame.Kind, to destination: NodeID, _ body: [UInt8], sequence: UInt16? = nil, hops: UInt8? = nil
  ) -> UInt16 {
    let frame = MeshFrame(
      kind: kind, timeToLive: hops ?? settings.hopLimit, source: id, destination: destination,
      sequence: sequence ?? nextSequence(), body: body)
    emit(.transmit(frame.bytes))
    return frame.sequence
  }
}
