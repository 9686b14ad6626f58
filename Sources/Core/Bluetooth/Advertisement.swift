/// What the device tells centrals that scan for it (Core Specification Supplement, part A).
struct Advertisement: Equatable {
  static var bytesMax: Int { 31 }

  var name: [UInt8]
  var service: BluetoothUUID?
  var offersHID: Bool

  var data: [UInt8] {
    // The flags say that the device is discoverable, and has no classic Bluetooth.
    var data = Self.field(0x01, [0x06])
    var shortUUIDs = offersHID ? BluetoothHost.hidService.bytes : []
    if let service, service.bytes.count == 2 { shortUUIDs += service.bytes }
    if offersHID { data += Self.field(0x19, BluetoothHost.hidAppearance) }
    if !shortUUIDs.isEmpty { data += Self.field(0x02, shortUUIDs) }
    if let service, service.bytes.count == 16 { data += Self.field(0x06, service.bytes) }
    return data
  }

  /// The complete name, or else a shortened one that does not end within a character.
  var scanResponse: [UInt8] {
    var length = min(name.count, Self.bytesMax - 2)
    while length > 0, length < name.count, name[length] & 0xC0 == 0x80 { length -= 1 }
    return Self.field(length == name.count ? 0x09 : 0x08, name.part(from: 0, count: length))
  }

  /// The commands that start it: connectable, every 100 to 150 ms, from the random address and on all three channels.
  var commands: [Command] {
    let parameters = joined(wire(160), wire(240), [0, 1, 0], .zeros(6), [7, 0])
    return [
      Command(.setAdvertisingParameters, parameters),
      Command(.setAdvertisingData, Self.padded(data)),
      Command(.setScanResponse, Self.padded(scanResponse)),
      Command(.enableAdvertising, [1]),
    ]
  }

  private static func field(_ type: UInt8, _ value: [UInt8]) -> [UInt8] { [UInt8(value.count + 1), type] + value }
  private static func padded(_ data: [UInt8]) -> [UInt8] {
    joined([UInt8(data.count)], data, .zeros(bytesMax - data.count))
  }
}

/// The advertisement of another device.
public struct AdvertisingReport {
  public var address: BluetoothAddress
  /// The signal strength in dBm.
  public var rssi: Int8
  public var data: [UInt8]

  /// Reads the reports of an LE Advertising Report event, up to the first one that is malformed.
  static func all(in event: [UInt8]) -> [AdvertisingReport] {
    var reports: [AdvertisingReport] = []
    var offset = 2
    while offset + 10 <= event.count {
      let length = Int(event[offset + 8])
      guard length <= Advertisement.bytesMax, offset + 10 + length <= event.count else { break }
      reports.append(
        AdvertisingReport(
          address: BluetoothAddress(in: event, at: offset + 1), rssi: Int8(bitPattern: event[offset + 9 + length]),
          data: event.part(from: offset + 9, count: length)))
      offset += 10 + length
    }
    return reports
  }
}
