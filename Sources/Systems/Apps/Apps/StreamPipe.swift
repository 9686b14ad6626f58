import Net
import Synchronization

/// The state of one stream that an app's thread shares with the network thread: two bounded buffers and events.
///
/// Only the app's thread may access the ring buffers in the app's memory. It transfers data between them and this pipe;
/// the network thread transfers data between the pipe and the socket. Neither blocks: when a buffer is full, the other
/// side pauses.
final class StreamPipe: Sendable {
  /// Data waiting for the socket at which the app's thread pauses.
  static let outgoingBytesMax = 16 << 10
  /// Data waiting for the app at which the network thread stops reading; one further read of the socket may exceed it.
  static let incomingBytesMax = 16 << 10
  /// Limit for queued datagrams in each direction; further ones are dropped, as on a network.
  static let datagramsMax = 16
  /// The longest message in a ring buffer that AkiraOS's guests expect.
  static let messageBytesMax = 1500
  /// Memory charged to the app for a stream, whatever it actually uses.
  static let chargedBytes = outgoingBytesMax + incomingBytesMax + (64 << 10)

  enum Socket: Sendable {
    case connection(Connection)
    case datagrams(UDPEndpoint)
    case listener(Listener)
  }

  private struct State {
    var socket: Socket?
    var incoming: [[UInt8]] = []
    var incomingBytes = 0
    var isReadingPaused = false
    var outgoing: [[UInt8]] = []
    var outgoingBytes = 0
    var isDrainScheduled = false
    /// The destination of datagrams: the connected peer, or else the last sender.
    var peer: SocketAddress?
    var isOpen = false
    /// The error it ended with; 0: closed normally.
    var endedWith: Int32?
    var accepted: [StreamPipe] = []
    var lost = 0
    /// The app has closed the stream.
    var isClosed = false
  }

  let isStream: Bool
  private let waker: Waker
  private let state = Mutex(State())

  /// - Parameter isStream: a byte stream; otherwise datagrams.
  init(isStream: Bool, waker: Waker) {
    self.isStream = isStream
    self.waker = waker
  }

  // MARK: Called on the app's thread

  struct News {
    var isOpen: Bool
    var endedWith: Int32?
    var hasSocket: Bool
    /// Number of dropped datagrams.
    var lost: Int
  }

  func news() -> News {
    state.withLock { state in
      defer { state.lost = 0 }
      return News(
        isOpen: state.isOpen, endedWith: state.endedWith, hasSocket: state.socket != nil, lost: state.lost)
    }
  }

  /// Whether a message can be sent now.
  var hasRoom: Bool {
    state.withLock { state in
      isStream ? state.outgoingBytes < Self.outgoingBytesMax : state.outgoing.count < Self.datagramsMax
    }
  }

  /// Queues a message for the network thread.
  func send(_ message: [UInt8], on loop: EventLoop) {
    let mustSchedule = state.withLock { state in
      state.outgoing.append(message)
      state.outgoingBytes += message.count
      defer { state.isDrainScheduled = true }
      return !state.isDrainScheduled
    }
    if mustSchedule { loop.execute { self.drain() } }
  }

  /// Removes the next received data: a part of a stream, or a datagram.
  func receive(on loop: EventLoop) -> [UInt8]? {
    let (bytes, resumes) = state.withLock { state -> ([UInt8]?, Bool) in
      guard !state.incoming.isEmpty else { return (nil, false) }
      let bytes = state.incoming.removeFirst()
      state.incomingBytes -= bytes.count
      guard state.isReadingPaused, state.incomingBytes <= Self.incomingBytesMax / 2 else { return (bytes, false) }
      state.isReadingPaused = false
      return (bytes, true)
    }
    if resumes {
      loop.execute { if case .connection(let connection)? = self.socket { connection.resumeReading() } }
    }
    return bytes
  }

  var hasIncoming: Bool { state.withLock { !$0.incoming.isEmpty } }

  /// Removes the next accepted connection.
  func accept() -> StreamPipe? {
    state.withLock { state in state.accepted.isEmpty ? nil : state.accepted.removeFirst() }
  }

  /// Sends the remaining data, then closes.
  func close(on loop: EventLoop) {
    let accepted = state.withLock { state in
      state.isClosed = true
      state.incoming = []
      state.incomingBytes = 0
      defer { state.accepted = [] }
      return state.accepted
    }
    for pipe in accepted { pipe.close(on: loop) }
    loop.execute {
      switch self.socket {
      case .connection(let connection):
        self.sendAll(to: connection)
        connection.close()
      case .datagrams(let endpoint):
        self.drain()
        endpoint.close()
      case .listener(let listener): Task { await listener.stopAccepting() }
      case nil: break
      }
      self.state.withLock { $0.socket = nil }
    }
  }

  // MARK: Called on the network thread

  private var socket: Socket? { state.withLock { $0.socket } }

  var isClosed: Bool { state.withLock { $0.isClosed } }

  /// Whether the datagram socket has a fixed peer.
  var isConnected: Bool { state.withLock { $0.isOpen } }

  /// An existing socket now has a peer.
  func opened() {
    state.withLock { $0.isOpen = true }
    waker.signal()
  }

  var peer: SocketAddress? {
    get { state.withLock { $0.peer } }
    set { state.withLock { $0.peer = newValue } }
  }

  /// False if the app has closed the stream meanwhile.
  func has(_ socket: Socket, isOpen: Bool) -> Bool {
    let isWanted = state.withLock { state in
      guard !state.isClosed else { return false }
      state.socket = socket
      state.isOpen = isOpen
      return true
    }
    waker.signal()
    return isWanted
  }

  func end(_ errno: Int32) {
    state.withLock { state in
      if state.endedWith == nil { state.endedWith = errno }
      state.isOpen = false
      state.socket = nil
      state.outgoing = []
      state.outgoingBytes = 0
    }
    waker.signal()
  }

  /// False if reading should pause.
  func came(_ bytes: [UInt8]) -> Bool {
    let goesOn = state.withLock { state in
      guard !state.isClosed else { return true }
      if !isStream, state.incoming.count >= Self.datagramsMax || bytes.count > Self.messageBytesMax {
        state.lost += 1
        return true
      }
      state.incoming.append(bytes)
      state.incomingBytes += bytes.count
      if isStream, state.incomingBytes >= Self.incomingBytesMax { state.isReadingPaused = true }
      return !state.isReadingPaused
    }
    waker.signal()
    return goesOn
  }

  /// False if too many connections are waiting.
  func accepted(_ pipe: StreamPipe, max countMax: Int) -> Bool {
    let isTaken = state.withLock { state in
      guard !state.isClosed, state.accepted.count < countMax else { return false }
      state.accepted.append(pipe)
      return true
    }
    waker.signal()
    return isTaken
  }

  /// Writes queued data to the socket, as much as it accepts.
  func drain() {
    state.withLock { $0.isDrainScheduled = false }
    var hasSent = false
    switch socket {
    case .connection(let connection):
      while connection.isWritable, let message = nextOutgoing() {
        connection.write(message)
        hasSent = true
      }
    case .datagrams(let endpoint):
      while let message = nextOutgoing() {
        hasSent = true
        let isSent = peer.map { peer in (try? endpoint.send(message, to: peer)) ?? false } ?? false
        if !isSent { state.withLock { $0.lost += 1 } }
      }
    case .listener, nil: break
    }
    if hasSent { waker.signal() }
  }

  /// Writes everything before closing: the connection keeps the data until it is sent.
  func sendAll(to connection: Connection) {
    while let message = nextOutgoing() { connection.write(message) }
  }

  private func nextOutgoing() -> [UInt8]? {
    state.withLock { state in
      guard !state.outgoing.isEmpty else { return nil }
      let message = state.outgoing.removeFirst()
      state.outgoingBytes -= message.count
      return message
    }
  }
}

/// The network thread's side of a connection.
final class StreamPort: ConnectionHandler {
  private let pipe: StreamPipe

  init(_ pipe: StreamPipe) { self.pipe = pipe }

  func connected(_ connection: Connection) {
    if pipe.has(.connection(connection), isOpen: true) { pipe.drain() } else { connection.abort() }
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    if !pipe.came(Array(bytes)) { connection.pauseReading() }
  }

  func inputEnded(on connection: Connection) {
    pipe.sendAll(to: connection)
    connection.close()
  }

  func writabilityChanged(_ isWritable: Bool, on connection: Connection) {
    if isWritable { pipe.drain() }
  }

  func closed(_ reason: CloseReason, on connection: Connection) { pipe.end(reason.errno) }
}

/// Closes a connection that cannot be accepted.
final class RefusingPort: ConnectionHandler {
  func connected(_ connection: Connection) { connection.abort() }
  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {}
}
