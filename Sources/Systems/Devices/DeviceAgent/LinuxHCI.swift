import Bluetooth
import CDevices
import CNet
import DeviceRadios
import Glibc
import Net

/// The Bluetooth controller of a Linux device: an adapter of the kernel such as `hci0`, or the path of a serial port.
final class LinuxHCI: HCITransport {
  private let name: String
  private let loop: EventLoop
  private let baud: () -> UInt32
  private let wake: () -> Void
  private var watch: DescriptorWatch?
  private var buffer = [UInt8](repeating: 0, count: 4096)

  /// - Parameter wake: called when bytes have arrived. It must read them or close the transport.
  init(_ name: String, loop: EventLoop, baud: @escaping () -> UInt32, wake: @escaping () -> Void) {
    self.name = name
    self.loop = loop
    self.baud = baud
    self.wake = wake
  }

  /// Throws unless the controller can be opened.
  static func check(_ name: String) throws {
    let descriptor = openDescriptor(name, baud: BluetoothPart.defaultBaud)
    guard descriptor >= 0 else {
      throw AgentError(
        .invalid,
        "the Bluetooth controller \(name) cannot be opened (\(String(cString: strerror(-descriptor)))); accepted: a serial "
          + "port, or with CAP_NET_ADMIN an adapter such as hci0 that is powered off")
    }
    Glibc.close(descriptor)
  }

  /// Returns the descriptor, or a negated error number.
  private static func openDescriptor(_ name: String, baud: UInt32) -> Int32 {
    if let adapter = LinuxDevice.Hardware.adapterNumber(of: name) { return cdevices_hci_open(adapter) }
    return cnet_serial_open(name, baud, cnet_parity_none, 1, 1)
  }

  func open() -> Bool {
    let descriptor = Self.openDescriptor(name, baud: baud())
    guard descriptor >= 0 else { return false }
    watch = try? loop.register(descriptor, .readable) { [self] events in
      // The host learns of an unplugged controller when its next command gets no answer.
      if !events.isDisjoint(with: [.hangUp, .error]) { close() }
      wake()
    }
    if watch == nil { Glibc.close(descriptor) }
    return watch != nil
  }

  func close() {
    guard let watch = watch.take() else { return }
    watch.cancel()
    Glibc.close(watch.descriptor)
  }

  func read() -> [UInt8] {
    guard let watch else { return [] }
    let count = buffer.withUnsafeMutableBytes { Glibc.read(watch.descriptor, $0.baseAddress, $0.count) }
    return Array(buffer[..<max(0, count)])
  }

  func write(_ bytes: [UInt8]) -> Int {
    guard let watch else { return bytes.count }
    let count = Glibc.write(watch.descriptor, bytes, bytes.count)
    if count >= 0 { return count }
    return errno == EAGAIN || errno == EINTR ? 0 : bytes.count
  }
}
