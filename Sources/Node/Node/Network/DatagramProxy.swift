import CLinux
import Glibc
import Net

/// Forwards datagrams. Each client has its own socket inside the cell, by which replies are assigned to it.
final class DatagramProxy: PortListener {
  /// Maximum number of clients of one port; the one idle for longest makes room for a new one.
  static let flowsMax = 1024
  /// Datagrams of a client that wait for its socket to be opened.
  static let waitingMax = 64
  static let datagramBytesMax = 65_535

  private let loop: EventLoop
  private let idleTime: Duration
  private let state: State

  private struct Way: Hashable {
    var raw: clinux_way

    static func == (left: Way, right: Way) -> Bool { left.bytes { a in right.bytes { b in a.elementsEqual(b) } } }
    func hash(into hasher: inout Hasher) { bytes { hasher.combine(bytes: $0) } }
    private func bytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
      withUnsafeBytes(of: raw, body)
    }
  }

  private struct Flow {
    var socket: Int32 = -1
    var watch: DescriptorWatch?
    var waiting: [[UInt8]] = []
    var usedAt: MonotonicInstant
  }

  /// Used on the loop only.
  private final class State: @unchecked Sendable {
    // Sendable: every access is on `loop`; entry points check that.
    var socket: Int32
    var watch: DescriptorWatch?
    var flows: [Way: Flow] = [:]
    var buffer = [UInt8](repeating: 0, count: DatagramProxy.datagramBytesMax)
    var isSweeping = false

    init(socket: Int32) {
      self.socket = socket
    }

    func end(_ way: Way) {
      guard let flow = flows.removeValue(forKey: way) else { return }
      flow.watch?.cancel()
      if flow.socket >= 0 { Glibc.close(flow.socket) }
    }
  }

  /// - Parameter idleTime: after which an idle client is removed.
  init(_ socket: Int32, cell: Cell, cellPort: UInt16, loop: EventLoop, idleTime: Duration = .seconds(120)) {
    self.loop = loop
    self.idleTime = idleTime
    state = State(socket: socket)
    loop.execute { [self, weak cell] in
      state.watch = try? loop.register(socket, .readable) { [weak self] _ in
        guard let self, let cell else { return }
        receive(cell, cellPort)
      }
    }
  }

  func close() {
    loop.execute { [state] in
      state.watch?.cancel()
      state.watch = nil
      if state.socket >= 0 { Glibc.close(state.socket) }
      state.socket = -1
      for way in Array(state.flows.keys) { state.end(way) }
    }
  }

  private func receive(_ cell: Cell, _ cellPort: UInt16) {
    // Limited, so that other ports of the loop get their turn.
    for _ in 0..<256 where state.socket >= 0 {
      var way = clinux_way()
      let count = clinux_receive_datagram(state.socket, &state.buffer, state.buffer.count, &way)
      if count == -Int(EAGAIN) { return }
      if count < 0 { continue }
      pass(Way(raw: way), count, cell, cellPort)
    }
  }

  private func pass(_ way: Way, _ count: Int, _ cell: Cell, _ cellPort: UInt16) {
    if let flow = state.flows[way] {
      state.flows[way]?.usedAt = loop.now
      if flow.socket >= 0 {
        _ = send(flow.socket, state.buffer, count, Int32(MSG_NOSIGNAL))
      } else if flow.waiting.count < DatagramProxy.waitingMax {
        state.flows[way]?.waiting.append(Array(state.buffer[..<count]))
      }
      return
    }
    if state.flows.count >= DatagramProxy.flowsMax,
      let oldest = state.flows.min(by: { $0.value.usedAt < $1.value.usedAt })?.key
    {
      state.end(oldest)
    }
    state.flows[way] = Flow(waiting: [Array(state.buffer[..<count])], usedAt: loop.now)
    sweepLater()
    Task(executorPreference: loop) { [self, weak cell] in
      let upstream = try? await cell?.openSocket(SOCK_DGRAM)
      loop.execute { [self] in begin(way, upstream, cellPort) }
    }
  }

  private func begin(_ way: Way, _ upstream: Int32?, _ cellPort: UInt16) {
    guard let upstream else { return state.end(way) }
    guard let flow = state.flows[way], flow.socket < 0, BoundSocket.connectLoopback(upstream, cellPort) else {
      Glibc.close(upstream)
      return
    }
    state.flows[way]?.socket = upstream
    state.flows[way]?.waiting = []
    state.flows[way]?.watch = try? loop.register(upstream, .readable) { [weak self] _ in self?.answer(way) }
    for datagram in flow.waiting { _ = send(upstream, datagram, datagram.count, Int32(MSG_NOSIGNAL)) }
  }

  private func answer(_ way: Way) {
    for _ in 0..<256 {
      guard let flow = state.flows[way], state.socket >= 0 else { return }
      let count = recv(flow.socket, &state.buffer, state.buffer.count, Int32(MSG_DONTWAIT))
      if count < 0 {
        // Refused: nothing listens in the cell at present.
        if errno == ECONNREFUSED || errno == EINTR { continue }
        return
      }
      state.flows[way]?.usedAt = loop.now
      _ = withUnsafePointer(to: way.raw) { clinux_send_datagram(state.socket, state.buffer, count, $0) }
    }
  }

  private func sweepLater() {
    guard !state.isSweeping else { return }
    state.isSweeping = true
    loop.schedule(after: idleTime / 4) { [weak self] in
      guard let self else { return }
      state.isSweeping = false
      let oldest = loop.now + (.zero - idleTime)
      for (way, flow) in state.flows where flow.usedAt < oldest { state.end(way) }
      if !state.flows.isEmpty { sweepLater() }
    }
  }
}
