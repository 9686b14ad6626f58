import DeviceApps
import DeviceCrypto
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import Flash
import Net
import Update

/// A board that is part of a Linux process. A reset drops its device, runs the bootloader, and makes a new device from
/// what is in flash. Subclasses say what its firmware does.
class HostedBoard: Board, @unchecked Sendable {
  // Sendable: confined to its loop.

  let traits: BoardTraits
  let flash: any Flash
  let cryptography: any DeviceCryptography = OpenSSLCryptography()
  let peripherals: Peripherals
  let loop: EventLoop
  private(set) var resetCause = ResetCause.power
  private(set) var device: Device?
  private(set) var updates: FirmwareUpdates?

  private let ways: LinkWays
  private var link: Link?
  private var poweredAt = MonotonicInstant.now
  private var timer: (token: TimerToken, deadline: UInt64)?
  private var isSwitchedOff = false

  init(_ traits: BoardTraits, flash: any Flash, peripherals: Peripherals, ways: LinkWays, loop: EventLoop) {
    var traits = traits
    traits.layout.board = traits.name
    self.traits = traits
    self.flash = flash
    self.peripherals = peripherals
    self.ways = ways
    self.loop = loop
  }

  // MARK: For subclasses

  var heap: HeapUse { HeapUse(free: 0, total: 0) }
  var appLimits: AppLimits { AppLimits() }
  func feedWatchdog() {}
  func writeConsole(_ text: [UInt8]) {}
  /// Called before the device is started, to add the parts that the code of the image stands for.
  func prepare(_ device: Device, image: FirmwareImage) throws {}
  /// Adds the part that runs apps, and the parts that serve them.
  func addApps(to device: Device) { device.add(AppsPart(device, limits: appLimits)) }
  /// Called after the device has been shut down.
  func releaseHardware() {}
  /// Called after each turn of the device.
  func observe(_ device: Device) {}
  func linkFailed(_ reason: String) {}
  func bootFailed(_ error: any Error) {}

  // MARK: Power

  /// Writes the first image, and the keys that may sign later ones.
  static func install(version: FirmwareVersion, trusting keys: [[UInt8]], _ flash: any Flash, _ layout: FlashLayout)
    throws
  {
    let image = FirmwareImage.make(code: [], version: version, headerSize: 32)
    do { try Bootloader.install(image, keys: keys, flash, layout) } catch {
      throw AgentError(.invalid, "cannot write the first firmware: \(error.reason)")
    }
  }

  func boot() throws {
    poweredAt = .now
    let cryptography = cryptography
    let image = try Bootloader.run(flash, traits.layout) { cryptography.verifies($0, of: $1, publicKey: $2) }
    guard let image else { throw AgentError(.broken, "the flash holds no firmware that may run") }
    let device = try Device(board: self)
    let updates = try FirmwareUpdates(device)
    self.updates = updates
    try prepare(device, image: image)
    device.add(updates)
    device.add(AutomataPart(device))
    addApps(to: device)
    self.device = device
    device.start()
    advance()
  }

  func code(of image: FirmwareImage) throws -> [UInt8] {
    try flash.read(image.codeSize, at: traits.layout.primary.offset + image.headerSize)
  }

  func switchOff() {
    isSwitchedOff = true
    halt()
  }

  func reset() { reset(.requested) }

  func reset(_ cause: ResetCause) {
    resetCause = cause
    // Only a device that was asked to reset takes leave of the server.
    if cause != .requested { closeLink() }
    halt()
    _ = loop.schedule(after: .milliseconds(20)) { [self] in
      guard !isSwitchedOff, device == nil else { return }
      do { try boot() } catch { bootFailed(error) }
    }
  }

  private func halt() {
    device?.shutDown()
    releaseHardware()
    (device, updates) = (nil, nil)
    if let timer { loop.cancel(timer.token) }
    timer = nil
  }

  // MARK: The loop

  var now: UInt64 { (MonotonicInstant.now.nanoseconds - poweredAt.nanoseconds) / 1_000_000 }

  /// To be called after every input.
  func advance() {
    guard let running = device else { return }
    let deadline = running.advance(now: now)
    guard device === running else { return }
    observe(running)
    // A timer that is early costs less than moving it after every frame.
    guard device === running, deadline < timer?.deadline ?? .max else { return }
    if let timer { loop.cancel(timer.token) }
    let token = loop.schedule(at: poweredAt + .milliseconds(max(deadline, now + 1))) { [self] in
      timer = nil
      advance()
    }
    timer = (token, deadline)
  }

  func openLink(to server: ServerAddress) {
    link?.close()
    link = Link(to: server, by: ways, on: loop) { [self] event in
      switch event {
      case .opened: device?.linkOpened()
      case .frame(let frame): device?.receive(frame: frame)
      case .stream(let bytes): device?.receive(serial: bytes)
      case .closed(let reason):
        linkFailed(reason)
        device?.linkClosed()
      }
      advance()
    }
  }

  func closeLink() {
    link?.close()
    link = nil
  }

  func send(_ bytes: [UInt8]) { link?.send(bytes) }
}
