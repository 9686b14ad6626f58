import Automata
import DataItems
import DeviceProtocol
import Script

/// The pins and sensors of a board as the scripts of one automaton see them.
///
/// While it is released it drives nothing, as after a reset. Like safe values, that covers what scripts write and does
/// not overwrite it.
final class ScriptHardware: Hardware {
  private struct PulseChannel {
    var number: Int
    var hertz: Int
    var bits: Int
    var duty = 0
  }

  private let device: Device
  private let peripherals: Peripherals
  private var attached: [PulseChannel] = []
  /// The pins that scripts use as outputs; without a level if they have not written one since the start.
  private var outputs: [(pin: Int, isHigh: Bool?)] = []
  private var voltages: [(channel: Int, value: Int)] = []

  init(_ device: Device) {
    self.device = device
    peripherals = device.board.peripherals
  }

  var isReleased = true {
    didSet {
      guard isReleased != oldValue else { return }
      for (pin, isHigh) in outputs where !device.boundLines.contains(.pin(pin)) {
        // Some pins, such as those of LEDs, cannot be inputs.
        if isReleased, !peripherals.configure(pin: pin, as: .input) { _ = peripherals.write(pin: pin, false) }
        if !isReleased, let isHigh { _ = peripherals.drive(pin: pin, isHigh) }
      }
      for channel in attached where !device.boundLines.contains(.pulses(channel: channel.number)) { _ = show(channel) }
      for (channel, value) in voltages { _ = peripherals.writeAnalog(channel: channel, isReleased ? 0 : value) }
    }
  }

  /// Begins a run. It may write the outputs of an earlier run without setting them up, but gets none of their levels.
  func forgetLevels() {
    isReleased = true
    for index in outputs.indices { outputs[index].isHigh = nil }
    for index in attached.indices { attached[index].duty = 0 }
    voltages = []
  }

  /// Takes over from an earlier version of the automaton, except for what is bound now.
  func inherit(from earlier: ScriptHardware, except bound: [PortBinding]) {
    outputs = earlier.outputs.filter { output in !bound.contains { $0.isPin && $0.number == output.pin } }
    attached = earlier.attached.filter { channel in
      !bound.contains { $0.kind == .pulses && $0.number == channel.number }
    }
    voltages = earlier.voltages
  }

  private func show(_ channel: PulseChannel) -> Bool {
    peripherals.setPulses(
      channel: channel.number, hertz: isReleased ? 0 : channel.hertz, duty: isReleased ? 0 : channel.duty)
  }

  private func setUp(pin: Int, as mode: PinMode) -> Bool {
    let isDeferred = isReleased && mode == .output
    guard isDeferred ? peripherals.has(pin: pin) : peripherals.configure(pin: pin, as: mode) else { return false }
    if mode != .output {
      outputs.removeAll { $0.pin == pin }
    } else if !outputs.contains(where: { $0.pin == pin }) {
      outputs.append((pin, nil))
    }
    return true
  }

  private func write(pin: Int, _ isHigh: Bool) -> Bool {
    let index = outputs.firstIndex { $0.pin == pin }
    if isReleased {
      guard peripherals.has(pin: pin) else { return false }
    } else if let index, outputs[index].isHigh == nil {
      guard peripherals.drive(pin: pin, isHigh) else { return false }
    } else {
      guard peripherals.write(pin: pin, isHigh) else { return false }
    }
    if let index { outputs[index].isHigh = isHigh } else { outputs.append((pin, isHigh)) }
    return true
  }

  override func call(_ function: Function, _ call: borrowing HostCall) throws(HostError) {
    if function == .i2cOpen || function == .i2cScan { throw HostError("hardware service unavailable") }
    let number = try whole(call[0])
    let isPin = function == .gpioMode || function == .gpioWrite
    if isPin || function == .pwmAttach || function == .pwmWrite,
      device.boundLines.contains(isPin ? .pin(number) : .pulses(channel: number))
    {
      throw HostError(message: .text("% % is bound by spec.io", .text(isPin ? "pin" : "PWM channel"), .digits(number)))
    }
    switch function {
    case .gpioMode:
      guard let mode = PinMode(name: call.text(1)) else {
        throw HostError("the mode must be input, output, input_pullup or input_pulldown")
      }
      guard setUp(pin: number, as: mode) else { throw missing("pin", number) }
    case .gpioWrite:
      let isHigh = call[1].asNumber.map { $0 != 0 } ?? call[1].isTrue
      guard write(pin: number, isHigh) else { throw missing("output pin", number) }
    case .gpioRead:
      let covered = isReleased ? outputs.first { $0.pin == number }?.isHigh : nil
      guard let isHigh = covered ?? peripherals.read(pin: number) else { throw missing("pin", number) }
      call.give(.boolean(isHigh))
    case .adcRead, .adcReadMillivolts:
      guard let raw = peripherals.readAnalog(channel: number) else { throw missing("analog input", number) }
      call.give(.integer(function == .adcRead ? Int64(raw) : Int64(raw) * 3300 / 4095))
    case .dacWrite:
      let value = try whole(call[1])
      guard peripherals.writeAnalog(channel: number, isReleased ? 0 : value) else {
        throw missing("analog output", number)
      }
      voltages.removeAll { $0.channel == number }
      voltages.append((number, value))
    case .pwmAttach:
      let channel = PulseChannel(number: number, hertz: try whole(call[2]), bits: try whole(call[3]))
      guard channel.hertz > 0, channel.bits >= 1, channel.bits <= 16 else {
        throw HostError("pwm.attach takes a channel, a pin, a frequency above 0 and 1 to 16 bits")
      }
      guard show(channel) else { throw missing("PWM channel", number) }
      attached.removeAll { $0.number == number }
      attached.append(channel)
    case .pwmWrite:
      guard let index = attached.firstIndex(where: { $0.number == number }) else {
        throw missing("attached PWM channel", number)
      }
      let full = Int64(1) << attached[index].bits - 1
      attached[index].duty = Int(min(Int64(try whole(call[1])), full) * 0xFFFF / full)
      guard show(attached[index]) else { throw missing("PWM channel", number) }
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
    let reading = isTemperature ? peripherals.readSensor(channel: channel) : device.readSensor(channel: channel)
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
