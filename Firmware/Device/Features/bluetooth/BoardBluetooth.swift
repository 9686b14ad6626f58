import Bluetooth
import DeviceRadios
import DeviceRuntime
import DeviceUpdates
import PairingPrimitives
import Port

/// Adds the parts for a Bluetooth controller on the board's second UART.
@discardableResult func addBluetooth(to device: Device, updates: FirmwareUpdates?) -> BluetoothPart {
  let part = BluetoothPart(device, transport: ControllerUART(device), cryptography: BearSSLCryptography())
  let services = BluetoothServices(device, updates: updates)
  services.offer(on: part.host)
  device.add(services)
  device.add(part)
  return part
}

private final class ControllerUART: HCITransport {
  private let device: Device
  private var buffer = [UInt8](repeating: 0, count: 1024)

  init(_ device: Device) { self.device = device }

  func open() -> Bool { port_module_uart_open(BluetoothPart.baud(of: device)) }
  /// Does nothing. The UART keeps its pins, and opening it again empties its buffers.
  func close() {}
  func write(_ bytes: [UInt8]) -> Int { port_module_uart_write(bytes, bytes.count) }

  func read() -> [UInt8] {
    let capacity = buffer.count
    let count = port_module_uart_read(&buffer, capacity)
    return count == 0 ? [] : Array(buffer[..<count])
  }
}

private final class BearSSLCryptography: BluetoothCryptography {
  func encrypt(block: [UInt8], key: [UInt8]) -> [UInt8] {
    var block = block
    pairing_encrypt(&block, key)
    return block
  }

  func publicKey(of privateKey: [UInt8]) -> [UInt8]? {
    var point = [UInt8](repeating: 0, count: 65)
    pairing_public_key(&point, privateKey)
    return Array(point[1...])
  }

  func sharedSecret(of privateKey: [UInt8], with publicKey: [UInt8]) -> [UInt8]? {
    var point = [4] + publicKey
    return pairing_multiply(&point, privateKey) ? Array(point[1...32]) : nil
  }

  func random(_ count: Int) -> [UInt8] { BoardCryptography.shared.random(count) }
}
