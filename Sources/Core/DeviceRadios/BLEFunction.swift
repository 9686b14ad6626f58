import DeviceRuntime

/// The host functions `ble_*` (docs/reference/app-functions.md).
enum BLEFunction: UInt8 {
  case initialize, deinitialize, setLocalName, serviceCreate, characteristicCreate, serviceAddCharacteristic
  case addService, setAdvertisedService, advertise, stopAdvertise, isConnected, characteristicWrite
  case characteristicRead, eventPop, scanStart, scanStop, scanPop

  init?(importName: [UInt8]) {
    let imports: [(name: StaticString, function: Self)] = [
      ("ble_init", .initialize),
      ("ble_deinit", .deinitialize),
      ("ble_set_local_name", .setLocalName),
      ("ble_service_create", .serviceCreate),
      ("ble_char_create", .characteristicCreate),
      ("ble_service_add_char", .serviceAddCharacteristic),
      ("ble_add_service", .addService),
      ("ble_set_advertised_service", .setAdvertisedService),
      ("ble_advertise", .advertise),
      ("ble_stop_advertise", .stopAdvertise),
      ("ble_is_connected", .isConnected),
      ("ble_char_write", .characteristicWrite),
      ("ble_char_read", .characteristicRead),
      ("ble_event_pop", .eventPop),
      ("ble_scan_start", .scanStart),
      ("ble_scan_stop", .scanStop),
      ("ble_scan_pop", .scanPop),
    ]
    guard let found = imports.first(where: { importName.spells($0.name) }) else { return nil }
    self = found.function
  }
}
