import CDevices
import DeviceRuntime
import Glibc
import System

/// The peripherals of a Linux device: the lines of a GPIO chip, an I2C adapter, an SPI device, 1-Wire
/// thermometers, and the host's temperature.
final class LinuxPeripherals: Peripherals {
  /// A requested GPIO line. It is held from its first use until the device exits.
  private final class Line {
    let descriptor: Int32
    var isOutput = false

    init(_ descriptor: Int32) { self.descriptor = descriptor }
    deinit { close(descriptor) }
  }

  /// The sensor channel of the temperature, numbered as in Zephyr.
  private static let temperatureChannel = 13
  private static let spiSensorHertz: UInt32 = 1_000_000

  let hardware: LinuxDevice.Hardware
  private let lineCount: Int
  private var lines: [Int: Line] = [:]
  private var watchedLines: [Int: WatchedLine] = [:]
  /// The pins that were written high while they were not outputs. They start high once they become outputs.
  private var presetHigh: Set<Int> = []

  init(_ hardware: LinuxDevice.Hardware) throws {
    self.hardware = hardware
    lineCount =
      try hardware.gpio.map { path in
        guard let count = Self.withDevice(path, cdevices_gpio_count) else {
          throw AgentError(
            .invalid, "\(path) is no GPIO chip that this account can use; accepted: such as /dev/gpiochip0")
        }
        return Int(count)
      } ?? 0
    if let path = hardware.i2c, Self.withDevice(path, cdevices_i2c_check) == nil {
      throw AgentError(.invalid, "\(path) is no I2C adapter that this account can use; accepted: such as /dev/i2c-1")
    }
    if let path = hardware.spi, Self.withDevice(path, cdevices_spi_check) == nil {
      throw AgentError(
        .invalid, "\(path) is not an SPI device that this account can use; accepted: such as /dev/spidev0.0")
    }
    super.init(oneWire: try hardware.oneWire.map { try LinuxOneWire(folder: $0) } ?? OneWire())
  }

  /// Opens a device file for a single call, so that the device can be unplugged between calls.
  ///
  /// - Returns: The call's result, or `nil` if that is negative or the file cannot be opened.
  private static func withDevice(_ path: String?, _ call: (Int32) -> Int32) -> Int32? {
    guard let path, let file = try? FileDescriptor.open(path, O_RDWR | O_NOCTTY | O_NONBLOCK) else { return nil }
    let result = call(file.raw)
    _ = consume file
    return result < 0 ? nil : result
  }

  override var pinCount: Int { lineCount }

  override func configure(pin: Int, as mode: PinMode) -> Bool {
    switch mode {
    case .input: request(pin, flags: 0)
    case .output: request(pin, flags: cdevices_gpio_output)
    case .inputPullUp: request(pin, flags: cdevices_gpio_pull_up)
    case .inputPullDown: request(pin, flags: cdevices_gpio_pull_down)
    }
  }

  /// Reconfigures a line that is held, or requests it from the chip. Returns whether that has succeeded.
  private func request(_ pin: Int, flags: Int) -> Bool {
    guard has(pin: pin) else { return false }
    watchedLines[pin] = nil
    let isOutput = flags == cdevices_gpio_output
    if isOutput, lines[pin]?.isOutput == true { return true }
    let level: Int32 = presetHigh.remove(pin) == nil ? 0 : 1
    if let line = lines[pin], cdevices_gpio_change(line.descriptor, UInt32(flags), level) < 0 { lines[pin] = nil }
    if lines[pin] == nil {
      let descriptor = Self.withDevice(hardware.gpio) {
        cdevices_gpio_take($0, UInt32(pin), UInt32(flags), level, "aether")
      }
      lines[pin] = descriptor.map(Line.init)
    }
    lines[pin]?.isOutput = isOutput
    return lines[pin] != nil
  }

  override func write(pin: Int, _ isHigh: Bool) -> Bool {
    guard let line = lines[pin], line.isOutput else {
      if isHigh, has(pin: pin) { presetHigh.insert(pin) } else { presetHigh.remove(pin) }
      return false
    }
    guard cdevices_gpio_set(line.descriptor, isHigh ? 1 : 0) < 0 else { return true }
    // The chip was unplugged; the next attempt requests the line again.
    lines[pin] = nil
    return false
  }

  /// Returns the level of a configured pin. Any other pin reads as `nil`, because requesting it would turn it into an
  /// input.
  override func read(pin: Int) -> Bool? {
    let descriptor = lines[pin]?.descriptor ?? watchedLines[pin]?.descriptor
    guard let level = descriptor.map(cdevices_gpio_get), level >= 0 else { return nil }
    return level == 1
  }

  override var canWatchPins: Bool { true }

  override func watch(pin: Int, as mode: PinMode, debounceMilliseconds: Int) -> Bool {
    guard has(pin: pin) else { return false }
    if watchedLines[pin]?.mode == mode, watchedLines[pin]?.debounceMilliseconds == debounceMilliseconds { return true }
    let carried = watchedLines.removeValue(forKey: pin)?.takeChanges()?.count ?? 0
    lines[pin] = nil
    var flags = 0
    if mode == .inputPullUp { flags = cdevices_gpio_pull_up }
    if mode == .inputPullDown { flags = cdevices_gpio_pull_down }
    let descriptor = Self.withDevice(hardware.gpio) {
      cdevices_gpio_watch($0, UInt32(pin), UInt32(flags), UInt32(debounceMilliseconds) * 1000, "aether")
    }
    guard let descriptor else { return false }
    let line = WatchedLine(descriptor, mode: mode, debounceMilliseconds: debounceMilliseconds)
    line.carriedChanges = carried
    watchedLines[pin] = line
    return true
  }

  override func takeChanges(pin: Int) -> PinChanges? {
    let changes = watchedLines[pin]?.takeChanges()
    // The chip was unplugged; the next attempt requests the line again.
    if changes == nil { watchedLines[pin] = nil }
    return changes
  }

  override func unwatch(pin: Int) { watchedLines[pin] = nil }

  override var hasI2C: Bool { hardware.i2c != nil }

  override func transferI2C(address: UInt8, _ bytes: [UInt8], reading count: Int) -> [UInt8]? {
    var reply = [UInt8](repeating: 0, count: count)
    let status = Self.withDevice(hardware.i2c) { cdevices_i2c_transfer($0, address, bytes, bytes.count, &reply, count) }
    return status == nil ? nil : reply
  }

  override func probeI2C(address: UInt8) -> Bool {
    Self.withDevice(hardware.i2c) { cdevices_i2c_probe($0, address) } != nil
  }

  override func obstacleToSPISensor(selectPin: Int?) -> StaticString? {
    hardware.spi == nil ? super.obstacleToSPISensor(selectPin: selectPin) : nil
  }

  /// The SPI device's own chip select is always active during the transfer. `selectPin` is for further sensors.
  override func exchangeWithSPISensor(_ bytes: inout [UInt8], selectPin: Int?, mode: UInt8) -> Bool {
    let count = bytes.count
    let status = Self.withDevice(hardware.spi) { descriptor in
      guard cdevices_spi_set_mode(descriptor, mode) >= 0 else { return -1 }
      if let selectPin, !drive(pin: selectPin, false) { return -1 }
      defer { if let selectPin { _ = write(pin: selectPin, true) } }
      return cdevices_spi_exchange(descriptor, Self.spiSensorHertz, &bytes, count)
    }
    return status != nil
  }

  override func wait(milliseconds: Int) { usleep(UInt32(milliseconds) * 1000) }

  /// Reads the temperature of the first thermal zone, which on most small computers is the processor. There are no
  /// other sensors.
  override func readSensor(channel: Int) -> Int32? {
    guard channel == Self.temperatureChannel else { return nil }
    return (try? Files.text("/sys/class/thermal/thermal_zone0/temp")).flatMap { Int32($0) }
  }
}
