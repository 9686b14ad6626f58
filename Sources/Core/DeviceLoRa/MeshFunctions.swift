import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime
import Flash
import Mesh

/// The host functions `mesh_*`.
enum MeshFunction: UInt8 {
  case initialize, start, stop, send, broadcast, pop, getNodes, getStatistics, distributeApp

  init?(name: [UInt8]) {
    let names: [StaticString] = [
      "mesh_init", "mesh_start", "mesh_stop", "mesh_send", "mesh_broadcast", "mesh_recv_pop", "mesh_get_nodes",
      "mesh_get_stats", "mesh_distribute_app",
    ]
    guard let index = names.firstIndex(where: { name.spells($0) }) else { return nil }
    self.init(rawValue: UInt8(index))
  }
}

extension RadioPart {
  private static var identityName: [UInt8] { .text("sys.mesh") }
  private static var nodeRecordSize: Int { 52 }
  private static var nodesMax: Int32 { 32 }

  func perform(_ function: MeshFunction, _ call: AppCall) throws(Errno) -> Int32 {
    switch function {
    case .initialize: try initializeMesh(call)
    case .start: try mesh(for: call, mustBeStarted: false).isStarted = true
    case .stop: if mesh != nil { releaseRadio(from: call.appName) }
    case .send: return try sendMessage(call)
    case .broadcast: return try broadcastMessage(call)
    case .pop: return try receiveMessage(call)
    case .getNodes: return try listNeighbors(call)
    case .getStatistics: try storeStatistics(call)
    case .distributeApp:
      call.warn(.text("boards neither send nor accept apps by radio, because AkiraMesh does not authenticate them"))
      throw .notSupported
    }
    return 0
  }

  private func mesh(for call: AppCall, mustBeStarted: Bool) throws(Errno) -> RadioMesh {
    // An app that has no mesh does not get the radio by asking.
    if radio != nil, owner == nil { throw .notConnected }
    _ = try acquireRadio(for: call)
    guard let mesh, mesh.isStarted || !mustBeStarted else { throw .notConnected }
    return mesh
  }

  /// Implements `mesh_init(node, name, role, interval)`. Frames carry no role, so all roles behave alike.
  private func initializeMesh(_ call: AppCall) throws(Errno) {
    guard let number = UInt8(exactly: call.int(0)), (0...2).contains(call.int(2)), call.int(3) >= 0 else {
      throw .invalid
    }
    var name = Array(try call.text(1).prefix(RadioMesh.nameBytesMax))
    if name.isEmpty {
      name.add("akira-")
      name.add(hex: [number])
    }
    let radio = try acquireRadio(for: call)
    guard mesh == nil, let channel = radio.channel else { throw .already }
    let band: Int
    do throws(RadioError) { band = try radio.rules.band(toTransmitOn: channel) } catch {
      throw errno(for: error, in: call)
    }
    let keys = try loadKeys(call)
    mesh = RadioMesh(
      id: NodeID(number), name: name, beaconInterval: call.int(3) == 0 ? 5000 : UInt64(call.int(3)), keys: keys,
      radio: radio, channel: channel, band: radio.rules.bands[band], board: device.board)
  }

  /// Other nodes remember the key that a node has signed with, so it is created once and kept in flash.
  private func loadKeys(_ call: AppCall) throws(Errno) -> any MeshCryptography {
    let identity = device.kept(Self.identityName) ?? device.board.cryptography.random(32)
    guard let keys = makeMeshKeys(identity), device.keep(Self.identityName, identity) else {
      call.warn(
        .text("the mesh has no key, because the board lacks a seed for random numbers or cannot write its flash"))
      throw .io
    }
    return keys
  }

  private func payload(of call: AppCall, at index: Int) throws(Errno) -> UnsafeMutableRawBufferPointer {
    let bytes = try call.buffer(index)
    guard (1...MeshPayload.frameLimit).contains(bytes.count) else { throw .messageSize }
    return bytes
  }

  private func sendMessage(_ call: AppCall) throws(Errno) -> Int32 {
    let destination = try call.buffer(0, count: 8).reduce(NodeID(0)) { $0 << 8 | NodeID($1) }
    let bytes = try payload(of: call, at: 1)
    let mesh = try mesh(for: call, mustBeStarted: true)
    return try awaitSending(call) { () throws(RadioError) in
      try mesh.send(Array(bytes), to: destination) { self.finishDelivery(with: $0) }
    }
  }

  private func finishDelivery(with error: MeshError?) {
    switch error {
    case nil: sending = .finished(nil)
    case .invalidSize, .invalidDestination: sending = .finished(.invalid)
    case .busy: sending = .finished(.busy)
    case .noRoute: sending = .finished(.unreachable)
    case .untrusted: sending = .finished(.denied)
    case .notAcknowledged: sending = .finished(.timedOut)
    }
  }

  private func broadcastMessage(_ call: AppCall) throws(Errno) -> Int32 {
    let bytes = try payload(of: call, at: 0)
    let hops = (1...Int32(RadioMesh.hopLimit)).contains(call.int(2)) ? UInt8(call.int(2)) : RadioMesh.hopLimit
    let mesh = try mesh(for: call, mustBeStarted: true)
    return try awaitSending(call) { () throws(RadioError) in
      try mesh.broadcast(Array(bytes), hops: hops) { self.finishSending(with: $0) }
    }
  }

  private func receiveMessage(_ call: AppCall) throws(Errno) -> Int32 {
    let source = try call.buffer(0, count: 8)
    let target = try call.buffer(1)
    guard !target.isEmpty else { throw .invalid }
    if let message = try mesh(for: call, mustBeStarted: true).takeMessage() {
      source.fill(withStartOf: message.source.bigEndianBytes)
      return target.fill(withStartOf: message.bytes)
    }
    try call.wait(timeout: call.int(3), polling: Self.waitInterval)
    throw .tryAgain
  }

  /// Writes the records of AkiraOS: ID, name in 32 bytes, u32 role, hops, signal strength, link quality, a spare byte, and
  /// u32 time.
  private func listNeighbors(_ call: AppCall) throws(Errno) -> Int32 {
    guard call.int(1) > 0 else { throw .invalid }
    let capacity = Int(min(call.int(1), Self.nodesMax))
    let target = try call.buffer(0, count: UInt32(capacity * Self.nodeRecordSize))
    let neighbors = try mesh(for: call, mustBeStarted: false).neighbors.prefix(capacity)
    var records: [UInt8] = []
    for neighbor in neighbors {
      // LoRa works from 20 dB below the noise, and gains nothing beyond 10 dB above it.
      let quality = UInt8(clamping: (neighbor.signalToNoise + 20) * 255 / 30)
      records += neighbor.id.bigEndianBytes
      records += neighbor.name
      records += [UInt8](repeating: 0, count: 32 - neighbor.name.count)
      records.append(little: 0)
      records += [1, UInt8(bitPattern: Int8(clamping: neighbor.strength)), quality, 0]
      records.append(little: UInt32(truncatingIfNeeded: neighbor.heardAt))
    }
    target.fill(withStartOf: records)
    return Int32(neighbors.count)
  }

  private func storeStatistics(_ call: AppCall) throws(Errno) {
    let target = try call.buffer(0, count: 24)
    let mesh = try mesh(for: call, mustBeStarted: false)
    let counters = mesh.counters
    var record: [UInt8] = []
    // The last number counts the apps that were distributed.
    for number in [
      counters.discovered, counters.sent, counters.received, counters.forwarded, UInt32(mesh.routeCount), 0,
    ] {
      record.append(little: number)
    }
    target.fill(withStartOf: record)
  }
}
