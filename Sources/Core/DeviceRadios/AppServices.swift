import Bluetooth
import DeviceApps

/// The GATT services of the app that has enabled Bluetooth. Any central can use them, without pairing.
final class AppServices {
  private enum EventType: UInt8 { case connected = 1, disconnected, written }

  private static var servicesMax: Int { 4 }
  private static var characteristicsMax: Int { 8 }
  private static var valueBytesMax: Int32 { 64 }
  private static var nameBytesMax: Int { 29 }
  private static var eventsMax: Int { 64 }

  /// The name of the app.
  let owner: [UInt8]
  private let host: BluetoothHost
  private var services: [(gatt: GATTService, isOffered: Bool)] = []
  private var characteristics: [GATTCharacteristic] = []
  private var name: [UInt8]?
  private var advertisedService: BluetoothUUID?
  /// Each has the type, the number of a characteristic, a 16-bit length and the data.
  private var events: [[UInt8]] = []

  init(owner: [UInt8], host: BluetoothHost) {
    self.owner = owner
    self.host = host
    if host.peer != nil { connectionChanged(isConnected: true) }
  }

  func close() {
    host.appAdvertisement = nil
    for service in services { host.remove(service.gatt) }
  }

  func connectionChanged(isConnected: Bool) {
    if events.count == Self.eventsMax { events.removeFirst() }
    events.append([(isConnected ? EventType.connected : .disconnected).rawValue, 0, 0, 0])
  }

  /// Implements the host functions that need `ble_init`.
  func perform(_ function: BLEFunction, _ call: AppCall) throws(Errno) -> Int32 {
    var isAdvertising = host.appAdvertisement != nil
    switch function {
    case .serviceCreate: return try createService(call)
    case .characteristicCreate: return try createCharacteristic(call)
    case .eventPop: return try popEvent(call)
    case .characteristicRead: return try call.answer(characteristic(call.int(0)).value, in: 1)
    case .characteristicWrite: try write(call)
    case .serviceAddCharacteristic:
      let service = services[try serviceIndex(call)]
      let characteristic = try characteristic(call.int(1))
      let isInService = services.contains { $0.gatt.characteristics.contains { $0 === characteristic } }
      guard !service.isOffered, !isInService else { throw .already }
      service.gatt.characteristics.append(characteristic)
    case .addService:
      let index = try serviceIndex(call)
      guard !services[index].isOffered else { throw .already }
      services[index].isOffered = true
      host.add(services[index].gatt)
    case .setLocalName:
      let text = try call.text(0)
      guard (1...Self.nameBytesMax).contains(text.count) else { throw .invalid }
      name = text
    case .setAdvertisedService: advertisedService = services[try serviceIndex(call)].gatt.uuid
    default: isAdvertising = function == .advertise
    }
    host.appAdvertisement = isAdvertising ? (name, advertisedService) : nil
    return 0
  }

  private func serviceIndex(_ call: AppCall) throws(Errno) -> Int {
    guard services.indices.contains(Int(call.int(0))) else { throw .invalid }
    return Int(call.int(0))
  }

  private func characteristic(_ number: Int32) throws(Errno) -> GATTCharacteristic {
    guard characteristics.indices.contains(Int(number)) else { throw .invalid }
    return characteristics[Int(number)]
  }

  private func createService(_ call: AppCall) throws(Errno) -> Int32 {
    guard let uuid = BluetoothUUID(text: try call.text(0)) else { throw .invalid }
    // An app could otherwise type on a bonded computer without the capability `hid`, or pose as the device's shell.
    guard !host.isReserved(uuid) else { throw .denied }
    guard services.count < Self.servicesMax else { throw .noSpace }
    services.append((GATTService(uuid, needsBond: false), false))
    return Int32(services.count - 1)
  }

  private func createCharacteristic(_ call: AppCall) throws(Errno) -> Int32 {
    let properties = GATTCharacteristic.Properties(rawValue: UInt8(try call.int(1, in: 1...255)))
    let sizeMax = Int(try call.int(2, in: 1...Self.valueBytesMax))
    guard let uuid = BluetoothUUID(text: try call.text(0)), properties.isSubset(of: .all) else { throw .invalid }
    guard !uuid.isStructural else { throw .denied }
    guard characteristics.count < Self.characteristicsMax else { throw .noSpace }
    let number = characteristics.count
    characteristics.append(GATTCharacteristic(uuid, properties, sizeMax: sizeMax))
    // The host holds the characteristic only until `close`.
    characteristics[number].onWrite = { [unowned(unsafe) self] in receive($0, for: number) }
    return Int32(number)
  }

  private func receive(_ value: [UInt8], for number: Int) -> Bool {
    // Two places are left for the disconnection and the next connection.
    guard events.count < Self.eventsMax - 2 else { return false }
    characteristics[number].value = value
    events.append([EventType.written.rawValue, UInt8(number), UInt8(value.count), 0] + value)
    return true
  }

  private func write(_ call: AppCall) throws(Errno) {
    let characteristic = try characteristic(call.int(0))
    let given = try call.buffer(1)
    guard given.count <= characteristic.sizeMax else { throw .messageSize }
    let value = Array(given)
    guard host.hasRoom || !host.isSubscribed(to: characteristic) else { throw .tryAgain }
    characteristic.value = value
    host.notify(characteristic, value)
  }

  /// Returns the type of the event. Apps may look only at the buffer, so its type is set to 0 if there is none.
  private func popEvent(_ call: AppCall) throws(Errno) -> Int32 {
    let type = events.first?[0] ?? 0
    if type == 0, call.int(1) >= 4 { _ = try call.answer([0, 0, 0, 0], in: 0) }
    _ = try call.answer(firstOf: &events)
    return Int32(type)
  }
}
