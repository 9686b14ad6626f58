import Automata
import AutomataSchema
import DeviceProtocol
import Model

/// `spec.io` and `spec.retain`.
extension AutomatonSpec {
  func setup(of model: Automaton) throws(APIError) -> AutomatonSetup {
    var setup = AutomatonSetup()
    for (index, item) in io.enumerated() {
      let path = "spec.io[\(index)]"
      let number = try Self.variable(item.variable, of: model, path: path + ".variable") { $0.direction != .internal }
      let variable = model.variables[number]
      let binding = try Self.binding(item, to: variable, number: number, path: path)
      if let first = setup.bindings.firstIndex(where: { $0.variable == number }) {
        throw .invalid(path + ".variable", "is already bound by spec.io[\(first)]")
      }
      if let first = links.firstIndex(where: { $0.input == variable.name }) {
        throw .invalid(path + ".variable", "is already the input of spec.connections[\(first)]")
      }
      if binding.isPin || binding.kind == .pulses,
        let first = setup.bindings.firstIndex(where: { $0.sharesHardware(with: binding) })
      {
        throw .invalid(path + (binding.isPin ? ".pin" : ".pwm"), "is already used by spec.io[\(first)]")
      }
      setup.bindings.append(binding)
    }
    guard let retained else { return setup }
    var variables: Set<Int> = []
    for (index, name) in retained.enumerated() {
      variables.insert(try Self.variable(name, of: model, path: "spec.retain[\(index)]") { _ in true })
    }
    setup.retained = variables.sorted()
    return setup
  }

  private static func variable(_ name: String, of model: Automaton, path: String, where fits: (Variable) -> Bool)
    throws(APIError) -> Int
  {
    if let index = model.variable(named: Array(name.utf8)), fits(model.variables[index]) { return index }
    let known = model.variables.filter(fits).prefix(40).map { String(decoding: $0.name, as: UTF8.self) }
    throw .invalid(path, "is \"\(name.prefix(80))\"", accepted: known.isEmpty ? "none" : known.joined(separator: ", "))
  }

  private static func binding(_ item: V1.Automaton.Spec.IoItem, to variable: Variable, number: Int, path: String)
    throws(APIError) -> PortBinding
  {
    typealias Field = V1.Automaton.Spec.IoItem.Field
    let ends = [Field.pin, .analog, .sensor, .pwm].filter(item.has)
    guard let end = ends.first, ends.count == 1 else {
      throw .invalid(path, "needs exactly one end", accepted: "pin, analog, sensor or pwm")
    }
    let isInput = variable.direction == .input
    let every = item.every?.inMilliseconds ?? (end == .pin ? 20 : 1000)
    guard (1...86_400_000).contains(every) else {
      throw .invalid(path + ".every", "is \(every)ms", accepted: "1ms to 24h")
    }
    var binding = PortBinding(
      variable: number, kind: .pin, number: Int(item.pin ?? item.analog ?? item.pwm ?? 0), rate: UInt32(every))
    binding.isInverted = item.activeLow == true
    let fractions: [ValueType] = [.float32, .float64]
    let needs: (fits: Bool, words: String, options: [Field])
    switch end {
    case .pin:
      binding.kind = item.pull == .up ? .pinPulledUp : item.pull == .down ? .pinPulledDown : .pin
      needs = (variable.type == .bool, "a bool", isInput ? [.activeLow, .pull, .every] : [.activeLow])
    case .pwm:
      binding.kind = .pulses
      binding.rate = UInt32(clamping: item.frequency ?? 1000)
      needs = (!isInput && fractions.contains(variable.type), "a float or double output", [.activeLow, .frequency])
    default:
      binding.kind = end == .analog ? .analog : .sensor
      if let sensor = item.sensor {
        binding.number =
          sensor == .temperature
          ? SensorChip.temperature : sensor == .humidity ? SensorChip.humidity : SensorChip.pressure
        binding.chip = try chip(of: item, channel: binding.number, path: path)
      }
      needs = (
        isInput && (fractions + [.int32, .int64]).contains(variable.type), "a numeric input",
        end == .sensor ? [.every, .chip, .address] : [.every]
      )
    }
    guard needs.fits else {
      throw .invalid(path + ".variable", "is \"\(item.variable)\"", accepted: "\(needs.words) for \(end)")
    }
    for option in [Field.pull, .activeLow, .every, .frequency, .chip, .address]
    where item.has(option) && !needs.options.contains(option) {
      throw .invalid("\(path).\(option)", "has no effect on an \(isInput ? "input" : "output") with \(end)")
    }
    return binding
  }

  private static func chip(of item: V1.Automaton.Spec.IoItem, channel: Int, path: String) throws(APIError)
    -> SensorChip?
  {
    let model: SensorChip.Model
    switch item.chip {
    case .bme280?: model = .bme280
    case .sht3x?: model = .sht3x
    case .sht4x?: model = .sht4x
    case .tmp102?: model = .tmp102
    default:
      guard item.address == nil else { throw .invalid(path + ".address", "has no effect without chip") }
      return nil
    }
    let chip = SensorChip(model, address: item.address.map { UInt8(clamping: $0) })
    guard chip.measures(channel) else {
      let accepted = chip.measures(SensorChip.humidity) ? "temperature or humidity" : "temperature"
      throw .invalid(path + ".sensor", "is not measured by \(model)", accepted: accepted)
    }
    return chip
  }
}
