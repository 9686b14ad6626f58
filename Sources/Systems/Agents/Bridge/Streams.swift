import Glibc

/// The connections of one end of a ``Bridge``.
struct Streams {
  private struct Stream {
    let socket: Int32
    /// Until the other end has answered `open`.
    var opening: (@Sendable (Bool) -> Void)?
    /// How much more may be sent.
    var credit = windowBytes
    /// Received, and not yet written to the socket.
    var pending: [UInt8] = []
    var hasSentEnd = false
    var hasReceivedEnd = false
    var isUnwritable = false
  }

  private static let windowBytes = 128 << 10
  /// Data is held back at a window's worth, so only an end that asks without reading the answers gets there.
  private static let outgoingBytesMax = 4 << 20

  var outgoing = Frame(kind: .hello, stream: 0).encoded
  private var streams: [UInt32: Stream] = [:]
  /// The node's are even, the sandbox's odd.
  private var lastID: UInt32
  private var acceptedCount = 0
  private var frameCount = 0
  private let acceptedMax: Int
  private let accept: Bridge.Acceptor

  init(_ end: Bridge.End, acceptedMax: Int, accept: @escaping Bridge.Acceptor) {
    (lastID, self.acceptedMax, self.accept) = (end.rawValue, acceptedMax, accept)
  }

  /// The sockets that ``serve(_:)`` has work for once they are ready.
  var watched: [(id: UInt32, socket: Int32, events: Int32)] {
    streams.compactMap { id, stream in
      let events = (mayRead(stream) ? POLLIN : 0) | (stream.pending.isEmpty ? 0 : POLLOUT)
      return events == 0 ? nil : (id, stream.socket, events)
    }
  }

  private func mayRead(_ stream: Stream) -> Bool {
    stream.opening == nil && !stream.hasSentEnd && stream.credit > 0 && outgoing.count < Self.windowBytes
  }

  private func isOwn(_ id: UInt32) -> Bool { id % 2 == lastID % 2 }

  mutating func open(_ request: Bridge.Request) {
    lastID &+= 2
    add(lastID, Stream(socket: request.socket, opening: request.done))
    send(.open, lastID, Frame.bytes(of: request.port))
  }

  mutating func take(_ frame: Frame) throws(Bridge.Broken) {
    let id = frame.stream
    guard outgoing.count < Self.outgoingBytesMax else { throw .init(description: "the other end does not read") }
    // The pause bounds the work that the other end can make for this one.
    frameCount &+= frame.kind == .open ? 64 : 1
    if frameCount > 1024 { (frameCount, _) = (0, usleep(10_000)) }
    if frame.kind == .open {
      guard !isOwn(id), streams[id] == nil else { throw .init(description: "the other end has reused a stream") }
      guard acceptedCount < acceptedMax, let socket = accept(UInt16(truncatingIfNeeded: frame.number)) else {
        return send(.reset, id)
      }
      add(id, Stream(socket: socket))
      return send(.opened, id)
    }
    // Its reset may have crossed this frame.
    guard let (pendingCount, credit) = streams[id].map({ ($0.pending.count, $0.credit) }) else { return }
    switch frame.kind {
    case .hello, .open: break
    case .opened: streams[id]?.opening.take()?(true)
    case .credit:
      streams[id]?.credit = min(credit + frame.number, Self.windowBytes)
      flush(id)
    case .reset: remove(id)
    case .end:
      streams[id]?.hasReceivedEnd = true
      flush(id)
    case .data:
      guard pendingCount + frame.bytes.count <= Self.windowBytes else {
        throw .init(description: "the other end has sent more than its window")
      }
      streams[id]?.pending += frame.bytes
      flush(id)
    }
  }

  mutating func serve(_ id: UInt32) {
    if let stream = streams[id], mayRead(stream) {
      if let bytes = Self.read(stream.socket, upTo: min(stream.credit, Frame.bytesMax)) {
        streams[id]?.credit -= bytes.count
        if !bytes.isEmpty { send(.data, id, bytes) }
      } else {
        streams[id]?.hasSentEnd = true
        send(.end, id)
      }
    }
    flush(id)
  }

  private mutating func flush(_ id: UInt32) {
    guard var stream = streams.removeValue(forKey: id) else { return }
    if let count = Self.write(&stream.pending, to: stream.socket) {
      if count > 0 { send(.credit, id, Frame.bytes(of: UInt32(count))) }
    } else {
      (stream.pending, stream.isUnwritable) = ([], true)
    }
    streams[id] = stream
    if stream.hasReceivedEnd, stream.pending.isEmpty {
      if stream.hasSentEnd { remove(id) } else { shutdown(stream.socket, Int32(SHUT_WR)) }
    } else if stream.isUnwritable, stream.hasSentEnd, stream.credit == Self.windowBytes {
      // Only now: a server may answer and close without reading everything, and its answer is to be delivered.
      send(.reset, id)
      remove(id)
    }
  }

  mutating func closeAll() { for id in streams.keys { remove(id) } }

  private mutating func add(_ id: UInt32, _ stream: Stream) {
    _ = fcntl(stream.socket, F_SETFL, O_NONBLOCK)
    streams[id] = stream
    if !isOwn(id) { acceptedCount += 1 }
  }

  private mutating func remove(_ id: UInt32) {
    guard let stream = streams.removeValue(forKey: id) else { return }
    close(stream.socket)
    stream.opening?(false)
    if !isOwn(id) { acceptedCount -= 1 }
  }

  private mutating func send(_ kind: Frame.Kind, _ id: UInt32, _ bytes: [UInt8] = []) {
    outgoing += Frame(kind: kind, stream: id, bytes: bytes).encoded
  }

  /// - Returns: `nil` at the end, or if the connection has broken.
  static func read(_ raw: Int32, upTo limit: Int) -> [UInt8]? {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: limit) { buffer in
      let count = Glibc.read(raw, buffer.baseAddress, limit)
      return count > 0 ? Array(buffer[..<count]) : count < 0 && errno == EAGAIN ? [] : nil
    }
  }

  /// Removes from `bytes` what there was room for.
  ///
  /// - Returns: how many that were; `nil` if the connection has broken.
  static func write(_ bytes: inout [UInt8], to raw: Int32) -> Int? {
    let count = bytes.isEmpty ? 0 : Glibc.write(raw, bytes, bytes.count)
    if count < 0 { return errno == EAGAIN ? 0 : nil }
    bytes.removeFirst(count)
    return count
  }
}
