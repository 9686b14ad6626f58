import Automata
import DeviceProtocol

/// The inputs of one automaton that follow pins and sensors, and the outputs that drive pins.
final class BoundPorts {
  private struct Port {
    let binding: PortBinding
    let variable: Name
    let isInput: Bool
    /// The board's time of the next reading.
    var due: UInt64 = 0
    /// The value that the hardware was last given.
    var shown: AutomatonValue?
    var isFailing = false
  }

  private let device: Device
  private var peripherals: Peripherals { device.board.peripherals }
  private var ports: [Port] = []

  /// Does not touch the hardware yet.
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

  var lines: [HardwareLine] {
    var lines: [HardwareLine] = []
    for binding in bindings where binding.isPin || binding.kind == .pulses {
      lines.append(binding.isPin ? .pin(binding.number) : .pulses(channel: binding.number))
    }
    return lines
  }

  func contains(_ variable: Int) -> Bool { ports.contains { $0.binding.variable == variable } }

  /// A variable whose pin or channel the other automaton uses too, unless both only read it.
  func conflict(with other: BoundPorts) -> Name? {
    ports.first { own in
      other.ports.contains { $0.binding.sharesHardware(with: own.binding) && !($0.isInput && own.isInput) }
    }?.variable
  }

  /// The variables whose hardware does not work.
  var failing: [Name] { ports.filter { $0.isFailing }.map { $0.variable } }

  // MARK: Inputs

  /// The board's time of the next reading.
  var deadline: UInt64? {
    var first: UInt64?
    for port in ports where port.isInput { first = min(first ?? .max, port.due) }
    return first
  }

  /// Makes all readings due.
  func restart() { for index in ports.indices { ports[index].due = 0 } }

  /// The readings that are due. A sensor that does not answer gives none, so that its input can fall silent.
  func read(at now: UInt64) -> [(binding: PortBinding, value: AutomatonValue)] {
    var readings: [(binding: PortBinding, value: AutomatonValue)] = []
    for index in ports.indices where ports[index].isInput && ports[index].due <= now {
      let binding = ports[index].binding
      let value = measure(binding, setsUp: ports[index].due == 0 || ports[index].isFailing)
      ports[index].due = now + max(1, UInt64(binding.rate))
      ports[index].isFailing = value == nil
      if let value { readings.append((binding, value)) }
    }
    return readings
  }

  private func measure(_ binding: PortBinding, setsUp: Bool) -> AutomatonValue? {
    switch binding.kind {
    case .pin, .pinPulledUp, .pinPulledDown:
      let mode: PinMode = binding.kind == .pin ? .input : binding.kind == .pinPulledUp ? .inputPullUp : .inputPullDown
      guard !setsUp || peripherals.configure(pin: binding.number, as: mode) else { return nil }
      return peripherals.read(pin: binding.number).map { .bool($0 != binding.isInverted) }
    case .analog: return peripherals.readAnalog(channel: binding.number).map { .int64(Int64($0) * 3300 / 4095) }
    case .sensor:
      return device.readSensor(channel: binding.number, of: binding.chip).map { .float64(Double($0) / 1000) }
    case .pulses: return nil
    }
  }

  /// A reading does not fit its variable.
  func noteFailure(of variable: Int) {
    for index in ports.indices where ports[index].binding.variable == variable { ports[index].isFailing = true }
  }

  // MARK: Outputs

  /// - Parameter isOff: the automaton does not run, so that outputs have their safe or else their initial values.
  func drive(_ engine: Engine, isOff: Bool) {
    for index in ports.indices where !ports[index].isInput {
      let binding = ports[index].binding
      let variable = engine.automaton.variables[binding.variable]
      let value = isOff ? variable.safe ?? variable.initial : engine.value(binding.variable)
      guard ports[index].isFailing || ports[index].shown?.isSame(value) != true else { continue }
      ports[index].isFailing = !show(value, at: binding)
      ports[index].shown = value
    }
  }

  private func show(_ value: AutomatonValue, at binding: PortBinding) -> Bool {
    guard case .float64(let number) = value.converted(to: .float64) else { return false }
    guard binding.kind == .pulses else {
      return binding.kind == .pin && peripherals.drive(pin: binding.number, (number != 0) != binding.isInverted)
    }
    let share = number > 0 ? min(number, 1) : 0
    let duty = Int((binding.isInverted ? 1 - share : share) * 0xFFFF + 0.5)
    return peripherals.setPulses(channel: binding.number, hertz: Int(clamping: binding.rate), duty: duty)
  }
}
