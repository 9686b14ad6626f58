import DataItems
import DeviceRuntime
import MicroWasm

/// The sockets of an app, and its unread events.
struct AppNetwork {
  enum EventKind: UInt8 { case connected = 1, disconnected, data, accepted, failed }

  /// A TCP or UDP socket as an app sees it.
  final class Stream {
    enum Phase { case idle, connecting, listening, open, ended }

    let handle: UInt8
    /// The board's socket, or `nil` after it has failed and was closed.
    var socket: Int32?
    let isUDP: Bool
    var phase = Phase.idle
    /// The local port, once the app has bound the stream.
    var port: UInt16?
    /// The ring of messages that the app sends.
    var tx: Ring?
    /// The ring of messages that the app receives.
    var rx: Ring?
    /// The number of bytes of the next message in `tx` that the socket has already accepted.
    var sentBytes = 0

    init(handle: UInt8, socket: Int32, isUDP: Bool) {
      self.handle = handle
      self.socket = socket
      self.isUDP = isUDP
    }

    /// Whether the stream can send. That includes TCP after the peer has closed its side, and UDP that is only bound.
    var canSend: Bool {
      let isEndedTCP = phase == .ended && !isUDP
      let isBoundUDP = phase == .idle && isUDP && port != nil
      return phase == .open || isEndedTCP || isBoundUDP
    }
  }

  var streams: [Stream] = []
  /// Whether the last round sent something, so that more may be waiting.
  var isBusy = false
  /// The unread events, encoded as the app gets them: 8 bits for the kind, 8 for the stream and 16 for a value.
  var events: [UInt32] = []

  /// Queues an event unless the stream already has an unread one of this kind. Only `accepted` is always queued.
  mutating func queueEvent(_ kind: EventKind, _ stream: Stream, _ value: Int32 = 0) {
    let event = UInt32(kind.rawValue) | UInt32(stream.handle) << 8
    if kind == .accepted || !events.contains(where: { $0 & 0xFFFF == event }) {
      events.append(event | UInt32(value) << 16)
    }
  }

  /// Adds a stream with the lowest free handle.
  mutating func add(_ socket: Int32, isUDP: Bool) -> Stream {
    var handle: UInt8 = 0
    while streams.contains(where: { $0.handle == handle }) { handle += 1 }
    streams.append(Stream(handle: handle, socket: socket, isUDP: isUDP))
    return streams[streams.count - 1]
  }
}

extension Guest {
  private static var messageBytesMax: Int { 1500 }
  /// The number of messages that one round transfers for each stream and direction.
  private static var messagesMax: Int { 16 }
  private var sockets: Sockets { part.sockets }

  /// Implements the host functions `net_*`.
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
      return try callOnStream(stream, native, call)
    }
  }

  /// Implements the host functions that take the handle of a stream.
  private func callOnStream(_ stream: AppNetwork.Stream, _ native: Native, _ call: Call) throws(Errno) -> Int32 {
    guard let socket = stream.socket else {
      guard native == .net_close else { throw .notConnected }
      remove(stream)
      return 0
    }
    switch native {
    case .net_connect:
      let host = try call.text(1)
      guard let port = UInt16(exactly: call.int(2)), port > 0, (1...253).contains(host.count) else { throw .invalid }
      // Spaces are refused, because lwIP would read an address from the text before the first space.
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
    case .net_tx_bind:
      stream.tx = try Ring(call)
      stream.sentBytes = 0
    case .net_rx_bind: stream.rx = try Ring(call)
    case .net_tx_flush:
      guard stream.tx != nil else { throw .invalid }
      guard stream.canSend, stream.phase != .ended else { throw .notConnected }
      return Int32(pump(stream))
    default: try close(stream)
    }
    return 0
  }

  /// Closes a stream after waiting up to five seconds for the messages in its ring to be sent.
  private func close(_ stream: AppNetwork.Stream) throws(Errno) {
    pump(stream)
    if stream.phase == .open, (try? stream.tx?.nextLength(in: memory)) != nil { try wait(5000, polling: 20) }
    remove(stream)
  }

  /// Closes a stream at once and drops its unread events.
  private func remove(_ stream: AppNetwork.Stream) {
    if let socket = stream.socket { sockets.close(socket) }
    network.streams.removeAll { $0 === stream }
    network.events.removeAll { UInt8(truncatingIfNeeded: $0 >> 8) == stream.handle }
  }

  /// Returns the result of a socket call, or throws it if it is a negative error number.
  @discardableResult private func checked(_ result: Int32) throws(Errno) -> Int32 {
    guard result >= 0 else { throw Errno(number: -result) }
    return result
  }

  /// Logs a warning and throws unless the app's network policy passes the test `allows`.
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

  /// Transfers data between the sockets and the rings of all streams, and queues the resulting events.
  func pumpStreams() {
    network.isBusy = false
    for stream in network.streams { pump(stream) }
  }

  func closeStreams() { for stream in network.streams { remove(stream) } }

  /// Transfers data between the socket and the rings of a stream, and queues the resulting events.
  ///
  /// - Returns: The number of bytes sent.
  @discardableResult private func pump(_ stream: AppNetwork.Stream) -> Int {
    guard let socket = stream.socket else { return 0 }
    let state = sockets.state(of: socket)
    if stream.phase == .connecting, state == .open || state == .ended(error: 0) || sockets.available(socket) > 0 {
      stream.phase = .open
      network.queueEvent(.connected, stream)
    }
    var sent = 0
    do throws(Errno) {
      if stream.phase == .listening { try accept(stream, socket) }
      sent = try transmit(stream, socket)
      try receive(stream, socket)
    } catch {
      sockets.close(socket)
      stream.socket = nil
      stream.phase = .ended
      stream.tx = nil
      stream.rx = nil
      network.queueEvent(.failed, stream, error.number)
      return sent
    }
    // The app learns of the end only after all data has been delivered.
    if case .ended(let error) = state, stream.phase != .ended, stream.rx == nil || sockets.available(socket) == 0 {
      network.queueEvent(stream.phase == .open ? .disconnected : .failed, stream, error)
      stream.phase = .ended
    }
    return sent
  }

  /// Accepts waiting connections as new streams, and queues an event for each. A connection is closed if no socket is
  /// free for it.
  private func accept(_ stream: AppNetwork.Stream, _ listener: Int32) throws(Errno) {
    // An app that listened on the port for uploads would receive the token of the HTTP server.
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
      network.queueEvent(.accepted, stream, Int32(accepted.handle))
    }
  }

  /// Sends the messages in the stream's `tx` ring, and returns the number of bytes sent.
  private func transmit(_ stream: AppNetwork.Stream, _ socket: Int32) throws(Errno) -> Int {
    guard stream.canSend, var ring = stream.tx else { return 0 }
    defer { stream.tx = ring }
    var sent = 0
    for _ in 0..<Self.messagesMax {
      guard let length = try ring.nextLength(in: memory) else { break }
      guard stream.sentBytes <= length else { throw .invalid }
      if stream.isUDP, length > Self.messageBytesMax {
        network.queueEvent(.failed, stream, Errno.messageSize.number)
      } else if stream.isUDP || length > 0 {
        let piece = ring.bytes(stream.sentBytes..<min(length, stream.sentBytes + Self.messageBytesMax), in: memory)
        let taken = Int(sockets.send(socket, piece))
        guard taken >= 0 else { break }
        sent += taken
        stream.sentBytes += taken
        guard stream.sentBytes == length else { continue }
      }
      ring.removeMessage(of: length, from: memory)
      stream.sentBytes = 0
      network.isBusy = true
    }
    return sent
  }

  /// Moves the data that has arrived into the stream's `rx` ring.
  private func receive(_ stream: AppNetwork.Stream, _ socket: Int32) throws(Errno) {
    guard var ring = stream.rx else { return }
    defer { stream.rx = ring }
    for _ in 0..<Self.messagesMax {
      let count = min(sockets.available(socket), Self.messageBytesMax)
      let room = try ring.room(in: memory)
      if stream.isUDP, count > Int(ring.capacity) - 2 {
        _ = sockets.receive(socket, most: 1)
        network.queueEvent(.failed, stream, Errno.messageSize.number)
        continue
      }
      // Waiting for more room avoids splitting a TCP stream into tiny messages.
      guard count > 0, room >= (stream.isUDP ? count : min(count, Int(ring.capacity) / 4)) else { return }
      ring.add(sockets.receive(socket, most: min(count, room)), to: memory)
      network.queueEvent(.data, stream)
    }
  }
}
