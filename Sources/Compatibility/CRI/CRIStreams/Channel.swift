import Tunnels

/// A connection that carries several channels.
protocol Multiplexer: Sendable {
  func send(_ bytes: ArraySlice<UInt8>, on channel: UInt32) async throws
  func endOutput(of channel: UInt32) async
  /// Fails when the client is gone.
  func requirePresence() async throws
}

/// A stream of SPDY, or a numbered channel of a WebSocket. Neither protocol has flow control for one channel: while
/// one is full, the whole connection is not read.
actor Channel: Tunnel {
  struct Lost: Error {}

  private static let unreadBytesMax = 64 << 10
  private static let pieceBytesMax = 32 << 10

  nonisolated let id: UInt32
  private let multiplexer: any Multiplexer
  private var input: [UInt8] = []
  private var hasInputEnded = false
  private var hasOutputEnded = false
  private var isLost = false
  private var waiters: [CheckedContinuation<Void, Never>] = []

  init(_ id: UInt32, of multiplexer: any Multiplexer) { (self.id, self.multiplexer) = (id, multiplexer) }

  // MARK: For the connection

  /// Returns when there is room for more.
  func deliver(_ bytes: some Collection<UInt8> & Sendable) async {
    guard !hasInputEnded, !isLost else { return }
    input += bytes
    wake()
    while input.count > Self.unreadBytesMax, !isLost, !Task.isCancelled { await change() }
  }

  func endInput() {
    hasInputEnded = true
    wake()
  }

  /// The client has reset it, or is gone. What has arrived can still be read.
  func lose() {
    isLost = true
    wake()
  }

  // MARK: For its user

  func read() async throws -> [UInt8]? {
    while input.isEmpty {
      if hasInputEnded { return nil }
      if isLost || Task.isCancelled { throw Lost() }
      await change()
    }
    wake()
    return exchange(&input, with: [])
  }

  /// Drops what has arrived and what will, so that it does not hold up the other channels.
  func ignoreInput() {
    input = []
    endInput()
  }

  func write(_ bytes: [UInt8]) async throws {
    for start in stride(from: 0, to: bytes.count, by: Self.pieceBytesMax) {
      if isLost { throw Lost() }
      try await multiplexer.send(bytes[start...].prefix(Self.pieceBytesMax), on: id)
    }
  }

  func endOutput() async {
    if !exchange(&hasOutputEnded, with: true), !isLost { await multiplexer.endOutput(of: id) }
  }

  func requirePresence() async throws {
    if isLost { throw Lost() }
    try await multiplexer.requirePresence()
  }

  func waitUntilLost() async { while !isLost, !Task.isCancelled { await change() } }

  private func change() async {
    await withTaskCancellationHandler {
      await withCheckedContinuation { waiters.append($0) }
    } onCancel: {
      Task { await self.wake() }
    }
  }

  private func wake() { for waiter in exchange(&waiters, with: []) { waiter.resume() } }
}
