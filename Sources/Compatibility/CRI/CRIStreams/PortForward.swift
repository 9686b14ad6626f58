import Net
import Tunnels
import WebSocket

/// Connections to ports of a pod. Each has a channel for its data and one for an error.
struct PortForward: Sendable {
  static let overSPDY = "portforward.k8s.io"
  static let spdyInWebSocket = "SPDY/3.1+portforward.k8s.io"
  static let overWebSocket = [spdyInWebSocket, "v4.channel.k8s.io", "v4.base64.channel.k8s.io"]
  /// In Base64, the number of a channel has to fit into an ASCII character.
  static let channelPortsMax = 40

  let ports: [UInt16]
  let loop: EventLoop
  let openSocket: TCPStream.SocketOpener

  /// One connection to each of `ports`. Both of its channels start with the port, in little-endian order.
  func serve(_ socket: WebSocket) async {
    await ChannelSocket(socket).run(channels: 2 * ports.count) { channels in
      await withDiscardingTaskGroup { group in
        for (index, port) in ports.enumerated() {
          let pair = Pair(data: channels[2 * index], error: channels[2 * index + 1], halfCloses: false)
          await pair.error.ignoreInput()
          for channel in [pair.data, pair.error] {
            // If it fails, the client is gone, which the relay finds.
            try? await channel.write([UInt8(port & 0xFF), UInt8(port >> 8)])
          }
          group.addTask { await forward(pair, to: port) }
        }
      }
    }
  }

  /// The client opens two streams with the same `requestID` for each connection, the one for the error first.
  func serve(_ session: SPDYSession) async {
    await session.run { streams in
      await withDiscardingTaskGroup { group in
        var waiting: [String: (error: Channel, since: ContinuousClock.Instant)] = [:]
        for await (channel, headers) in streams {
          for (request, half) in waiting where half.since + StreamServer.streamCreationTimeout < .now {
            waiting[request] = nil
            await session.release(half.error)
          }
          // Old clients send no id, and open the two one after the other.
          let request = headers["requestid"] ?? "\(headers["streamtype"] == "error" ? channel.id : channel.id &- 2)"
          if headers["streamtype"] == "error", waiting[request] == nil, request.utf8.count <= 64 {
            await channel.ignoreInput()
            waiting[request] = (channel, .now)
          } else if headers["streamtype"] == "data", let error = waiting.removeValue(forKey: request)?.error {
            let port = headers["port"].flatMap { UInt16($0) } ?? 0
            group.addTask {
              await forward(Pair(data: channel, error: error, halfCloses: true), to: port)
              for channel in [channel, error] { await session.release(channel) }
            }
          } else {
            await session.release(channel)
          }
        }
      }
    }
  }

  /// Only a failure to connect is reported: kubectl gives up all its connections at any error, which a server that
  /// resets one of them must not cause.
  private func forward(_ pair: Pair, to port: UInt16) async {
    do {
      guard port != 0 else { return try await pair.error.write(Array("the port must be 1 to 65535".utf8)) }
      try await TCPStream(toLoopbackPort: port, on: loop, openSocket: openSocket).bytes.relay(through: pair)
    } catch {
      // Fails when the client is gone.
      try? await pair.error.write(Array("cannot forward port \(port) of the pod: \(error)".utf8))
    }
    await pair.data.ignoreInput()
  }

  private struct Pair: Tunnel {
    let data: Channel
    let error: Channel
    /// Otherwise the client cannot learn of the end of the output, and would never end its input.
    let halfCloses: Bool

    func read() async throws -> [UInt8]? { try await data.read() }
    func write(_ bytes: [UInt8]) async throws { try await data.write(bytes) }
    func requirePresence() async throws { try await data.requirePresence() }

    /// kubectl closes its local connection only when both have ended.
    func endOutput() async {
      for channel in [data, error] { await channel.endOutput() }
      if !halfCloses { await data.endInput() }
    }
  }
}
