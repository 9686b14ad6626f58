import Bluetooth
import DataItems
import DeviceApps
import DeviceCrypto
import DeviceHID
import DeviceRadios
import DeviceRuntime
import DeviceUpdates
import Flash
import Glibc
import Linux
import Net
import System
import Update

/// This machine as a board.
final class LinuxBoard: HostedBoard, @unchecked Sendable {
  // Sendable: confined to its loop.

  /// Slots of 16 MiB, and 4 MiB for settings and files.
  static let layout = FlashLayout(sectorSize: 64 << 10, bootloader: 0, slot: 256, storage: 64)

  /// Written before the first start.
  var settings: [DataItem.Member] = []
  /// Whether the enrolment that the first start begins uses mutual TLS, or `nil` if it begins none.
  var enrolsWithMutualTLS: Bool?
  var console: SerialPort?
  var bluetoothPeer: Connection?
  private(set) var smp: SMPServer?
  private(set) var bluetooth: BluetoothServices?
  private(set) var lastLinkFailure: String?
  /// Whether the device had a certificate when it opened its link.
  private(set) var presentsCertificate = false
  private(set) var failure: (any Error)?

  private let folder: String
  private let hardware: LinuxDevice.Hardware
  private var bluetoothHost: BluetoothHost?
  private var uhid: LinuxHID?
  private let flashFile: FileFlash
  /// The host's time of day at the device's reset, in milliseconds, when it was last passed on.
  private var hostEpoch: Int64?
  private let certificate: CertificateFile?
  private var hasStarted = false
  private var watchdogFedAt = MonotonicInstant(nanoseconds: 0)

  init(folder: String, flash: FileFlash, peripherals: LinuxPeripherals, ways: LinkWays, loop: EventLoop) {
    hardware = peripherals.hardware
    self.folder = folder
    flashFile = flash
    certificate = ways.certificate
    var traits = BoardTraits(name: .text("linux"), profile: .text("desktop_v1"))
    (traits.layout, traits.deviceType, traits.watchdogInterval) = (Self.layout, 1, 5000)
    (traits.reportBytesMax, traits.automataMax, traits.automatonBytesMax) = (4 << 20, 64, 1 << 20)
    (traits.scriptBytesMax, traits.tickInstructionsMax) = (256 << 10, 2_000_000)
    super.init(traits, flash: flash, peripherals: peripherals, ways: ways, loop: loop)
  }

  override func boot() throws { try flashFile.explainingFailure { try super.boot() } }

  override func prepare(_ device: Device, image: FirmwareImage) throws {
    if !hasStarted { try prepareFirstStart(of: device) }
    hostEpoch = nil
    followHostClock(device)
    let isOnTrial = updates?.description.first?.value["state"] == "onTrial"
    device.add(try FirmwareProgram(device, code: try code(of: image), isOnTrial: isOnTrial, path: folder + "/firmware"))
    if let certificate, certificate.exists { device.add(CertificatePart(certificate)) }
    smp = updates.map { SMPServer(device, $0) }
    if let smp { device.add(smp) }
    bluetoothPeer.take()?.close()
    bluetooth = BluetoothServices(device, updates: updates)
    if let bluetooth { device.add(bluetooth) }
  }

  /// Undoes an enrolment that was killed, and stores the settings, which begin a new one if they have a token.
  private func prepareFirstStart(of device: Device) throws {
    let backup = certificate.map(EnrolmentBackup.init)
    try backup?.settle(device)
    if let backup, let usesMutualTLS = enrolsWithMutualTLS {
      try backup.beginEnrolment(of: device, with: settings, usesMutualTLS: usesMutualTLS)
    } else {
      try device.store(settings)
    }
    settings = []
    hasStarted = true
  }

  override func addApps(to device: Device) {
    let sockets = LinuxSockets(
      loop: loop, broker: { [self] in self.device?.setting("mqtt").flatMap { ServerAddress($0) } }, wake: advance)
    let apps = AppsPart(device, limits: appLimits, sockets: sockets)
    device.add(apps)
    guard hardware.hid != nil || hardware.hci != nil else { return }
    let hid = HIDPart(device, apps: apps)
    device.add(hid)
    uhid = hardware.hid.map { LinuxHID(path: $0, loop: loop) }
    hid.usb = uhid
    guard let controller = hardware.hci else { return }
    let transport = LinuxHCI(controller, loop: loop, baud: { BluetoothPart.baud(of: device) }, wake: advance)
    let part = BluetoothPart(device, transport: transport, cryptography: OpenSSLBluetoothCryptography())
    bluetoothHost = part.host
    bluetooth?.offer(on: part.host)
    part.offer(to: apps, hid: hid)
    device.add(part)
  }

  override func releaseHardware() {
    bluetooth?.disconnect()
    bluetoothHost.take()?.shutDown()
    uhid.take()?.close()
  }

  var hasController: Bool { hardware.hci != nil }

  override func observe(_ device: Device) { if !device.isOnline { followHostClock(device) } }

  /// Sets the device's clock if that of the host has been set, as happens soon after the start of a host without a battery.
  private func followHostClock(_ device: Device) {
    let wall = Int64(clamping: SystemClock.wall / 1_000_000)
    let epoch = wall - Int64(now)
    if let hostEpoch, abs(epoch - hostEpoch) < 1000 { return }
    hostEpoch = epoch
    device.setWallTime(UInt64(clamping: epoch + Int64(device.now)))
  }

  override var appLimits: AppLimits {
    var limits = AppLimits()
    (limits.apps, limits.moduleBytes, limits.totalBytes, limits.stackBytes) = (32, 1 << 20, 64 << 20, 256 << 10)
    return limits
  }

  /// The memory of the machine.
  override var heap: HeapUse {
    let lines = ((try? Files.text("/proc/meminfo")) ?? "").split(separator: "\n")
    func bytes(_ name: String) -> Int {
      1024 * (lines.first { $0.hasPrefix(name) }?.split(separator: " ").lazy.compactMap { Int($0) }.first ?? 0)
    }
    return HeapUse(free: bytes("MemAvailable:"), total: bytes("MemTotal:"))
  }

  override func feedWatchdog() {
    guard MonotonicInstant.now - watchdogFedAt > .seconds(2) else { return }
    watchdogFedAt = .now
    ServiceManager.notify("WATCHDOG=1")
  }

  override func writeConsole(_ text: [UInt8]) {
    guard let console else {
      _ = Glibc.write(STDERR_FILENO, text, text.count)
      return
    }
    _ = console.write(text.flatMap { $0 == 10 ? [13, 10] : [$0] })
  }

  /// The console carries the shell and SMP.
  func receive(console bytes: [UInt8]) {
    guard let device, let smp else { return }
    let (text, answer) = smp.receive(console: bytes)
    _ = console?.write(answer)
    device.receive(console: text)
    advance()
  }

  override func openLink(to server: ServerAddress) {
    presentsCertificate = (try? certificate?.read())?.isEmpty == false
    super.openLink(to: server)
  }

  override func linkFailed(_ reason: String) {
    if reason != lastLinkFailure { writeConsole(Array("[\(now)] warning link: \(reason)\n".utf8)) }
    lastLinkFailure = reason
  }

  override func bootFailed(_ error: any Error) { failure = error }
}
