import Automata
import DeviceProtocol

/// The inputs of one automaton that follow pins and sensors, and the outputs that drive pins.
final class BoundPorts {
  /// A bound variable, with the state of its hardware.
  private struct Port {
    let binding: PortBinding
    let variable: Name
    let isInput: Bool
    /// The board's time at which the next reading is due.
    var dueAt: UInt64 = 0
    /// The value that was last written to the hardware.
    var lastWritten: AutomatonValue?
    var isFailing = false
  }

  private let device: Device
  private var peripherals: Peripherals { device.board.peripherals }
  private var ports: [Port] = []

  /// Checks the bindings against the automaton and the board, without touching the hardware.
  init(_ bindings: [PortBinding], of automaton: CompiledAutomaton, on device: Device)
    throws(StoredAutomaton.Refusal)
  {
    self.device = device
    for binding in bindings {
      guard binding.variable < automaton.variables.count else { throw .init(reason: .text("setup is not valid")) }
      let variable = automaton.variables[binding.variable]
      guard !binding.isPin || peripherals.has(pin: binding.number) else {
        throw .init(
          code: .unsupported, reason: .text("%: the board has no pin %", variable.name, .digits(binding.number)))
      }
      guard binding.chip == nil || peripherals.hasI2C else {
        throw .init(code: .unsupported, reason: .text("%: the board has no I2C bus", variable.name))
      }
      ports.append(Port(binding: binding, variable: variable.name, isInput: variable.direction == .input))
    }
  }

  var bindings: [PortBinding] { ports.map { $0.binding } }

  /// The pins and PWM channels that the bindings occupy.
  var lines: [HardwareLine] {
    var lines: [HardwareLine] = []
    for binding in bindings where binding.isPin || binding.kind == .pulses {
      lines.append(binding.isPin ? .pin(binding.number) : .pulses(channel: binding.number))
    }
    return lines
  }

  /// Whether the variable with this index is bound to hardware.
  func contains(_ variable: Int) -> Bool { ports.contains { $0.binding.variable == variable } }

  /// Returns a variable whose pin or channel the other automaton also uses. Two inputs do not conflict.
  func conflict(with other: BoundPorts) -> Name? {
    ports.first { own in
      other.ports.contains { $0.binding.sharesHardware(with: own.binding) && !($0.isInput && own.isInput) }
    }?.variable
  }

  /// The variables whose hardware does not work.
  var failing: [Name] { ports.filter { $0.isFailing }.map { $0.variable } }

  // MARK: Inputs

  /// The board's time at which the next reading is due, or `nil` if there are no inputs.
  var deadline: UInt64? {
    var first: UInt64?
    for port in ports where port.isInput { first = min(first ?? .max, port.dueAt) }
    return first
  }

  /// Makes all readings due.
  func restart() { for index in ports.indices { ports[index].dueAt = 0 } }

  /// Takes the readings that are due. A sensor that does not answer gives no reading, so that its input can time out.
  func read(at now: UInt64) -> [(binding: PortBinding, value: AutomatonValue)] {
    var readings: [(binding: PortBinding, value: AutomatonValue)] = []
    for index in ports.indices where ports[index].isInput && ports[index].dueAt <= now {
      let binding = ports[index].binding
      let value = measure(binding, configuresPin: ports[index].dueAt == 0 || ports[index].isFailing)
      ports[index].dueAt = now + max(1, UInt64(binding.rate))
      ports[index].isFailing = value == nil
      if let value { readings.append((binding, value)) }
    }
    return readings
  }

  /// Reads the pin, analog channel or sensor of a binding. Returns `nil` if that fails.
  ///
  /// - Parameter configuresPin: Whether to configure a pin as an input first.
  private func measure(_ binding: PortBinding, configuresPin: Bool) -> AutomatonValue? {
    switch binding.kind {
    case .pin, .pinPulledUp, .pinPulledDown:
      var mode = PinMode.input
      if binding.kind != .pin { mode = binding.kind == .pinPulledUp ? .inputPullUp : .inputPullDown }
      guard !configuresPin || peripherals.configure(pin: binding.number, as: mode) else { return nil }
      return peripherals.read(pin: binding.number).map { .bool($0 != binding.isInverted) }
    case .analog:
      // The converter's range of 0 to 4095 stands for 0 to 3300 mV.
      return peripherals.readAnalog(channel: binding.number).map { .int64(Int64($0) * 3300 / 4095) }
    case .sensor:
      return device.readSensor(channel: binding.number, of: binding.chip).map { .float64(Double($0) / 1000) }
    case .pulses: return nil
    }
  }

  /// Marks a port as failing because its variable did not accept a reading.
  func noteFailure(of variable: Int) {
    for index in ports.indices where ports[index].binding.variable == variable { ports[index].isFailing = true }
  }

  // MARK: Outputs

  /// Writes the outputs that have changed to the hardware.
  ///
  /// - Parameter isOff: Whether the automaton is not running. Each output then gets its safe value, or its initial
  ///   value if it has no safe one.
  func drive(_ engine: Engine, isOff: Bool) {
    for index in ports.indices where !ports[index].isInput {
      let binding = ports[index].binding
      let variable = engine.automaton.variables[binding.variable]
      let value = isOff ? variable.safe ?? variable.initial : engine.value(binding.variable)
      guard ports[index].isFailing || ports[index].lastWritten?.isSame(value) != true else { continue }
      ports[index].isFailing = !write(value, at: binding)
      ports[index].lastWritten = value
    }
  }

  /// Writes a value to a pin or a PWM channel, and returns whether that succeeded.
  private func write(_ value: AutomatonValue, at binding: PortBinding) -> Bool {
    guard case .float64(let number) = value.converted(to: .float64) else { return false }
    guard binding.kind == .pulses else {
      return binding.kind == .pin && peripherals.drive(pin: binding.number, (number != 0) != binding.isInverted)
    }
    let dutyCycle = number > 0 ? min(number, 1) : 0
    let duty = Int((binding.isInverted ? 1 - dutyCycle : dutyCycle) * 0xFFFF + 0.5)
    return peripherals.setPulses(channel: binding.number, hertz: Int(clamping: binding.rate), duty: duty)
  }
}
