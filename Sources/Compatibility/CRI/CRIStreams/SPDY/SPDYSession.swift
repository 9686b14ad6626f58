/// The server's side of a SPDY connection. Only the client opens streams.
actor SPDYSession: Multiplexer {
  typealias Opened = (channel: Channel, headers: [String: String])

  /// Two for each forwarded connection.
  static let streamsMax = 2048

  private let transport: any SPDYTransport
  private var encoder = SPDYEncoder()
  private var channels: [UInt32: Channel] = [:]
  private var lastStream: UInt32 = 0
  private var isDelivering = false

  init(_ transport: any SPDYTransport) { self.transport = transport }

  /// Returns when `body` has, and the connection has ended. Ending it is left to the client: if one of its pings met a
  /// closed socket, the reset would destroy the output that it has not read yet.
  ///
  /// - Parameter body: gets the streams, until the connection ends. Each counts against the limit until it is released.
  nonisolated func run(_ body: (AsyncStream<Opened>) async -> Void) async {
    let (streams, opened) = AsyncStream<Opened>.makeStream()
    async let reading: Void = read(opened)
    await body(streams)
    await reading
  }

  nonisolated func abort() { transport.abort() }

  /// Ends the output, and forgets the stream.
  func release(_ channel: Channel) async {
    await channel.ignoreInput()
    await channel.endOutput()
    channels[channel.id] = nil
  }

  func send(_ bytes: ArraySlice<UInt8>, on channel: UInt32) async throws {
    try await transport.writeBytes(SPDYEncoder.data(stream: channel, bytes))
  }

  func endOutput(of channel: UInt32) async {
    // Fails when the client is gone.
    try? await transport.writeBytes(SPDYEncoder.data(stream: channel, [], isLast: true))
  }

  /// While a stream is full, the end of the connection shows only when something is sent.
  func requirePresence() async throws {
    guard isDelivering, await !transport.offer(SPDYEncoder.emptySettings) else { return }
    for channel in channels.values { await channel.lose() }
    throw Channel.Lost()
  }

  private func read(_ opened: AsyncStream<Opened>.Continuation) async {
    var decoder = SPDYDecoder()
    do {
      while let bytes = try await transport.readBytes() {
        decoder.append(bytes)
        while let frame = try decoder.next() { try await handle(frame, opened) }
      }
    } catch {
      // A broken connection and a broken protocol end the same way.
    }
    transport.abort()
    for channel in exchange(&channels, with: [:]).values { await channel.lose() }
    opened.finish()
  }

  private func handle(_ frame: SPDYFrame, _ opened: AsyncStream<Opened>.Continuation) async throws {
    switch frame {
    case .open(let stream, let headers, let isLast):
      guard stream > lastStream, !stream.isMultiple(of: 2) else { throw SPDYError.malformed }
      lastStream = stream
      guard channels.count < Self.streamsMax else {
        return try await transport.writeBytes(SPDYEncoder.reset(stream: stream, .refused))
      }
      let channel = Channel(stream, of: self)
      channels[stream] = channel
      if isLast { await channel.endInput() }
      try await transport.writeBytes(encoder.reply(stream: stream))
      opened.yield((channel, headers))
    case .data(let stream, let bytes, let isLast):
      guard let channel = channels[stream] else { return }
      isDelivering = true
      await channel.deliver(bytes)
      isDelivering = false
      if isLast { await channel.endInput() }
    case .reset(let stream): await channels[stream]?.lose()
    // Even numbers are the server's. The answer is dropped rather than let input wait for a client that does not read.
    case .ping(let id): if !id.isMultiple(of: 2) { _ = await transport.offer(SPDYEncoder.ping(id)) }
    }
  }
}
