import DeviceModel
import DeviceProtocol
import Mosquitto
import Net
import WebSocket

/// The way to one peer. Used on the hub's loop only.
enum Link: Sendable, Hashable {
  case udp(UDPEndpoint, SocketAddress)
  case websocket(WebSocketConnection)
  /// Aetherium's bridge: a line of JSON for each frame.
  case bridge(Connection)
  case serial(SerialPort)
  /// The serial line of an emulated board, on a Unix socket.
  case emulator(Connection)
  case mqtt(MosquittoClient, id: String)

  /// Waiting output above which frames are lost, as on a network.
  private static let pendingBytesMax = 256 << 10

  var transport: DeviceTransport {
    switch self {
    case .udp: .udp
    case .websocket: .websocket
    case .bridge: .tcp
    case .serial, .emulator: .serial
    case .mqtt: .mqtt
    }
  }

  var address: String {
    switch self {
    case .udp, .websocket, .bridge: remote?.description ?? ""
    case .serial(let port): port.path
    case .emulator: "emulator"
    case .mqtt(_, let id): id
    }
  }

  /// Of a peer on a network.
  var remote: SocketAddress? {
    if case .udp(_, let peer) = self { return peer }
    return transport == .serial ? nil : connection?.remoteAddress
  }

  var connection: Connection? {
    switch self {
    case .websocket(let socket): socket.connection
    case .bridge(let connection), .emulator(let connection): connection
    case .udp, .serial, .mqtt: nil
    }
  }

  /// - Parameter bytes: one frame; on a serial line, with its framing.
  func send(_ bytes: [UInt8]) {
    guard connection?.pendingOutputBytes ?? 0 <= Self.pendingBytesMax else { return }
    switch self {
    case .udp(let endpoint, let peer): _ = try? endpoint.send(bytes, to: peer)
    case .websocket(let socket): socket.send(.binary(bytes))
    case .bridge(let connection): _ = connection.write(BridgeLine.encode(bytes))
    case .serial(let port): if port.pendingBytes <= Self.pendingBytesMax { port.write(bytes) }
    case .emulator(let connection): _ = connection.write(bytes)
    case .mqtt(let client, let id):
      try? client.publish(bytes, to: "aether/link/\(id)/down", quality: 0, isRetained: false)
    }
  }

  /// Ends a connection over a network. Serial lines stay open.
  func close() {
    switch self {
    case .websocket(let socket): socket.close()
    case .bridge(let connection): connection.close()
    case .udp, .serial, .emulator, .mqtt: break
    }
  }

  private enum Identity: Hashable {
    case address(SocketAddress)
    case object(ObjectIdentifier)
    case topic(String)
  }

  private var identity: Identity {
    switch self {
    case .udp(_, let peer): .address(peer)
    case .websocket(let socket): .object(ObjectIdentifier(socket))
    case .bridge(let connection), .emulator(let connection): .object(ObjectIdentifier(connection))
    case .serial(let port): .object(ObjectIdentifier(port))
    case .mqtt(_, let id): .topic(id)
    }
  }

  static func == (left: Link, right: Link) -> Bool { left.identity == right.identity }
  func hash(into hasher: inout Hasher) { hasher.combine(identity) }
}
