import Bytes
import WebSocket

/// Kubernetes' channels in a WebSocket: each message starts with the number of its channel. In the Base64 variants that
/// is a digit, and the rest is encoded.
actor ChannelSocket: Multiplexer {
  /// In version 5, a message on this channel names one whose input has ended.
  private static let closing: UInt8 = 255

  private let socket: WebSocket
  private let isBase64: Bool
  private var channels: [Channel] = []
  private var isDelivering = false

  init(_ socket: WebSocket) {
    self.socket = socket
    isBase64 = socket.subprotocol?.split(separator: ".").contains("base64") == true
  }

  /// Runs `body` with the channels from 0 to `count` - 1, and closes the socket.
  func run(channels count: Int, _ body: @Sendable ([Channel]) async -> Void) async {
    channels = (0..<count).map { Channel(UInt32($0), of: self) }
    async let reading: Void = read()
    await body(channels)
    for channel in channels { await channel.ignoreInput() }
    await socket.close()
    await reading
    channels = []
  }

  func send(_ bytes: ArraySlice<UInt8>, on channel: UInt32) async throws {
    try await socket.send(message(bytes, on: UInt8(channel)))
  }

  /// The protocol cannot say so.
  func endOutput(of channel: UInt32) {}

  /// While a channel is full, the end of the connection shows only when something is sent. Channel 1 is for output in
  /// all protocols.
  func requirePresence() async throws {
    guard isDelivering, await !socket.offer(message([], on: 1)) else { return }
    for channel in channels { await channel.lose() }
    throw Channel.Lost()
  }

  private func message(_ bytes: ArraySlice<UInt8>, on channel: UInt8) -> WebSocketMessage {
    isBase64
      ? .text(String(UnicodeScalar(channel + UInt8(ascii: "0"))) + Base64.encode(bytes)) : .binary([channel] + bytes)
  }

  private func read() async {
    do {
      while let message = try await socket.receive() { try await handle(message) }
    } catch {
      await socket.close(.protocolError)
    }
    for channel in channels { await channel.lose() }
  }

  private func handle(_ message: WebSocketMessage) async throws {
    let bytes =
      switch message {
      case .binary(let bytes): bytes
      case .text(let text): Array(text.utf8)
      }
    guard let first = bytes.first else { return }
    if first == Self.closing, socket.subprotocol == CommandProtocol.version5 {
      guard bytes.count == 2 else { throw Channel.Lost() }
      await channel(bytes[1])?.endInput()
      return
    }
    let content = isBase64 ? try Base64.decode(String(decoding: bytes.dropFirst(), as: UTF8.self))[...] : bytes[1...]
    isDelivering = true
    await channel(isBase64 ? first &- UInt8(ascii: "0") : first)?.deliver(content)
    isDelivering = false
  }

  private func channel(_ number: UInt8) -> Channel? { Int(number) < channels.count ? channels[Int(number)] : nil }
}
