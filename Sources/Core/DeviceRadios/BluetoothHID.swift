import Bluetooth
import DeviceHID

/// HID over GATT (HOGP 1.0), for bonded peers. Its services exist only while an app has enabled HID, because a phone hides
/// its own keyboard while they do.
final class BluetoothHID: HIDTransport {
  private let host: BluetoothHost
  /// The characteristic of each ``HIDReport``, in the order of the IDs.
  private let inputs: [GATTCharacteristic]
  private let leds = GATTCharacteristic(
    BluetoothUUID(0x2A4D), [.read, .write, .writeWithoutResponse], value: [0], sizeMax: 1)
  private var services: [GATTService] = []
  private var output: [UInt8]?

  init(_ host: BluetoothHost) {
    self.host = host
    let reportReference = BluetoothUUID(0x2908)
    inputs = HIDReport.allCases.map { report in
      let input = GATTCharacteristic(
        BluetoothUUID(0x2A4D), [.read, .notify], value: Array(report.released.dropFirst()))
      input.descriptors = [(reportReference, [report.rawValue, 1])]
      return input
    }
    leds.descriptors = [(reportReference, [HIDReport.keyboard.rawValue, 2])]
    // The characteristic belongs to this object.
    leds.onWrite = { [unowned(unsafe) self] value in
      guard value.count == 1 else { return true }
      leds.value = value
      output = [HIDReport.keyboard.rawValue] + value
      return true
    }
  }

  var problem: StaticString? { host.fault?.reason }

  func setEnabled(_ isEnabled: Bool) {
    for service in services { host.remove(service) }
    services = isEnabled ? makeServices() : []
    for service in services { host.add(service) }
  }

  func isReceived(_ report: HIDReport) -> Bool { host.isSubscribed(to: inputs[Int(report.rawValue) - 1]) }

  func send(_ report: [UInt8]) -> Bool {
    guard host.hasRoom else { return false }
    let input = inputs[Int(report[0]) - 1]
    input.value = Array(report.dropFirst())
    host.notify(input, input.value)
    return true
  }

  func takeOutput() -> [UInt8]? { output.take() }

  /// The profile requires the battery and device information services too.
  private func makeServices() -> [GATTService] {
    // The device follows HID 1.11, has no country, and is normally connectable.
    let information = GATTCharacteristic(BluetoothUUID(0x2A4A), .read, value: [0x11, 0x01, 0, 0x02])
    let reportMap = GATTCharacteristic(BluetoothUUID(0x2A4B), .read, value: HIDReport.descriptor)
    // The computer announces its sleep here, which changes nothing for the device.
    let controlPoint = GATTCharacteristic(BluetoothUUID(0x2A4C), .writeWithoutResponse, sizeMax: 1)
    let batteryLevel = GATTCharacteristic(BluetoothUUID(0x2A19), .read, value: [100])
    // The vendor 0xFFFF is the one for devices without a number from the Bluetooth SIG.
    let productID = GATTCharacteristic(BluetoothUUID(0x2A50), .read, value: [0x01, 0xFF, 0xFF, 0x01, 0x00, 0x00, 0x01])
    return [
      GATTService(BluetoothUUID(0x180F), needsBond: true, [batteryLevel]),
      GATTService(BluetoothUUID(0x180A), needsBond: true, [productID]),
      GATTService(BluetoothHost.hidService, needsBond: true, [information, reportMap, controlPoint, leds] + inputs),
    ]
  }
}
