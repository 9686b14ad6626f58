import DeviceRuntime
import MicroWasm

/// The body of `gpio_write`. Unlike a closure, a C function is called without a thunk.
@c(aether_app_write_pin) @_optimize(speed)
func writeGuestPin(_ context: UnsafeMutableRawPointer?, _ slots: Slots, _ tag: UInt32) -> UInt8 {
  Unmanaged<Guest>.fromOpaque(context.unsafelyUnwrapped)._withUnsafeGuaranteedRef { $0.writePin(slots) }
  return HostFunction.done
}

/// GPIO, PWM, ADC, I2C and sensors. A pin or channel belongs to the first app that sets it up, until that ends.
extension Guest {
  private enum Flag {
    static var input: UInt8 { 1 }
    static var output: UInt8 { 2 }
    static var initiallyLow: UInt8 { 4 }
    static var initiallyHigh: UInt8 { 8 }
    static var pullUp: UInt8 { 16 }
    static var pullDown: UInt8 { 32 }
    static var activeLow: UInt8 { 64 }
    static var activeHigh: UInt8 { 128 }
  }

  @inline(__always) private func flags(of pin: Int) -> UInt8 {
    UInt(bitPattern: pin) < UInt(bitPattern: pins.count) ? pins[pin] : 0
  }

  private var owner: PinOwner { PinOwner(.app, name: app.name) }

  /// Whether somebody else owns a line. The app only gets an error number, so the log names the owner.
  @inline(never) private func isTaken(_ line: HardwareLine) -> Bool {
    guard let other = part.device.pinOwners.conflict(with: PinClaim(line, for: owner)) else { return false }
    warn(other.refusal)
    return true
  }

  /// Claims a line and sets it up. If that fails, the app does not keep a line that it did not have before.
  private func take(_ line: HardwareLine, setUp: () -> Bool) -> Bool {
    let owners = part.device.pinOwners
    let wasHeld = owners.holds(line, owner)
    guard owners.claim(PinClaim(line, for: owner)) == nil else { return false }
    if setUp() { return true }
    if !wasHeld { owners.release(line, of: owner) }
    return false
  }

  /// Writes the result of a function, which has 32 bits, into the lower half of the first slot.
  @_transparent private func give(_ result: Int32, in slots: Slots) {
    UnsafeMutableRawPointer(slots).storeBytes(of: result, as: Int32.self)
  }

  /// Gives the error for a pin that the app has not configured, or not as an output.
  @inline(never) private func refusePin(_ slots: Slots) {
    let pin = Int(Int32(truncatingIfNeeded: slots[0]))
    give(flags(of: pin) == 0 && isTaken(.pin(pin)) ? -Errno.busy.number : -Errno.invalid.number, in: slots)
  }

  /// `gpio_read`.
  @_optimize(speed) func readPin(_ slots: Slots) {
    let pin = Int(Int32(truncatingIfNeeded: slots[0]))
    let flags = flags(of: pin)
    guard flags != 0 else { return refusePin(slots) }
    guard let isHigh = peripherals.read(pin: pin) else { return give(-Errno.io.number, in: slots) }
    give(isHigh != (flags & Flag.activeLow != 0) ? 1 : 0, in: slots)
  }

  /// `gpio_write`.
  @_transparent fileprivate func writePin(_ slots: Slots) {
    let pin = Int(Int32(truncatingIfNeeded: slots[0]))
    let flags = flags(of: pin)
    guard flags & Flag.output != 0 else { return refusePin(slots) }
    let isHigh = (Int32(truncatingIfNeeded: slots[1]) != 0) != (flags & Flag.activeLow != 0)
    give(0, in: slots)
    if !peripherals.write(pin: pin, isHigh) { failPin(slots) }
  }

  @inline(never) private func failPin(_ slots: Slots) { give(-Errno.io.number, in: slots) }

  func hardware(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    let number = Int(call.int(0))
    store.charge(1000)
    switch native {
    case .gpio_configure: try configure(number, call.uint(1))
    case .sensor_read: return number < 0 ? .min : part.device.readSensor(channel: number) ?? .min
    case .adc_read, .adc_read_mv:
      guard number >= 0 else { throw .invalid }
      guard let value = peripherals.readAnalog(channel: number) else { throw .noDevice }
      return Int32(clamping: native == .adc_read ? value : (value * 3300 + 2047) / 4095)
    default:
      guard number >= 0, number < 32 else { throw .invalid }
      let bit: UInt32 = 1 << UInt32(number)
      guard !isTaken(.pulses(channel: number)) else { throw .busy }
      let (hertz, percent) = native == .pwm_set ? (Int(call.int(1)), Int(call.int(2))) : (0, 0)
      guard
        native == .pwm_set
          ? hertz >= 1 && hertz <= 10_000_000 && percent >= 0 && percent <= 100 : pulseChannels & bit != 0
      else { throw .invalid }
      let isSet = take(.pulses(channel: number)) {
        peripherals.setPulses(channel: number, hertz: hertz, duty: percent * 65535 / 100)
      }
      guard isSet else { throw .noDevice }
      pulseChannels |= bit
    }
    return 0
  }

  private func configure(_ pin: Int, _ word: UInt32) throws(Errno) {
    let flags = UInt8(truncatingIfNeeded: word)
    func has(_ all: UInt8) -> Bool { flags & all == all }
    if has(Flag.output) { try require(.gpioWrite) }
    guard word < 256, has(Flag.output) || flags & (Flag.input | Flag.initiallyLow | Flag.initiallyHigh) == Flag.input,
      !has(Flag.initiallyLow | Flag.initiallyHigh), !has(Flag.pullUp | Flag.pullDown),
      !has(Flag.activeLow | Flag.activeHigh)
    else { throw .invalid }
    guard peripherals.pinCount > 0 else { throw .noDevice }
    guard peripherals.has(pin: pin) else { throw .invalid }
    guard !isTaken(.pin(pin)) else { throw .busy }
    let mode: PinMode =
      has(Flag.output) ? .output : has(Flag.pullUp) ? .inputPullUp : has(Flag.pullDown) ? .inputPullDown : .input
    let isHigh = has(Flag.initiallyHigh) != has(Flag.activeLow)
    let isSetUp = take(.pin(pin)) {
      mode == .output ? peripherals.drive(pin: pin, isHigh) : peripherals.configure(pin: pin, as: mode)
    }
    guard isSetUp else { throw .io }
    while pins.count <= pin { pins.append(0) }
    pins[pin] = flags
  }

  func i2c(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    let buffer = try call.buffer(3)
    guard call.int(0) == 0, peripherals.hasI2C else { throw .noDevice }
    guard call.uint(1) <= 0x7F, call.uint(2) <= 0xFF, (1...256).contains(buffer.count) else { throw .invalid }
    let address = UInt8(call.uint(1))
    guard !part.apps.contains(where: { $0 !== app && $0.guest?.i2cAddresses.contains(address) == true }) else {
      throw .busy
    }
    // A transfer takes milliseconds.
    yield()
    let isRead = native == .i2c_read_reg
    let sent = [UInt8(call.uint(2))] + (isRead ? [] : Array(buffer))
    guard let answer = peripherals.transferI2C(address: address, sent, reading: isRead ? buffer.count : 0) else {
      throw .io
    }
    if !i2cAddresses.contains(address) { i2cAddresses.append(address) }
    buffer.fill(with: answer)
    return Int32(answer.count)
  }

  /// An app that has ended drives nothing.
  func releasePins() {
    for pin in pins.indices where pins[pin] != 0 { peripherals.switchOff(.pin(pin)) }
    for channel in 0..<32 where pulseChannels >> UInt32(channel) & 1 == 1 {
      peripherals.switchOff(.pulses(channel: channel))
    }
    part.device.pinOwners.release(of: owner)
  }
}
