import Bluetooth
import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime

/// The host functions `ble_*`. One app at a time can offer services, and all can scan.
final class AppBluetoothPart: DevicePart {
  private struct Scan {
    let app: [UInt8]
    let end: UInt64
    /// Each has the address, the signal strength, a length and the data.
    var heard: [[UInt8]] = []
  }

  private static var heardMax: Int { 64 }

  private let device: Device
  private let host: BluetoothHost
  private var services: AppServices?
  private var scans: [Scan] = []

  init(_ device: Device, apps: AppsPart, host: BluetoothHost) {
    self.device = device
    self.host = host
    apps.providers.append(self)
    host.observe { [self] in receive($0) }
  }

  func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  func advance(now: UInt64) -> UInt64? {
    scans.removeAll { $0.end <= now && $0.heard.isEmpty }
    let next = scans.reduce(UInt64.max) { $1.end > now ? min($0, $1.end) : $0 }
    host.isScanning = next != .max
    return next == .max ? nil : next
  }

  private func receive(_ event: BluetoothHost.Event) {
    switch event {
    case .connected: services?.connectionChanged(isConnected: true)
    case .disconnected: services?.connectionChanged(isConnected: false)
    case .heard(let report):
      let record = report.address.bytes + [UInt8(bitPattern: report.rssi), UInt8(report.data.count)] + report.data
      for index in scans.indices where device.now < scans[index].end {
        if scans[index].heard.count < Self.heardMax { scans[index].heard.append(record) }
      }
    default: break
    }
  }

  /// Throws unless the controller works. An app that starts with the device waits until that is known.
  private func requireController(for call: AppCall) throws(Errno) {
    guard !host.isReady else { return }
    guard let fault = host.fault else { return try call.wait(timeout: -1, polling: 20) }
    call.warn(.text(fault.reason))
    throw .noDevice
  }

  /// Returns the app's services. As in AkiraOS, a function that declares something enables Bluetooth by itself.
  private func services(for call: AppCall, of function: BLEFunction) throws(Errno) -> AppServices {
    if let services {
      guard services.owner == call.appName else { throw .busy }
      return services
    }
    let enabling: [BLEFunction] = [.initialize, .setLocalName, .serviceCreate, .characteristicCreate]
    guard enabling.contains(function) else { throw .noDevice }
    try requireController(for: call)
    let created = AppServices(owner: call.appName, host: host)
    services = created
    return created
  }
}

extension AppBluetoothPart: NativeProvider {
  func number(ofFunction name: [UInt8], parameterCount: Int) -> UInt8? { BLEFunction(importName: name)?.rawValue }

  func call(function number: UInt8, _ call: AppCall) throws(Errno) -> Int32 {
    guard let function = BLEFunction(rawValue: number) else { throw .notSupported }
    switch function {
    case .isConnected: return services?.owner == call.appName && host.peer != nil ? 1 : 0
    case .scanStart:
      let duration = UInt64(try call.int(0, in: 1...Int32.max))
      try requireController(for: call)
      scans.removeAll { $0.app == call.appName }
      scans.append(Scan(app: call.appName, end: device.now + duration))
    case .scanStop: scans.removeAll { $0.app == call.appName }
    case .scanPop:
      guard let index = scans.firstIndex(where: { $0.app == call.appName }) else { return 0 }
      return try call.answer(firstOf: &scans[index].heard)
    default:
      let own = try services(for: call, of: function)
      guard function == .initialize || function == .deinitialize else { return try own.perform(function, call) }
      if function == .deinitialize { services.take()?.close() }
    }
    return 0
  }

  func appEnded(_ name: [UInt8]) {
    scans.removeAll { $0.app == name }
    if services?.owner == name { services.take()?.close() }
  }
}
