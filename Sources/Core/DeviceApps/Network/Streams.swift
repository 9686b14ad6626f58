import DataItems
import DeviceRuntime
import MicroWasm

/// The sockets of an app, and its unread events.
struct AppNetwork {
  enum EventKind: UInt8 { case connected = 1, disconnected, data, accepted, failed }

  final class Stream {
    enum Phase { case idle, connecting, listening, open, ended }

    let handle: UInt8
    /// `nil` once it has failed and was closed.
    var socket: Int32?
    let isUDP: Bool
    var phase = Phase.idle
    var port: UInt16?
    var tx: Ring?
    var rx: Ring?
    /// How much of the next message in `tx` the socket has taken.
    var sentPart = 0

    init(handle: UInt8, socket: Int32, isUDP: Bool) { (self.handle, self.socket, self.isUDP) = (handle, socket, isUDP) }

    var canSend: Bool { phase == .open || phase == .ended && !isUDP || phase == .idle && isUDP && port != nil }
  }

  var streams: [Stream] = []
  /// The last turn has sent something, so there may be more.
  var isBusy = false
  /// As the app gets them: the kind, the stream, and a value of 16 bits. Only `accepted` can be there twice for a stream.
  var events: [UInt32] = []

  mutating func note(_ kind: EventKind, _ stream: Stream, _ value: Int32 = 0) {
    let event = UInt32(kind.rawValue) | UInt32(stream.handle) << 8
    if kind == .accepted || !events.contains(where: { $0 & 0xFFFF == event }) {
      events.append(event | UInt32(value) << 16)
    }
  }

  mutating func add(_ socket: Int32, isUDP: Bool) -> Stream {
    var handle: UInt8 = 0
    while streams.contains(where: { $0.handle == handle }) { handle += 1 }
    streams.append(Stream(handle: handle, socket: socket, isUDP: isUDP))
    return streams[streams.count - 1]
  }
}

extension Guest {
  private static var messageBytesMax: Int { 1500 }
  /// For each stream and direction in one turn.
  private static var messagesMax: Int { 16 }
  private var sockets: Sockets { part.sockets }

  func streams(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    guard sockets.exists else { throw .noDevice }
    store.charge(4000)
    switch native {
    case .net_open:
      guard call.uint(0) <= 1 else { throw call.uint(0) == 2 ? .notSupported : .invalid }
      guard part.hasFreeSocket else { throw .tooManyHandles }
      let isUDP = call.uint(0) == 1
      return Int32(network.add(try checked(sockets.open(isUDP: isUDP)), isUDP: isUDP).handle)
    case .net_event_pop:
      guard try call.buffer(0).count >= 4 else { throw .invalid }
      pumpStreams()
      let event = network.events.isEmpty ? 0 : network.events.removeFirst()
      try call.put(UInt64(event), 4, at: call.uint(0))
      return Int32(event & 0xFF)
    case .net_get_ip:
      guard call.uint(1) >= 16 else { throw .invalid }
      guard let address = sockets.address else { throw .noData }
      try call.answer(address, in: 0)
      return 0
    default:
      guard let stream = network.streams.first(where: { UInt32($0.handle) == call.uint(0) }) else { throw .badHandle }
      return try use(stream, native, call)
    }
  }

  private func use(_ stream: AppNetwork.Stream, _ native: Native, _ call: Call) throws(Errno) -> Int32 {
    guard let socket = stream.socket else {
      guard native == .net_close else { throw .notConnected }
      forget(stream)
      return 0
    }
    switch native {
    case .net_connect:
      let host = try call.text(1)
      guard let port = UInt16(exactly: call.int(2)), port > 0, (1...253).contains(host.count) else { throw .invalid }
      // lwIP would read an address from the start of a text with spaces.
      guard host.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { throw .invalid }
      guard stream.phase == .idle else { throw .already }
      try requirePolicy(port: port) { $0.allows(host: host, port: port) }
      try checked(sockets.connect(socket, to: host, port: port))
      stream.phase = .connecting
    case .net_bind:
      guard let port = UInt16(exactly: call.int(1)) else { throw .invalid }
      guard stream.phase == .idle, stream.port == nil else { throw .already }
      try requirePolicy(port: port) { $0.allows(listeningOn: port) }
      try checked(sockets.bind(socket, port: port))
      stream.port = port
    case .net_listen:
      guard stream.port != nil, !stream.isUDP else { throw .invalid }
      guard stream.phase == .idle else { throw .already }
      try checked(sockets.listen(socket))
      stream.phase = .listening
    case .net_tx_bind: (stream.tx, stream.sentPart) = (try Ring(call), 0)
    case .net_rx_bind: stream.rx = try Ring(call)
    case .net_tx_flush:
      guard stream.tx != nil else { throw .invalid }
      guard stream.canSend, stream.phase != .ended else { throw .notConnected }
      return Int32(pump(stream))
    default: try close(stream)
    }
    return 0
  }

  /// Waits up to five seconds for what is still in the ring.
  private func close(_ stream: AppNetwork.Stream) throws(Errno) {
    pump(stream)
    if stream.phase == .open, (try? stream.tx?.nextLength(in: memory)) != nil { try wait(5000, polling: 20) }
    forget(stream)
  }

  private func forget(_ stream: AppNetwork.Stream) {
    if let socket = stream.socket { sockets.close(socket) }
    network.streams.removeAll { $0 === stream }
    network.events.removeAll { UInt8(truncatingIfNeeded: $0 >> 8) == stream.handle }
  }

  @discardableResult private func checked(_ result: Int32) throws(Errno) -> Int32 {
    guard result >= 0 else { throw Errno(number: -result) }
    return result
  }

  private func requirePolicy(port: UInt16, _ allows: (NetworkPolicy) -> Bool) throws(Errno) {
    let policy = NetworkPolicy(json: app.record.networkPolicy)
    if let policy, allows(policy) { return }
    warn(
      policy == nil
        ? .text("it was installed without its network_policy; install it again")
        : .text("its network_policy does not allow that host or port %", .digits(port)))
    throw .denied
  }

  // MARK: Transfer

  func pumpStreams() {
    network.isBusy = false
    for stream in network.streams { pump(stream) }
  }

  func closeStreams() { for stream in network.streams { forget(stream) } }

  /// - Returns: how many bytes it has sent.
  @discardableResult private func pump(_ stream: AppNetwork.Stream) -> Int {
    guard let socket = stream.socket else { return 0 }
    let state = sockets.state(of: socket)
    if stream.phase == .connecting, state == .open || state == .ended(error: 0) || sockets.available(socket) > 0 {
      stream.phase = .open
      network.note(.connected, stream)
    }
    var sent = 0
    do throws(Errno) {
      if stream.phase == .listening { try accept(stream, socket) }
      sent = try transmit(stream, socket)
      try receive(stream, socket)
    } catch {
      sockets.close(socket)
      (stream.socket, stream.phase, stream.tx, stream.rx) = (nil, .ended, nil, nil)
      network.note(.failed, stream, error.number)
      return sent
    }
    // The end follows all data.
    if case .ended(let error) = state, stream.phase != .ended, stream.rx == nil || sockets.available(socket) == 0 {
      network.note(stream.phase == .open ? .disconnected : .failed, stream, error)
      stream.phase = .ended
    }
    return sent
  }

  private func accept(_ stream: AppNetwork.Stream, _ listener: Int32) throws(Errno) {
    // It would be sent the token.
    if stream.port == AppUpload.port, part.device.setting("secret.http") != nil { throw .inUse }
    for _ in 0..<Self.messagesMax {
      let socket = sockets.accept(listener)
      guard socket >= 0 else { return }
      guard part.hasFreeSocket else {
        sockets.close(socket)
        continue
      }
      let accepted = network.add(socket, isUDP: false)
      accepted.phase = .open
      network.note(.accepted, stream, Int32(accepted.handle))
    }
  }

  private func transmit(_ stream: AppNetwork.Stream, _ socket: Int32) throws(Errno) -> Int {
    guard stream.canSend, var ring = stream.tx else { return 0 }
    defer { stream.tx = ring }
    var sent = 0
    for _ in 0..<Self.messagesMax {
      guard let length = try ring.nextLength(in: memory) else { break }
      guard stream.sentPart <= length else { throw .invalid }
      if stream.isUDP, length > Self.messageBytesMax {
        network.note(.failed, stream, Errno.messageSize.number)
      } else if stream.isUDP || length > 0 {
        let piece = ring.bytes(stream.sentPart..<min(length, stream.sentPart + Self.messageBytesMax), in: memory)
        let taken = Int(sockets.send(socket, piece))
        guard taken >= 0 else { break }
        sent += taken
        stream.sentPart += taken
        guard stream.sentPart == length else { continue }
      }
      ring.removeMessage(of: length, from: memory)
      stream.sentPart = 0
      network.isBusy = true
    }
    return sent
  }

  private func receive(_ stream: AppNetwork.Stream, _ socket: Int32) throws(Errno) {
    guard var ring = stream.rx else { return }
    defer { stream.rx = ring }
    for _ in 0..<Self.messagesMax {
      let (count, room) = (min(sockets.available(socket), Self.messageBytesMax), try ring.room(in: memory))
      if stream.isUDP, count > Int(ring.capacity) - 2 {
        _ = sockets.receive(socket, most: 1)
        network.note(.failed, stream, Errno.messageSize.number)
        continue
      }
      // It waits for more room instead of splitting a stream into tiny messages.
      guard count > 0, room >= (stream.isUDP ? count : min(count, Int(ring.capacity) / 4)) else { return }
      ring.add(sockets.receive(socket, most: min(count, room)), to: memory)
      network.note(.data, stream)
    }
  }
}
