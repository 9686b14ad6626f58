import Automata
import DataItems
import Script

/// The pins and sensors of a board as the scripts of one automaton see them.
final class ScriptHardware: Hardware {
  private struct PulseChannel {
    var number: Int
    var hertz: Int
    var bits: Int
  }

  private let peripherals: Peripherals
  private var attached: [PulseChannel] = []

  init(_ peripherals: Peripherals) { self.peripherals = peripherals }

  override func call(_ function: Function, _ call: borrowing HostCall) throws(HostError) {
    if function == .i2cOpen || function == .i2cScan { throw HostError("hardware service unavailable") }
    let number = try whole(call[0])
    switch function {
    case .gpioMode:
      guard let mode = PinMode(name: call.text(1)) else {
        throw HostError("the mode must be input, output, input_pullup or input_pulldown")
      }
      guard peripherals.configure(pin: number, as: mode) else { throw missing("pin", number) }
    case .gpioWrite:
      let isHigh = call[1].asNumber.map { $0 != 0 } ?? call[1].isTrue
      guard peripherals.write(pin: number, isHigh) else { throw missing("output pin", number) }
    case .gpioRead:
      guard let isHigh = peripherals.read(pin: number) else { throw missing("pin", number) }
      call.give(.boolean(isHigh))
    case .adcRead, .adcReadMillivolts:
      guard let raw = peripherals.readAnalog(channel: number) else { throw missing("analog input", number) }
      call.give(.integer(function == .adcRead ? Int64(raw) : Int64(raw) * 3300 / 4095))
    case .dacWrite:
      guard peripherals.writeAnalog(channel: number, try whole(call[1])) else { throw missing("analog output", number) }
    case .pwmAttach:
      let channel = PulseChannel(number: number, hertz: try whole(call[2]), bits: try whole(call[3]))
      guard channel.hertz > 0, channel.bits >= 1, channel.bits <= 16 else {
        throw HostError("pwm.attach takes a channel, a pin, a frequency above 0 and 1 to 16 bits")
      }
      guard peripherals.setPulses(channel: number, hertz: channel.hertz, duty: 0) else {
        throw missing("PWM channel", number)
      }
      attached.removeAll { $0.number == number }
      attached.append(channel)
    case .pwmWrite:
      guard let channel = attached.first(where: { $0.number == number }) else {
        throw missing("attached PWM channel", number)
      }
      let full = Int64(1) << channel.bits - 1
      let duty = min(Int64(try whole(call[1])), full) * 0xFFFF / full
      guard peripherals.setPulses(channel: number, hertz: channel.hertz, duty: Int(duty)) else {
        throw missing("PWM channel", number)
      }
    case .i2cOpen, .i2cScan: break
    }
  }

  override func methods(ofComponent name: Name) -> [Name]? {
    if name.spells("sensors") { return [.text("read")] }
    return name.spells("board_temp") ? [.text("init"), .text("read_c"), .text("read_milli_c")] : nil
  }

  override func invoke(component: Name, method: Int, _ call: borrowing HostCall, first: Int) throws(HostError) {
    let isTemperature = component.spells("board_temp")
    let channel = isTemperature ? 13 : try whole(call[first])
    let reading = peripherals.readSensor(channel: channel)
    if isTemperature, method == 0 { return call.give(.boolean(reading != nil)) }
    guard let reading else { throw missing("sensor", channel) }
    call.give(method == 2 ? .integer(Int64(reading)) : .float(Double(reading) / 1000))
  }

  private func whole(_ value: ScriptValue) throws(HostError) -> Int {
    guard let number = value.asNumber, number >= 0, number <= 1e9 else {
      throw HostError("expected a number from 0 to 1000000000")
    }
    return Int(number)
  }

  private func missing(_ kind: StaticString, _ number: Int) -> HostError {
    HostError(message: .text("the board has no % %", .text(kind), .digits(number)))
  }
}

extension PinMode {
  init?(name: [UInt8]) {
    let names: [StaticString] = ["input", "output", "input_pullup", "input_pulldown"]
    let lower = name.map { $0 &- 65 < 26 ? $0 | 0x20 : $0 }
    guard let index = names.firstIndex(where: { lower.spells($0) }) else { return nil }
    self.init(rawValue: UInt8(index))
  }
}
