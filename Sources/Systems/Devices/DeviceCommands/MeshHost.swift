import Mesh
import Net

/// Runs a mesh node in this process. Its neighbours are UDP peers and the other ends of serial lines.
final class MeshHost: @unchecked Sendable {
  // Sendable: mutable state is used on `loop` only.

  /// All effects but transmissions. The stream fails if a serial line is lost.
  let events: AsyncThrowingStream<MeshNode.Effect, any Error>
  private let output: AsyncThrowingStream<MeshNode.Effect, any Error>.Continuation
  private let loop: EventLoop
  private var node: MeshNode
  private var timer: TimerToken?
  private var endpoint: UDPEndpoint?
  private var peers: [SocketAddress] = []
  /// Those on loopback that have sent a frame, the most recent one last.
  private var visitors: [SocketAddress] = []
  private var ports: [SerialPort] = []
  private var lines: [String: PacketLine] = [:]

  init(id: NodeID, settings: MeshSettings, cryptography: any MeshCryptography) throws {
    (events, output) = AsyncThrowingStream.makeStream(bufferingPolicy: .bufferingNewest(256))
    loop = try EventLoop(name: "mesh")
    node = MeshNode(
      id: id, settings: settings, cryptography: cryptography, seed: .random(in: 0 ... .max), now: Self.now)
  }

  private static var now: UInt64 { MonotonicInstant.now.nanoseconds / 1_000_000 }

  func start(udp: SocketAddress?, peers: [SocketAddress], serial: [String], baud: UInt32) async throws {
    await loop.run { self.peers = peers }
    if let udp {
      let endpoint = try await UDPEndpoint.bind(udp, on: loop) { bytes, peer, _ in
        self.receive(Array(bytes), from: peer)
      }
      await loop.run { self.endpoint = endpoint }
    }
    for path in serial {
      let port = try await SerialPort.open(path: path, SerialConfiguration(baud: baud), on: loop) { event, _ in
        switch event {
        case .received(let bytes):
          for frame in self.lines[path, default: PacketLine(sizeLimit: MeshFrame.sizeLimit)].receive(Array(bytes)) {
            self.carryOut(self.node.receive(frame, now: Self.now))
          }
        case .closed(let error): self.output.finish(throwing: error)
        }
      }
      await loop.run { self.ports.append(port) }
    }
    await loop.run { self.carryOut([]) }
  }

  /// - Parameter destination: `nil` for a broadcast of the message.
  func send(_ payload: MeshPayload, to destination: NodeID?) async throws {
    try await loop.run {
      if case .message(let bytes) = payload, destination == nil {
        self.carryOut(try self.node.broadcast(bytes, now: Self.now))
      } else {
        self.carryOut(try self.node.send(payload, to: destination ?? MeshFrame.broadcast, now: Self.now).effects)
      }
    }
  }

  /// Routing is not authenticated, so beyond loopback only the configured peers are heard.
  private func receive(_ bytes: [UInt8], from peer: SocketAddress) {
    if !peers.contains(peer) {
      guard peer.host.hasPrefix("127.") || peer.host == "::1", MeshFrame(bytes) != nil else { return }
      visitors = visitors.filter { $0 != peer }.suffix(31) + [peer]
    }
    carryOut(node.receive(bytes, now: Self.now))
  }

  private func carryOut(_ effects: [MeshNode.Effect]) {
    for effect in effects {
      guard case .transmit(let frame) = effect else {
        output.yield(effect)
        continue
      }
      for peer in peers + visitors { _ = try? endpoint?.send(frame, to: peer) }
      // Like a radio, a line that cannot keep up loses frames.
      for port in ports where port.pendingBytes < 8192 { port.write(PacketLine.encode(frame)) }
    }
    if let timer { loop.cancel(timer) }
    timer = loop.schedule(at: MonotonicInstant(nanoseconds: node.deadline * 1_000_000)) {
      self.timer = nil
      self.carryOut(self.node.advance(now: Self.now))
    }
  }
}
