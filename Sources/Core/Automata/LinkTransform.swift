/// A conversion that a connection applies to its values.
public enum LinkTransform: Sendable, Equatable {
  case convert(WireConversion)
  /// Multiplies by a factor; the result is a double.
  case scale(Double)
  /// Adds a number; the result is a double.
  case offset(Double)

  /// Returns the transformed value, or `nil` if the transform does not accept the value.
  public func apply(_ value: AutomatonValue) -> AutomatonValue? {
    switch self {
    case .convert(let conversion): conversion.apply(value)
    case .scale(let factor): LinkTransform.number(value).map { .float64($0 * factor) }
    case .offset(let amount): LinkTransform.number(value).map { .float64($0 + amount) }
    }
  }

  /// Returns the type of the transformed value, or `nil` if the transform does not accept the type.
  public func result(of type: ValueType) -> ValueType? { apply(.zero(of: type))?.type }

  /// Returns a numeric value as a double, or `nil` for any other type.
  private static func number(_ value: AutomatonValue) -> Double? {
    switch value {
    case .int32, .int64, .float32, .float64: value.asDouble
    case .void, .bool, .string, .binary: nil
    }
  }
}
