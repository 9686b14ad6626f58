import Bluetooth
import DataItems

extension BluetoothServices {
  /// Offers the services through a controller. Only a bonded peer can use them.
  public func offer(on host: BluetoothHost) {
    var offered: [(name: Characteristic, gatt: GATTCharacteristic)] = []
    for (text, members) in Self.services {
      guard let uuid = BluetoothUUID(text: [UInt8](text)) else { continue }
      let service = GATTService(uuid, needsBond: true)
      for name in members {
        guard let uuid = BluetoothUUID(printed: name.uuid) else { continue }
        let characteristic = GATTCharacteristic(uuid, name.properties)
        characteristic.onWrite = { [self] value in
          write(value, to: name)
          return true
        }
        service.characteristics.append(characteristic)
        offered.append((name, characteristic))
      }
      host.add(service)
      // Companion apps scan for this service.
      if members.contains(.command) { host.advertisedService = uuid }
    }
    host.observe { [self, offered] event in
      if case .disconnected = event { disconnect() }
      guard case .secured = event else { return }
      connect { name, value in
        if let characteristic = offered.first(where: { $0.name == name })?.gatt {
          Self.send(value, of: characteristic, on: host)
        }
      }
    }
  }

  /// Sends a value, in several notifications if it is too long for one.
  private static func send(_ value: [UInt8], of characteristic: GATTCharacteristic, on host: BluetoothHost) {
    if characteristic.properties.contains(.read) {
      characteristic.value = Array(value.prefix(GATTCharacteristic.valueBytesMax))
    }
    let size = host.notificationSize
    for start in stride(from: 0, to: max(1, value.count), by: size) {
      host.notify(characteristic, Array(value[start...].prefix(size)))
    }
  }

  private static var services: [(uuid: StaticString, members: [Characteristic])] {
    [
      ("414B4952-0001-0001-0001-000000000001", [.appData, .appStatus, .appControl]),
      ("A1524C02-0001-4E56-8D4E-494B52413001", [.command, .response, .dataUp, .dataDown, .status]),
      ("0000FE59-0000-1000-8000-00805F9B34FB", [.otaControl, .otaData]),
      ("D5B1B7E0-7F5A-4EEF-8FD0-1A2B3C4D5E6F", [.echo]),
      ("D5B1B7E2-7F5A-4EEF-8FD0-1A2B3C4D5E71", [.shellInput, .shellOutput]),
    ]
  }
}

extension Characteristic {
  fileprivate var properties: GATTCharacteristic.Properties {
    switch self {
    case .appData, .appControl, .command, .dataUp, .otaData, .shellInput: [.write, .writeWithoutResponse]
    case .otaControl, .echo: [.write, .writeWithoutResponse, .notify]
    case .appStatus, .response, .dataDown, .shellOutput: .notify
    case .status: [.read, .notify]
    }
  }
}
