// Implements network.h with the Wi-Fi module. Calls that give the module work start its command at once, since the
// board may sleep before the next poll.
import DeviceRuntime
import DeviceWiFi
import Network
import Port

private var wifi: WiFi { WiFi.shared }

@c @implementation public func network_start() -> Bool { true }

@c @implementation public func network_poll() -> UInt32 {
  let delay = wifi.module.poll(now: port_milliseconds())
  for bytes in wifi.link.receive() { link_received(bytes, bytes.count) }
  while let request = wifi.management?.takePacket() {
    management_received(request.peer.address, request.peer.port, request.bytes, request.bytes.count)
  }
  wifi.module.startNextCommand()
  return UInt32(delay)
}

@c @implementation public func network_address() -> UnsafePointer<CChar>? {
  guard let text = wifi.module.address?.dotted.terminated else { return nil }
  wifi.addressText.update(from: text, count: text.count)
  return UnsafePointer(wifi.addressText)
}

@c @implementation
public func network_set_address(_ address: UInt32, _ mask: UInt32, _ gateway: UInt32, _ nameServer: UInt32) -> Bool {
  let fixed = FixedAddress(address: address, mask: mask, gateway: gateway, nameServer: nameServer)
  wifi.module.setAddress(address == 0 ? nil : fixed)
  return true
}

// MARK: The link and management

@c @implementation
public func link_open(
  _ kind: UInt32, _ host: UnsafePointer<CChar>?, _ port: UInt16, _ identifier: UnsafePointer<CChar>?
) {
  guard let host, let identifier else { return }
  var transport = WiFiLink.Transport.udp
  if kind == LINK_TCP { transport = .tcp }
  if kind == LINK_MQTT { transport = .mqtt(identifier: [UInt8](terminated: identifier)) }
  wifi.link.open(transport, host: [UInt8](terminated: host), port: port)
}

@c @implementation public func link_close() { wifi.link.close() }

@c @implementation public func link_state() -> UInt32 {
  switch wifi.link.state {
  case .closed: UInt32(LINK_CLOSED)
  case .opening: UInt32(LINK_OPENING)
  case .open: UInt32(LINK_OPEN)
  }
}

@c @implementation public func link_send(_ bytes: UnsafePointer<UInt8>?, _ count: Int) -> Bool {
  defer { wifi.module.startNextCommand() }
  return wifi.link.send(Array(UnsafeBufferPointer(start: bytes, count: count)))
}

@c @implementation public func management_listen(_ port: UInt16) -> Bool {
  wifi.management?.close()
  wifi.management = port == 0 ? nil : wifi.module.openSocket(isUDP: true)
  guard let socket = wifi.management else { return port == 0 }
  return wifi.module.bind(socket, port: port) == 0
}

@c @implementation
public func management_send(_ address: UInt32, _ port: UInt16, _ bytes: UnsafePointer<UInt8>?, _ count: Int) {
  let answer = Array(UnsafeBufferPointer(start: bytes, count: count))
  _ = wifi.management?.send(WiFiSocket.Packet(peer: Endpoint(address: address, port: port), bytes: answer))
  wifi.module.startNextCommand()
}

// MARK: Sockets

@c @implementation public func socket_open(_ isUDP: Bool) -> Int32 {
  wifi.module.openSocket(isUDP: isUDP).map { wifi.add($0) } ?? SocketError.tooMany
}

@c @implementation public func socket_connect(_ socket: Int32, _ host: UnsafePointer<CChar>?, _ port: UInt16) -> Int32 {
  defer { wifi.module.startNextCommand() }
  return wifi[socket].connect(to: host.map { [UInt8](terminated: $0) } ?? [], port: port)
}

@c @implementation public func socket_bind(_ socket: Int32, _ port: UInt16) -> Int32 {
  wifi.module.bind(wifi[socket], port: port)
}

@c @implementation public func socket_listen(_ socket: Int32) -> Int32 { wifi.module.listen(wifi[socket]) }

@c @implementation public func socket_accept(_ socket: Int32) -> Int32 {
  wifi[socket].accept().map { wifi.add($0) } ?? SocketError.tryAgain
}

@c @implementation public func socket_state(_ socket: Int32) -> Int32 {
  switch wifi[socket].state {
  case .idle: Int32(SOCKET_IDLE)
  case .connecting: Int32(SOCKET_CONNECTING)
  case .open: Int32(SOCKET_OPEN)
  case .ended(let error): -error
  }
}

@c @implementation public func socket_send(_ socket: Int32, _ bytes: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
  defer { wifi.module.startNextCommand() }
  return wifi[socket].send(Array(UnsafeBufferPointer(start: bytes, count: count)))
}

@c @implementation public func socket_available(_ socket: Int32) -> Int { wifi[socket].available }

@c @implementation public func socket_receive(_ socket: Int32, _ bytes: UnsafeMutablePointer<UInt8>?, _ count: Int) {
  let taken = wifi[socket].take(count)
  bytes?.update(from: taken, count: taken.count)
  wifi.module.startNextCommand()
}

@c @implementation public func socket_close(_ socket: Int32) {
  wifi[socket].close()
  wifi.sockets[Int(socket)] = nil
}
