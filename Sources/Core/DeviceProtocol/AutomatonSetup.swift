import Automata
import Bytes

/// A sensor on the I2C bus for which devices have a driver.
public struct SensorChip: Sendable, Equatable {
  public enum Model: UInt8, Sendable {
    case bme280 = 1, sht3x, sht4x, tmp102
  }

  /// Zephyr's channels.
  public static var temperature: Int { 13 }
  public static var pressure: Int { 14 }
  public static var humidity: Int { 16 }

  public var model: Model
  public var address: UInt8

  /// - Parameter address: `nil` for the one that its modules usually have.
  public init(_ model: Model, address: UInt8? = nil) {
    self.model = model
    self.address = address ?? (model == .bme280 ? 0x76 : model == .tmp102 ? 0x48 : 0x44)
  }

  public func measures(_ channel: Int) -> Bool {
    channel == Self.temperature || channel == Self.humidity && model != .tmp102
      || channel == Self.pressure && model == .bme280
  }
}

/// An input or output of an automaton that follows the hardware of its board, or drives it.
public struct PortBinding: Sendable, Equatable {
  public enum Kind: UInt8, Sendable {
    case pin, pinPulledUp, pinPulledDown
    /// Millivolts.
    case analog
    /// By its channel, as in Zephyr.
    case sensor
    /// A duty cycle from 0 to 1.
    case pulses
  }

  public var variable: Int
  public var kind: Kind
  /// The pin or channel.
  public var number: Int
  /// Low stands for true.
  public var isInverted = false
  /// Milliseconds between two readings of an input; hertz for pulses.
  public var rate: UInt32
  /// Of a sensor; `nil`: the board's.
  public var chip: SensorChip?

  public init(variable: Int, kind: Kind, number: Int, rate: UInt32) {
    self.variable = variable
    self.kind = kind
    self.number = number
    self.rate = rate
  }

  public var isPin: Bool { kind == .pin || kind == .pinPulledUp || kind == .pinPulledDown }

  public func sharesHardware(with other: PortBinding) -> Bool {
    number == other.number && (kind == other.kind || isPin && other.isPin)
  }
}

/// What a device needs to know about an automaton besides its model (docs/reference/device-protocol.md).
public struct AutomatonSetup: Sendable, Equatable {
  public var bindings: [PortBinding] = []
  /// The variables that survive a reset; `nil`: the device decides.
  public var retained: [Int]?

  /// In the byte of a binding's kind.
  private static var hasChip: UInt8 { 0x80 }

  public init() {}

  /// Empty for the default.
  public var encoded: [UInt8] {
    guard self != AutomatonSetup() else { return [] }
    var writer = ByteWriter()
    writer.put(UInt16(truncatingIfNeeded: bindings.count))
    for binding in bindings {
      writer.put(UInt16(truncatingIfNeeded: binding.variable))
      writer.put(binding.kind.rawValue | (binding.chip == nil ? 0 : Self.hasChip))
      writer.put(UInt16(truncatingIfNeeded: binding.number))
      writer.put(binding.isInverted)
      writer.put(binding.rate)
      if let chip = binding.chip { writer.put(raw: [chip.model.rawValue, chip.address]) }
    }
    writer.put(retained != nil)
    for variable in retained ?? [] { writer.put(UInt16(truncatingIfNeeded: variable)) }
    return writer.bytes
  }

  public init?(encoded: [UInt8]) {
    guard !encoded.isEmpty else { return }
    var reader = ByteReader(encoded)
    do throws(ByteReader.EndOfBytes) {
      for _ in 0..<(try reader.u16()) {
        let variable = Int(try reader.u16())
        let byte = try reader.u8()
        guard let kind = PortBinding.Kind(rawValue: byte & ~Self.hasChip) else { return nil }
        var binding = PortBinding(variable: variable, kind: kind, number: Int(try reader.u16()), rate: 0)
        binding.isInverted = try reader.u8() != 0
        binding.rate = try reader.u32()
        if byte & Self.hasChip != 0 {
          guard let model = SensorChip.Model(rawValue: try reader.u8()) else { return nil }
          binding.chip = SensorChip(model, address: try reader.u8())
        }
        bindings.append(binding)
      }
      guard try reader.u8() != 0 else { return }
      var variables: [Int] = []
      while !reader.isAtEnd { variables.append(Int(try reader.u16())) }
      retained = variables
    } catch {
      return nil
    }
  }
}

/// A connection to an automaton from another one on the same device, which the device carries by itself.
public struct LocalConnection: Sendable, Equatable {
  public var source: Name
  public var output: Name
  public var input: Name
  public var transform: LinkTransform

  public init(source: Name, output: Name, input: Name, transform: LinkTransform) {
    self.source = source
    self.output = output
    self.input = input
    self.transform = transform
  }

  /// Below these are the numbers of ``WireConversion``.
  private static var scale: UInt8 { 128 }
  private static var offset: UInt8 { 129 }

  public static func encode(_ connections: [LocalConnection]) -> [UInt8] {
    var writer = ByteWriter()
    for connection in connections {
      writer.put16(connection.source)
      writer.put16(connection.output)
      writer.put16(connection.input)
      switch connection.transform {
      case .convert(let conversion): writer.put(conversion.rawValue)
      case .scale(let factor):
        writer.put(scale)
        writer.put(factor)
      case .offset(let amount):
        writer.put(offset)
        writer.put(amount)
      }
    }
    return writer.bytes
  }

  /// How a device describes the connections that it has.
  public static func digest(_ connections: [LocalConnection]) -> [UInt8] {
    connections.isEmpty ? [] : Array(SHA256.digest(encode(connections)).prefix(8))
  }

  public static func decode(_ bytes: [UInt8]) -> [LocalConnection]? {
    var reader = ByteReader(bytes)
    var connections: [LocalConnection] = []
    do throws(ByteReader.EndOfBytes) {
      while !reader.isAtEnd {
        var connection = LocalConnection(
          source: try reader.bytes16(), output: try reader.bytes16(), input: try reader.bytes16(),
          transform: .convert(.none))
        switch try reader.u8() {
        case scale: connection.transform = .scale(try reader.double())
        case offset: connection.transform = .offset(try reader.double())
        case let number:
          guard let conversion = WireConversion(rawValue: number) else { return nil }
          connection.transform = .convert(conversion)
        }
        connections.append(connection)
      }
    } catch {
      return nil
    }
    return connections
  }
}
