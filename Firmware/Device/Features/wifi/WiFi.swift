import DeviceRuntime
import DeviceWiFi
import Network
import Port

/// The port's UART for a module.
private final class PortModuleUART: ModuleUART {
  func open(baud: UInt32) -> Bool { port_module_uart_open(baud) }
  func write(_ bytes: [UInt8]) -> Int { port_module_uart_write(bytes, bytes.count) }

  func read() -> [UInt8] {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 512) { buffer in
      let count = port_module_uart_read(buffer.baseAddress, buffer.count)
      return Array(UnsafeBufferPointer(start: buffer.baseAddress, count: count))
    }
  }
}

/// The state behind the functions of network.h in firmware with Wi-Fi.
final class WiFi {
  nonisolated(unsafe) static let shared = WiFi()
  private static var flushTimeout: UInt64 { 1000 }

  let module = WiFiModule(uart: PortModuleUART(), random: { network_random() })
  let link: WiFiLink
  var management: WiFiSocket?
  /// The sockets by their numbers.
  var sockets: [WiFiSocket?] = []
  /// The text that `network_address` returns.
  let addressText = UnsafeMutablePointer<CChar>.allocate(capacity: 16)

  private init() { link = WiFiLink(module) }

  func part(for device: Device) -> WiFiPart { WiFiPart(device, module: module) }
  func join(_ network: WiFiNetwork?) { module.join(network) }

  /// Returns the number for a new socket.
  func add(_ socket: WiFiSocket) -> Int32 {
    let number = sockets.firstIndex { $0 == nil } ?? sockets.count
    if number == sockets.count { sockets.append(nil) }
    sockets[number] = socket
    return Int32(number)
  }

  subscript(number: Int32) -> WiFiSocket {
    guard let socket = sockets[Int(number)] else { fatalError() }
    return socket
  }

  /// Gives the module what is still queued before the board resets, such as the end of the session.
  func flush() {
    let end = port_milliseconds() + Self.flushTimeout
    repeat {
      _ = module.poll(now: port_milliseconds())
    } while module.isBusy && port_milliseconds() < end
  }
}
