import DeviceRuntime
import Network

/// The sockets of lwIP.
final class PortSockets: Sockets {
  override var exists: Bool { true }
  override var address: [UInt8]? { network_address().map { [UInt8](terminated: $0) } }

  override func open(isUDP: Bool) -> Int32 { socket_open(isUDP) }
  override func bind(_ socket: Int32, port: UInt16) -> Int32 { socket_bind(socket, port) }
  override func listen(_ socket: Int32) -> Int32 { socket_listen(socket) }
  override func accept(_ socket: Int32) -> Int32 { socket_accept(socket) }
  override func send(_ socket: Int32, _ bytes: [UInt8]) -> Int32 { socket_send(socket, bytes, bytes.count) }
  override func available(_ socket: Int32) -> Int { socket_available(socket) }
  override func close(_ socket: Int32) { socket_close(socket) }

  override func connect(_ socket: Int32, to host: [UInt8], port: UInt16) -> Int32 {
    socket_connect(socket, host.terminated, port)
  }

  override func state(of socket: Int32) -> State {
    switch Int(socket_state(socket)) {
    case SOCKET_IDLE: .idle
    case SOCKET_CONNECTING: .connecting
    case SOCKET_OPEN: .open
    case let result: .ended(error: Int32(-result))
    }
  }

  override func take(_ socket: Int32, count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    socket_receive(socket, &bytes, count)
    return bytes
  }
}
