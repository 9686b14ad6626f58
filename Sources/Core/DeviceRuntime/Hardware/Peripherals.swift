public enum PinMode: UInt8, Sendable { case input, output, inputPullUp, inputPullDown }

/// Something that only one workload should drive.
public enum HardwareLine: Sendable, Equatable {
  case pin(Int)
  case pulses(channel: Int)
}

/// The pins, converters, buses and sensors of a board. This base class has none: every call gives `false` or `nil`.
open class Peripherals {
  public init() {}

  /// Pins are numbered from 0.
  open var pinCount: Int { 0 }
  /// `false` also for a pin that the board needs itself.
  open func has(pin: Int) -> Bool { pin >= 0 && pin < pinCount }
  open func configure(pin: Int, as mode: PinMode) -> Bool { false }
  open func write(pin: Int, _ isHigh: Bool) -> Bool { false }
  open func read(pin: Int) -> Bool? { nil }
  /// - Returns: 0 to 4095, for 0 to 3300 mV.
  open func readAnalog(channel: Int) -> Int? { nil }
  open func writeAnalog(channel: Int, _ value: Int) -> Bool { false }
  /// - Parameter duty: 0 to 65535; a frequency of 0 switches the channel off.
  open func setPulses(channel: Int, hertz: Int, duty: Int) -> Bool { false }
  /// - Parameter channel: as in Zephyr, such as 13 for the temperature and 16 for the humidity.
  /// - Returns: thousandths of the unit.
  open func readSensor(channel: Int) -> Int32? { nil }

  open var hasI2C: Bool { false }
  /// Writes, and then reads after a repeated start. Either part may be empty, and has at most 257 bytes.
  open func transferI2C(address: UInt8, _ bytes: [UInt8], reading count: Int) -> [UInt8]? { nil }
  /// Replaces the bytes with those received. The caller drives the chip select.
  open func transferSPI(_ bytes: inout [UInt8]) -> Bool { false }
  /// Holds up the whole device, so it is only for the few milliseconds that a sensor takes.
  open func wait(milliseconds: Int) {}

  /// Makes a pin an output with this level. The level is set first too, so that the pin never shows the other one.
  public final func drive(pin: Int, _ isHigh: Bool) -> Bool {
    _ = write(pin: pin, isHigh)
    return configure(pin: pin, as: .output) && write(pin: pin, isHigh)
  }
}
