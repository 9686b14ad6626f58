import AutomataSchema
import DeviceProtocol
import Model

/// The sensor chips that the items of one automaton's `spec.io` can name.
struct ChipCatalog {
  static let thermometer = "ds18b20"
  /// The chips for which devices have drivers.
  static let drivers: KeyValuePairs<String, SensorChip.Model> = [
    "bme280": .bme280, "sht3x": .sht3x, "sht4x": .sht4x, "tmp102": .tmp102,
  ]

  /// The automaton's own descriptions, which take precedence over everything else with the same name.
  private var declared: [DescribedChip] = []

  init(_ chips: [V1.Automaton.Spec.Chip]) throws(APIError) {
    for (index, chip) in chips.enumerated() {
      if let other = declared.firstIndex(where: { $0.name == chip.name }) {
        throw .invalid("spec.chips[\(index)].name", "is already the name of spec.chips[\(other)]")
      }
      declared.append(try DescribedChip(chip, path: "spec.chips[\(index)]"))
    }
  }

  func described(_ name: String) -> DescribedChip? {
    declared.first { $0.name == name } ?? DescribedChip.shipped.first { $0.name == name }
  }

  var names: [String] {
    Set((declared + DescribedChip.shipped).map(\.name) + Self.drivers.map(\.key) + [Self.thermometer]).sorted()
  }
}

/// These functions complete the binding of an item with `sensor`. `path` is the position of the item in the
/// specification, such as `spec.io[2]`.
extension V1.Automaton.Spec.IoItem {
  private static let channels: KeyValuePairs<String, Int> = [
    "temperature": SensorChip.temperature, "humidity": SensorChip.humidity, "pressure": SensorChip.pressure,
  ]

  func bindSensor(_ binding: inout PortBinding, catalog: ChipCatalog, path: String) throws(APIError) {
    guard let chip else {
      try refuse([.address, .pin, .id], "without chip", path: path)
      binding.kind = .sensor
      binding.number = try choice(among: Array(Self.channels), path: path)
      return
    }
    if let described = catalog.described(chip) { return try bind(&binding, to: described, path: path) }
    if chip == ChipCatalog.thermometer { return try bindThermometer(&binding, path: path) }
    guard let model = ChipCatalog.drivers.first(where: { $0.key == chip })?.value else {
      let accepted = catalog.names.joined(separator: ", ") + ", or a chip that you describe in spec.chips"
      throw .invalid(path + ".chip", "is \"\(chip)\"", accepted: accepted)
    }
    try refuse([.pin, .id], "with \(chip)", path: path)
    let sensorChip = SensorChip(model, address: address.map { UInt8(clamping: $0) })
    binding.kind = .sensor
    binding.chip = sensorChip
    binding.number = try choice(among: Self.channels.filter { sensorChip.measures($0.value) }, path: path)
  }

  private func bind(_ binding: inout PortBinding, to chip: DescribedChip, path: String) throws(APIError) {
    var description = chip.description
    if case .i2c = description.bus {
      try refuse([.pin, .id], "with \(chip.name), which is on the I2C bus", path: path)
      if let address { description.bus = .i2c(address: UInt8(address)) }
    } else {
      try refuse([.address, .id], "with \(chip.name), which is on the SPI bus", path: path)
    }
    let reading = try choice(among: chip.readings.map { (key: $0.name, value: $0.reading) }, path: path)
    binding.kind = .describedChip
    if every == nil, let interval = chip.defaultIntervalMilliseconds { binding.rate = interval }
    binding.number = try busPinNumber(path: path)
    binding.details = DescribedReading.encode(reading, of: description)
  }

  private func bindThermometer(_ binding: inout PortBinding, path: String) throws(APIError) {
    try refuse([.address], "with \(ChipCatalog.thermometer), which has an id instead", path: path)
    try choice(among: [(key: "temperature", value: ())], path: path)
    binding.kind = .thermometer
    binding.number = try busPinNumber(path: path)
    guard let id else { return }
    guard let bytes = parseOneWireID(Array(id.utf8)), id.hasPrefix("28-") else {
      let accepted = "an ID such as 28-0316a2795bff, as `onewire scan` in the device's shell prints it"
      throw .invalid(path + ".id", "is \"\(id)\"", accepted: accepted)
    }
    binding.details = bytes
  }

  private func busPinNumber(path: String) throws(APIError) -> Int {
    guard let pin else { return PortBinding.noPin }
    guard pin < PortBinding.noPin else {
      throw .invalid(path + ".pin", "is \(pin)", accepted: "0 to \(PortBinding.noPin - 1)")
    }
    return Int(pin)
  }

  /// Returns what the field `sensor` selects among the quantities of a chip.
  private func choice<Value>(among quantities: [(key: String, value: Value)], path: String) throws(APIError) -> Value {
    if let match = quantities.first(where: { $0.key == sensor }) { return match.value }
    let problem = chip.map { "is not measured by \($0)" } ?? "is \"\(sensor ?? "")\""
    let names = quantities.map(\.key)
    let others = names.dropLast().joined(separator: ", ")
    throw .invalid(path + ".sensor", problem, accepted: (others.isEmpty ? "" : others + " or ") + (names.last ?? ""))
  }

  private func refuse(_ fields: [Field], _ circumstance: String, path: String) throws(APIError) {
    for field in fields where has(field) { throw .invalid("\(path).\(field)", "has no effect \(circumstance)") }
  }
}
