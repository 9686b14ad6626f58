import AppDevices
import Wasmtime

/// Bluetooth Low Energy: an app's services, and scanning.
extension NativeLibrary {
  mutating func addBLE() {
    addBLESetUp()
    addServices()
    addValues()
    addScan()
  }

  /// Defines a function that returns a number.
  private mutating func ble(
    _ name: String, _ body: @escaping @Sendable (BLE, borrowing NativeCall) throws(DeviceError) -> Int32
  ) {
    define(name) { (call) throws(NativeError) in
      try call.onDevice { () throws(DeviceError) in try body(call.devices.ble, call) }
    }
  }

  private mutating func addBLESetUp() {
    define("ble_init") { (call) throws(NativeError) in
      let ble = call.devices.ble
      try call.taking(ble.holds(call.user), bytes: BLE.bytesHeld) { () throws(DeviceError) in
        try ble.open(call.user)
      }
      return 0
    }
    define("ble_deinit") { (call) throws(NativeError) in
      try call.onDevice { () throws(DeviceError) in try call.devices.ble.close(call.user) }
      call.gaveBack(bytes: BLE.bytesHeld)
      return 0
    }
    ble("ble_advertise") { (ble, call) throws(DeviceError) in
      try ble.setAdvertising(call.user, true)
      return 0
    }
    ble("ble_stop_advertise") { (ble, call) throws(DeviceError) in
      try ble.setAdvertising(call.user, false)
      return 0
    }
    ble("ble_is_connected") { (ble, call) throws(DeviceError) in
      // Also works before `ble_init`.
      (try? ble.isConnected(call.user)) == true ? 1 : 0
    }
  }

  private mutating func addServices() {
    declaring("ble_set_local_name") { (ble, call, name) throws(DeviceError) in
      try ble.setName(call.user, name)
      return 0
    }
    declaring("ble_service_create") { (ble, call, uuid) throws(DeviceError) in
      try ble.makeService(call.user, uuid)
    }
    declaring("ble_char_create") { (ble, call, uuid) throws(DeviceError) in
      try ble.makeCharacteristic(call.user, uuid, properties: call.int(1), sizeMax: call.int(2))
    }
    ble("ble_service_add_char") { (ble, call) throws(DeviceError) in
      try ble.add(call.user, characteristic: call.int(1), to: call.int(0))
      return 0
    }
    ble("ble_add_service") { (ble, call) throws(DeviceError) in
      try ble.offer(call.user, service: call.int(0))
      return 0
    }
    ble("ble_set_advertised_service") { (ble, call) throws(DeviceError) in
      try ble.advertise(call.user, service: call.int(0))
      return 0
    }
  }

  private mutating func addValues() {
    define("ble_char_write") { (call) throws(NativeError) in
      let bytes = try call.bytes(1)
      try call.onDevice { () throws(DeviceError) in
        try call.devices.ble.write(call.user, characteristic: call.int(0), bytes)
      }
      return 0
    }
    define("ble_char_read") { (call) throws(NativeError) in
      let value = try call.onDevice { () throws(DeviceError) in
        try call.devices.ble.read(call.user, characteristic: call.int(0), countMax: call.room(1))
      }
      return try call.answer(record: value, in: 1)
    }
    define("ble_event_pop") { (call) throws(NativeError) in
      let record = try call.onDevice { () throws(DeviceError) in
        try call.devices.ble.nextEvent(call.user, countMax: call.room(0))
      }
      // Guests may read the type only, so that it must be 0 if there is no event.
      if record == nil, call.room(0) >= 4 { try call.store(0 as UInt32, to: 0) }
      let length = try call.answer(record: record, in: 0)
      return call.host.hasFirstResults ? length : record?.first.map { Int32($0) } ?? 0
    }
  }

  /// Defines a function that declares something: AkiraOS's apps call these before `ble_init`, which then finds
  /// Bluetooth enabled.
  private mutating func declaring(
    _ name: String, _ body: @escaping @Sendable (BLE, borrowing NativeCall, String) throws(DeviceError) -> Int32
  ) {
    define(name) { (call) throws(NativeError) in
      let text = try call.text(0)
      let ble = call.devices.ble
      if !ble.holds(call.user) {
        try call.taking(false, bytes: BLE.bytesHeld) { () throws(DeviceError) in try ble.open(call.user) }
      }
      return try call.onDevice { () throws(DeviceError) in try body(ble, call, text) }
    }
  }

  private mutating func addScan() {
    define("ble_scan_start") { (call) throws(NativeError) in
      let ble = call.devices.ble
      try call.taking(ble.isScanning(call.user), bytes: BLE.scanBytes) { () throws(DeviceError) in
        try ble.startScan(call.user, milliseconds: call.int(0))
      }
      return 0
    }
    define("ble_scan_stop") { (call) throws(NativeError) in
      if call.devices.ble.isScanning(call.user) {
        call.devices.ble.stopScan(call.user)
        call.gaveBack(bytes: BLE.scanBytes)
      }
      return 0
    }
    define("ble_scan_pop") { (call) throws(NativeError) in
      let record = try call.onDevice { () throws(DeviceError) in
        try call.devices.ble.nextHeard(call.user, countMax: call.room(0))
      }
      return try call.answer(record: record, in: 0)
    }
  }
}
