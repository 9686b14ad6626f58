import CLinux
import Glibc
import Net

extension Cell {
  /// Forwards a port in the daemon, for a cell whose supervisor is of an earlier version and cannot do that itself. The
  /// supervisor opens the upstream sockets inside the cell's network namespace.
  nonisolated func proxy(_ socket: Int32, _ port: PublishedPort) -> any PortListener {
    port.transport == .udp
      ? DatagramProxy(socket, cell: self, cellPort: port.cellPort, loop: portLoop)
      : ConnectionProxy(
        socket, loop: portLoop, open: { [weak self] in try await self?.openProxySocket(family: AF_INET) },
        connect: { BoundSocket.connectLoopback($0, port.cellPort) })
  }
}

protocol PortListener: Sendable {
  func close()
}

/// Forwards TCP connections.
final class ConnectionProxy: PortListener {
  /// Maximum number of connections of one port; more wait in the kernel's accept queue.
  static let connectionsMax = 1024

  private let loop: EventLoop
  private let state: State
  /// Makes an upstream socket.
  private let open: @Sendable () async throws -> Int32?
  /// Starts connecting it. False: refused immediately.
  private let connect: @Sendable (Int32) -> Bool

  /// Used on the loop only.
  private final class State: @unchecked Sendable {
    // Sendable: every access is on `loop`; entry points check that.
    var listener: Int32
    var watch: DescriptorWatch?
    var pumps: [ObjectIdentifier: Pump] = [:]
    var opening = 0
    let buffer = PumpBuffer()

    init(listener: Int32) {
      self.listener = listener
    }
  }

  init(
    _ listener: Int32, loop: EventLoop, open: @escaping @Sendable () async throws -> Int32?,
    connect: @escaping @Sendable (Int32) -> Bool
  ) {
    self.open = open
    self.connect = connect
    self.loop = loop
    state = State(listener: listener)
    loop.execute { [self] in
      state.watch = try? loop.register(listener, .readable) { [weak self] _ in self?.accept() }
    }
  }

  /// Stops listening and closes the connections.
  func close() {
    loop.execute { [state] in
      state.watch?.cancel()
      state.watch = nil
      if state.listener >= 0 { Glibc.close(state.listener) }
      state.listener = -1
      for pump in state.pumps.values { pump.end() }
      state.pumps = [:]
    }
  }

  private func accept() {
    loop.preconditionInEventLoop()
    while state.pumps.count + state.opening < ConnectionProxy.connectionsMax, state.listener >= 0 {
      let client = clinux_accept(state.listener)
      if client < 0 { return }
      state.opening += 1
      Task(executorPreference: loop) { [self] in
        // Fails for a cell that is being removed: the client's connection is closed.
        let upstream = try? await open()
        loop.execute { [self] in begin(client, upstream) }
      }
    }
    // At the limit: accept again when a connection ends.
    if state.pumps.count + state.opening >= ConnectionProxy.connectionsMax { state.watch?.update([]) }
  }

  private func begin(_ client: Int32, _ upstream: Int32?) {
    state.opening -= 1
    guard let upstream else {
      Glibc.close(client)
      return
    }
    guard state.listener >= 0, connect(upstream) else {
      Glibc.close(client)
      Glibc.close(upstream)
      return
    }
    let pump = Pump(client: client, upstream: upstream, buffer: state.buffer, loop: loop)
    state.pumps[ObjectIdentifier(pump)] = pump
    pump.start { [state] in
      state.pumps[ObjectIdentifier(pump)] = nil
      state.watch?.update(.readable)
    }
  }
}

/// Copies bytes between two sockets in both directions, with back-pressure and half-close. On its loop only.
private final class Pump {
  /// Reads from one side before other connections get their turn.
  private static let roundsMax = 16

  private struct Side {
    var raw: Int32
    var watch: DescriptorWatch?
    var interest: DescriptorEvents = []
    /// Bytes that the socket has not accepted yet; nothing more is read for it until it has.
    var waiting: [UInt8] = []
    var inputEnded = false
    var outputEnded = false
  }

  private var sides: [Side]
  private let loop: EventLoop
  /// Shared by the pumps of a port.
  private let buffer: PumpBuffer
  private var onEnd: (() -> Void)?

  init(client: Int32, upstream: Int32, buffer: PumpBuffer, loop: EventLoop) {
    sides = [Side(raw: client), Side(raw: upstream)]
    self.buffer = buffer
    self.loop = loop
  }

  func start(onEnd: @escaping () -> Void) {
    self.onEnd = onEnd
    for index in 0...1 {
      sides[index].interest = index == 0 ? .readable : [.readable, .writable]
      sides[index].watch = try? loop.register(sides[index].raw, sides[index].interest) { [weak self] events in
        self?.ready(index, events)
      }
      if sides[index].watch == nil { return end() }
    }
  }

  private func ready(_ index: Int, _ events: DescriptorEvents) {
    if events.contains(.error) { return end() }
    if events.contains(.writable), !flush(index) { return end() }
    if !events.isDisjoint(with: [.readable, .hangUp]), !fill(from: index) { return end() }
    if sides[0].outputEnded && sides[1].outputEnded { return end() }
    updateInterest()
  }

  /// Reads from socket `index` and forwards to the other one. False: broken connection.
  private func fill(from index: Int) -> Bool {
    let other = 1 - index
    for _ in 0..<Pump.roundsMax where !sides[index].inputEnded && sides[other].waiting.isEmpty {
      let count = recv(sides[index].raw, buffer.bytes.baseAddress, buffer.bytes.count, 0)
      if count < 0 {
        if errno == EINTR { continue }
        if errno == EAGAIN || errno == ENOTCONN { break }
        return false
      }
      if count == 0 { sides[index].inputEnded = true }
      guard let sent = pass(UnsafeRawBufferPointer(rebasing: buffer.bytes[..<count]), to: other) else { return false }
      if sent < count { sides[other].waiting.append(contentsOf: buffer.bytes[sent..<count]) }
    }
    return flush(other)
  }

  /// - Returns: number of bytes that the socket accepted; nil: broken connection.
  private func pass(_ bytes: UnsafeRawBufferPointer, to index: Int) -> Int? {
    guard let start = bytes.baseAddress else { return 0 }
    var sent = 0
    while sent < bytes.count {
      let count = send(sides[index].raw, start + sent, bytes.count - sent, Int32(MSG_NOSIGNAL))
      if count < 0 {
        if errno == EINTR { continue }
        if errno == EAGAIN || errno == ENOTCONN { break }
        return nil
      }
      sent += count
    }
    return sent
  }

  /// Sends the pending bytes of `index`; when the other side has ended its input, shuts down this one's output. False:
  /// broken connection.
  private func flush(_ index: Int) -> Bool {
    if !sides[index].waiting.isEmpty {
      guard let sent = sides[index].waiting.withUnsafeBytes({ pass($0, to: index) }) else { return false }
      sides[index].waiting.removeFirst(sent)
      if !sides[index].waiting.isEmpty { return true }
      // Releases the buffer, so that idle connections do not keep one each.
      sides[index].waiting = []
    }
    if sides[1 - index].inputEnded, !sides[index].outputEnded {
      sides[index].outputEnded = true
      shutdown(sides[index].raw, Int32(SHUT_WR))
    }
    return true
  }

  private func updateInterest() {
    for index in 0...1 {
      if sides[index].inputEnded, sides[index].outputEnded {
        // The kernel would keep reporting the end of this socket while the other one still accepts pending bytes.
        sides[index].watch?.cancel()
        sides[index].watch = nil
        continue
      }
      var interest: DescriptorEvents = []
      if !sides[index].inputEnded, sides[1 - index].waiting.isEmpty { interest.insert(.readable) }
      if !sides[index].waiting.isEmpty { interest.insert(.writable) }
      if interest == sides[index].interest { continue }
      sides[index].interest = interest
      sides[index].watch?.update(interest)
    }
  }

  func end() {
    for index in 0...1 where sides[index].raw >= 0 {
      sides[index].watch?.cancel()
      sides[index].watch = nil
      close(sides[index].raw)
      sides[index].raw = -1
    }
    let ended = onEnd
    onEnd = nil
    ended?()
  }
}

/// The shared buffer for bytes between two sockets.
private final class PumpBuffer {
  let bytes = UnsafeMutableRawBufferPointer.allocate(byteCount: 65_536, alignment: 16)

  deinit { bytes.deallocate() }
}
