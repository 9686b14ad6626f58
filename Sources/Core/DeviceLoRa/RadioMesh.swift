import DeviceRuntime
import Mesh

/// A node of AkiraMesh whose frames travel by radio. Times are milliseconds.
///
/// It exchanges messages of one frame. It takes no streams and no apps, because any radio in range could fill the board's
/// memory with them.
final class RadioMesh {
  struct Message {
    var source: NodeID
    var bytes: [UInt8]
  }

  struct Neighbor {
    var id: NodeID
    var name: [UInt8]
    /// The signal strength of its last beacon in dBm.
    var strength = 0
    /// The signal-to-noise ratio of its last beacon in dB.
    var signalToNoise = 0
    var heardAt: UInt64 = 0
  }

  struct Counters {
    var discovered: UInt32 = 0
    var sent: UInt32 = 0
    var received: UInt32 = 0
    var forwarded: UInt32 = 0
  }

  static var hopLimit: UInt8 { MeshSettings().hopLimit }
  static var nameBytesMax: Int { 31 }
  /// The header, the nonce and the tag of a direct message.
  private static var messageOverhead: Int { MeshFrame.headerSize + 32 }

  /// Until this is set, the node neither sends nor receives.
  var isStarted = false
  private(set) var neighbors: [Neighbor] = []
  private(set) var counters = Counters()
  private let radio: Radio
  private let board: any Board
  private var node: MeshNode
  private var messages: [Message] = []
  private var delivery: (ticket: UInt32, completion: (MeshError?) -> Void)?

  /// - Parameter beaconInterval: It is raised if beacons would use more than a quarter of the band's airtime.
  init(
    id: NodeID, name: [UInt8], beaconInterval: UInt64, keys: any MeshCryptography, radio: Radio, channel: LoRaChannel,
    band: Band, board: any Board
  ) {
    self.radio = radio
    self.board = board
    var settings = MeshSettings()
    settings.name = name
    // Where there is no limit, a node still leaves most of the hour to others.
    let airtimePerHour = UInt64(band.airtimeMax ?? 360_000)
    let beaconAirtime = UInt64(channel.airtime(ofBytes: MeshFrame.headerSize + Self.nameBytesMax))
    settings.beaconInterval = max(beaconInterval, 4 * beaconAirtime * 3_600_000 / airtimePerHour)
    // A frame and its answer cross every hop, and each end may have to agree on keys first.
    settings.acknowledgementTime = 2 * UInt64(settings.hopLimit) * Radio.transmissionTimeMax(on: channel) + 2000
    // Finding a route takes more airtime than several messages.
    settings.routeLifetime = max(300_000, 8 * settings.acknowledgementTime)
    let seed = keys.random(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    node = MeshNode(id: id, settings: settings, cryptography: keys, seed: seed, now: board.now)
  }

  var id: NodeID { node.id }
  var routeCount: Int { node.activeRouteCount }

  func takeMessage() -> Message? { messages.isEmpty ? nil : messages.removeFirst() }

  /// Keeps the completion of the present delivery from being called. The message may still arrive.
  func abandonDelivery() { delivery = nil }

  /// Begins to deliver a message of up to 200 bytes, in place of an earlier delivery.
  ///
  /// - Parameter completion: Called once the destination has acknowledged the message, or the node has given up.
  func send(_ bytes: [UInt8], to destination: NodeID, completion: @escaping (MeshError?) -> Void) throws(RadioError) {
    try radio.checkRoom(forBytes: Self.messageOverhead + bytes.count)
    do throws(MeshError) {
      let (ticket, effects) = try node.send(.message(bytes), to: destination, now: board.now)
      counters.sent &+= 1
      delivery = (ticket, completion)
      carryOut(effects)
    } catch {
      completion(error)
    }
  }

  /// Floods a message of up to 200 bytes.
  ///
  /// - Parameter completion: Called once the radio has sent or dropped it.
  func broadcast(_ bytes: [UInt8], hops: UInt8, completion: @escaping Radio.Completion) throws(RadioError) {
    try radio.checkRoom(forBytes: MeshFrame.headerSize + bytes.count)
    // The broadcast is the first effect. Others belong to deliveries.
    let effects = (try? node.broadcast(bytes, hops: hops, now: board.now)) ?? []
    guard case .transmit(let frame) = effects.first else { throw .congested }
    try radio.send(frame, completion: completion)
    counters.sent &+= 1
    carryOut(Array(effects.dropFirst()))
  }

  /// Handles one packet and the node's timers, and returns when to be called again.
  func advance() -> UInt64 {
    if let packet = radio.takePacket(), isStarted { receive(packet) }
    guard isStarted else { return .max }
    if board.now >= node.deadline { carryOut(node.advance(now: board.now)) }
    return node.deadline
  }

  private func receive(_ packet: LoRaPacket) {
    guard packet.hasChecksum, let frame = MeshFrame(packet.bytes) else { return }
    if frame.kind == .streamData, frame.destination == id { return }
    carryOut(node.receive(packet.bytes, now: board.now))
    guard frame.kind == .beacon, let index = neighbors.firstIndex(where: { $0.id == frame.source }) else { return }
    neighbors[index].strength = packet.strength
    neighbors[index].signalToNoise = packet.signalToNoise
    neighbors[index].heardAt = board.now
  }

  private func carryOut(_ effects: [MeshNode.Effect]) {
    for effect in effects {
      switch effect {
      case .transmit(let bytes):
        // A frame that the radio refuses is lost, as it could be on the air.
        let isQueued = (try? radio.send(bytes)) != nil
        if isQueued, MeshFrame(bytes)?.source != id { counters.forwarded &+= 1 }
      case .received(.message(let bytes), let source), .heard(let bytes, let source): keep(bytes, from: source)
      case .received: break
      case .delivered(let ticket): finishDelivery(ticket, with: nil)
      case .failed(let ticket, let error): finishDelivery(ticket, with: error)
      case .neighbourFound(let id, let name):
        counters.discovered &+= 1
        neighbors.append(Neighbor(id: id, name: name))
      case .neighbourLost(let id): neighbors.removeAll { $0.id == id }
      }
    }
  }

  /// Queues a message for the app. A full queue drops its oldest one.
  private func keep(_ bytes: [UInt8], from source: NodeID) {
    guard !bytes.isEmpty, bytes.count <= MeshPayload.frameLimit else { return }
    counters.received &+= 1
    if messages.count == Radio.queueDepth { messages.removeFirst() }
    messages.append(Message(source: source, bytes: bytes))
  }

  private func finishDelivery(_ ticket: UInt32, with error: MeshError?) {
    guard let delivery, delivery.ticket == ticket else { return }
    self.delivery = nil
    delivery.completion(error)
  }
}
