import DataItems
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import Flash
import Mesh

/// The Bluetooth services of AkiraOS for one peer at a time, which gets all that the device's shell can do. The board
/// decides who may connect.
public final class BluetoothServices: DevicePart {
  /// The longest value of an attribute (Bluetooth Core, volume 3, part F, 3.2.9).
  private static var valueLimit: Int { 512 }

  /// The milliseconds by which a reset is delayed, so that the last notification reaches the peer.
  static var rebootDelay: UInt64 { 500 }

  let device: Device
  let updates: FirmwareUpdates?
  var upload: Upload?
  private var notifier: ((Characteristic, [UInt8]) -> Void)?
  private var line = PacketLine(sizeLimit: 16 + valueLimit)
  private var statusAt: UInt64 = 0
  /// The state and status of the last app transfer, and the status of the last OTA transfer.
  private var appResult: [UInt8] = [0, 0, 0, 0]
  private var otaResult: UInt8 = 0

  public init(_ device: Device, updates: FirmwareUpdates?) {
    self.device = device
    self.updates = updates
    // A power cut may have left it.
    try? device.files.delete(Upload.stagingName)
  }

  public func connect(notify: @escaping (Characteristic, [UInt8]) -> Void) {
    disconnect()
    (notifier, statusAt) = (notify, 0)
  }

  /// Drops an unfinished upload. One that is being installed goes on, without a notification.
  public func disconnect() {
    notifier = nil
    (appResult, otaResult, line) = ([0, 0, 0, 0], 0, PacketLine(sizeLimit: 16 + Self.valueLimit))
    if upload?.isInstalling == false { upload = nil }
  }

  public func write(_ value: [UInt8], to characteristic: Characteristic) {
    switch characteristic {
    case .appControl: controlApp(value)
    case .appData: receiveApp(value)
    case .otaControl: controlOTA(value)
    case .otaData: receiveOTA(value)
    case .command: command(value)
    case .dataUp: receiveData(value)
    case .echo: notify(.echo, value)
    case .shellInput:
      var output: [UInt8] = []
      _ = device.shell(value.filter { $0 != 0x0A && $0 != 0x0D }, output: &output)
      for start in stride(from: 0, to: output.count, by: 240) {
        notify(.shellOutput, Array(output[start...].prefix(240)))
      }
    case .appStatus, .response, .dataDown, .status, .shellOutput: break
    }
  }

  // MARK: On a socket or a serial line

  /// Writes and notifications are packets of a `PacketLine`: the UUID of the characteristic, then the value.
  public func connect(stream send: @escaping ([UInt8]) -> Void) {
    connect { send(PacketLine.encode($0.uuid + $1)) }
  }

  public func receive(stream bytes: [UInt8]) {
    for packet in line.receive(bytes) {
      guard let characteristic = Characteristic.allCases.first(where: { packet.starts(with: $0.uuid) }) else {
        continue
      }
      write(Array(packet[16...]), to: characteristic)
    }
  }

  // MARK: DevicePart

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  public func advance(now: UInt64) -> UInt64? {
    let next = upload?.advance(now: now)
    guard notifier != nil else { return next }
    if now >= statusAt {
      statusAt = now + 60000
      notify(.status, JSONText.encode(status))
    }
    return min(statusAt, next ?? statusAt)
  }

  public func prepareForReset() { upload = nil }

  // MARK: Uploads

  func notify(_ characteristic: Characteristic, _ value: [UInt8]) { notifier?(characteristic, value) }

  /// A service may begin again, but not while another one has an upload.
  func makeRoom(for kind: Upload.Kind) throws(UploadFailure) {
    if let upload, upload.kind != kind || upload.isInstalling {
      throw UploadFailure(.busy, "another transfer is running")
    }
    upload = nil
  }

  /// - Returns: the upload, if it is of that kind and takes data.
  func receiving(_ kind: Upload.Kind) -> Upload? {
    upload?.kind == kind && upload?.isInstalling == false ? upload : nil
  }

  func install(_ upload: Upload, completion: @escaping (UploadFailure?) -> Void) {
    let end = { [self] (failure: UploadFailure?) in
      self.upload = nil
      statusAt = 0
      completion(failure)
    }
    do { try upload.install(completion: end) } catch { end(error) }
  }

  func arguments(ofApp name: [UInt8]) -> DataItem {
    let capabilities = Int64(device.setting("bluetooth.capabilities")?.decimal ?? 0)
    return ["purpose": "app", "name": .text(name), "capabilities": .integer(capabilities), "start": .bool(false)]
  }

  // MARK: App transfer

  private func controlApp(_ value: [UInt8]) {
    switch value.first {
    case 1 where value.count >= 41:
      do throws(UploadFailure) {
        try makeRoom(for: .app)
        let name = Array(value[1..<33].prefix { $0 != 0 })
        upload = try Upload(.app, size: Int64(value.littleWord(at: 33)), arguments: arguments(ofApp: name), on: device)
        upload?.expectedChecksum = value.littleWord(at: 37)
      } catch { return endApp(error) }
    case 2:
      if receiving(.app) != nil { upload = nil }
      appResult = [0, 0, 0, 0]
    case 3:
      guard let upload = receiving(.app) else { return notify(.appStatus, [5, 1, 0, 0]) }
      notify(.appStatus, [2, 0, upload.percent, 0])
      install(upload) { [self] in endApp($0) }
      guard self.upload != nil else { return }
    case 4: break
    default: return notify(.appStatus, [5, 1, 0, 0])
    }
    guard let upload, upload.kind == .app else { return notify(.appStatus, appResult) }
    notify(.appStatus, [upload.isInstalling ? 3 : 1, 0, upload.percent, 0])
  }

  private func receiveApp(_ value: [UInt8]) {
    guard let upload = receiving(.app) else { return }
    let before = upload.percent / 10
    upload.append(value)
    if let failure = upload.failure {
      self.upload = nil
      endApp(failure)
    } else if upload.percent / 10 != before {
      notify(.appStatus, [1, 0, upload.percent, 0])
    }
  }

  private func endApp(_ failure: UploadFailure?) {
    appResult = failure.map { [5, $0.status.rawValue, 0, 0] } ?? [4, 0, 100, 0]
    log(failure)
    notify(.appStatus, appResult)
  }

  // MARK: OTA

  private func controlOTA(_ value: [UInt8]) {
    switch value.first {
    case 1 where value.count >= 5:
      do throws(UploadFailure) {
        try makeRoom(for: .firmware)
        upload = try Upload(
          .firmware, size: Int64(value.littleWord(at: 1)), arguments: ["purpose": "firmware"], on: device,
          updates: updates)
      } catch { return endOTA(error) }
    case 2:
      if receiving(.firmware) != nil { upload = nil }
      otaResult = 0
    case 3: break
    default: return notify(.otaControl, [4])
    }
    notify(.otaControl, [upload?.kind != .firmware ? otaResult : upload?.received == 0 ? 1 : 2])
  }

  private func receiveOTA(_ value: [UInt8]) {
    guard let upload = receiving(.firmware) else { return }
    upload.append(value)
    guard upload.failure != nil || upload.received == upload.size else { return }
    install(upload) { [self] failure in
      guard failure == nil else { return endOTA(failure) }
      applyFirmware { [self] outcome in
        if case .failed(let code, let reason) = outcome { endOTA(UploadFailure(code, reason)) } else { endOTA(nil) }
      }
    }
  }

  func applyFirmware(reply: @escaping (Outcome) -> Void) {
    device.perform(.applyFirmware, [:]) { [self] outcome in
      guard case .done = outcome else { return reply(outcome) }
      device.reboot(notBefore: Self.rebootDelay)
      reply(.done(.null))
    }
  }

  private func endOTA(_ failure: UploadFailure?) {
    otaResult = failure == nil ? 3 : 4
    log(failure)
    notify(.otaControl, [otaResult])
  }

  /// These two services can tell the peer only a number.
  private func log(_ failure: UploadFailure?) {
    if let failure { device.log(.warning, source: .text("bluetooth"), failure.reason) }
  }
}

extension [UInt8] {
  fileprivate func littleWord(at offset: Int) -> UInt32 {
    self[offset..<offset + 4].reversed().reduce(0) { $0 << 8 | UInt32($1) }
  }
}
